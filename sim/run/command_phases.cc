// The phases of a run that are for the user's own commands: the set-up before all else, the end of
// the workloads in the recovery, and the checks after it.
#include <fmt/format.h>

#include "core/base/text.h"
#include "sim/histories/judge_history.h"
#include "sim/run/simulation_impl.h"

namespace wavetank {
namespace {

// In this time a server that has just started is ready, and a cluster without a leader has one.
Duration settling_time(const Setup& setup) {
    return setup.system.times.start + failover_time(setup) * 2;
}

// From the end of the faults, or from the first answer after it, until the cluster surely serves.
// Without clients, no failover was measured, and some servers' own timeouts are 10 s.
Duration time_to_serve(const Setup& setup) {
    const Capabilities can = setup.system.can();
    if (can.serves_clients) return failover_time(setup);
    return std::max(settling_time(setup), can.takes_election_timeout ? Duration() : seconds(30));
}

Duration patience_of(const Setup& setup) {
    return setup.liveness.stuck_after.value_or(kStuckAfter + settling_time(setup) * 5);
}

Duration poll_time(const Setup& setup) {
    return std::max(RecoveryCheck::kPoll, failover_time(setup) / 20);
}

}  // namespace

// Returns true if it calls begin_faults later.
bool Simulation::Impl::set_up() {
    const Executable& executable = setup_.system.executable;
    const auto give_up = [this](const std::string& why) {
        const bool may_be_size = !began_ && !setup_.is_from_file && setup_.servers != 3;
        cut_short(!may_be_size
                      ? why
                      : fmt::format("this run has {}; if the cluster needs three, begin the "
                                    "server's command with WAVETANK_SERVERS=3; {}",
                                    counted(setup_.servers, "server", "servers"), why));
    };
    faults_.commands().judge_by({.findings = &findings_,
                                 .judges_assertions = setup_.oracles,
                                 .patience = patience_of(setup_),
                                 .give_up = give_up});
    if (executable.setups.empty() && executable.workloads.empty()) return false;
    clients_.run(false);
    clients_.stop_outages(true);
    clients_.start();
    faults_.commands().run_in_order(CommandRole::Setup, executable.setups, [this, &executable] {
        const Duration wait = executable.workloads.empty() ? Duration()
                              : can_.serves_clients        ? patience_of(setup_)
                              : executable.setups.empty()  ? settling_time(setup_)
                                                           : Duration();
        await_service(world_.now() + wait);
    });
    return true;
}

// A workload may expect servers that have started.
void Simulation::Impl::await_service(Instant latest) {
    if (!clients_.probe_answered() && world_.now() < latest) {
        if (can_.serves_clients) clients_.start_probe();
        return agenda_.at(world_.now() + poll_time(setup_), [=, this] { await_service(latest); });
    }
    clients_.forget_probe();
    for (const std::string& command : setup_.system.executable.workloads)
        faults_.commands().run(CommandRole::Workload, command);
    clients_.run(true);
    clients_.stop_outages(false);
    begin_faults();
}

std::string Simulation::Impl::await_setup() {
    while (!began_ && step()) {
    }
    if (began_) return "";
    return findings_.kept().empty() ? "the run has ended" : findings_.kept().front().message;
}

// Otherwise it asks again later, or ends the run.
bool Simulation::Impl::may_heal() {
    if (faults_.commands().holds_a_disk()) {
        agenda_.at(world_.now() + poll_time(setup_), [this] { heal(); });
        return false;
    }
    uint32_t members = 0;
    uint32_t without_disk = 0;
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        members += world_.standing(i) == World::Standing::Member ? 1U : 0U;
        without_disk += world_.standing(i) == World::Standing::WithoutDisk ? 1U : 0U;
    }
    if (members > without_disk || !setup_.liveness.owed) return true;
    cut_short(
        "no majority is left for the recovery; a server without its disk needs a step that "
        "restarts it, or a command that removes it");
    return false;
}

// For a cluster that serves again. The fault commands end first.
bool Simulation::Impl::have_workloads_ended() {
    if (commands_ == nullptr) return true;
    OwnCommands& commands = faults_.commands();
    if (commands.running(CommandRole::Fault) > 0) return false;
    const bool checks_must_wait = !can_.serves_clients && !setup_.system.executable.checks.empty();
    if (commands.running(CommandRole::Workload) == 0 && !checks_must_wait) return true;
    served_again_ = served_again_.value_or(world_.now());
    return world_.now() >= *served_again_ + time_to_serve(setup_) && commands.end_workloads();
}

void Simulation::Impl::end_with_checks() {
    phase_ = Phase::Checks;
    if (!have_workloads_ended())
        return agenda_.at(world_.now() + poll_time(setup_), [this] { end_with_checks(); });
    const std::vector<std::string>& checks = setup_.system.executable.checks;
    if (checks.empty()) {
        phase_ = Phase::Over;
        return;
    }
    // Few servers show that they have caught up.
    agenda_.at(world_.now() + settling_time(setup_), [this, &checks] {
        faults_.commands().run_in_order(CommandRole::Check, checks, [this] {
            // A check on its disk has restarted a server, which may not get far.
            Instant end = world_.now();
            for (uint32_t i = 0; i < world_.servers(); ++i)
                end = std::max(end, world_.node(i).started_at() + settling_time(setup_));
            agenda_.at(end, [this] { phase_ = Phase::Over; });
        });
    });
}

// Also for a run that a known failure has ended.
void Simulation::Impl::judge_commands(Checks& checks) {
    const OwnCommands& commands = faults_.commands();
    for (const std::string& name : commands.passed()) checks.made(name);
    for (const auto& [command, runs] : commands.faults()) {
        if (runs.has_succeeded) checks.made(printable(fmt::format("the fault '{}'", command)));
    }
    if (!commands.assertions().empty()) checks.made("the assertions of the Antithesis SDK");
    const Executable& executable = setup_.system.executable;
    if (phase_ != Phase::Over || cut_short_ || findings_.ends_run()) {
        if (!executable.checks.empty() || commands.running(CommandRole::Workload) > 0)
            checks.skipped("all your workloads and checks", "the run has ended early");
    } else if (!can_.serves_clients && commands.passed().empty() && findings_.kept().empty() &&
               findings_.known().empty()) {
        findings_.unknown(kJudgementRule,
                          "with --client none and without a workload or check, nothing was tested");
    }
    const std::string text = commands_->history();
    if (text.empty()) return;
    const std::string what = "the history of the workloads";
    const Result<HistoryJudgement> judged = wavetank::judge_history(text);
    if (!judged.ok()) {
        findings_.unknown(kLinearizabilityRule, printable(what + ": " + judged.error().message));
    } else if (judged.value().verdict == Linearizability::Illegal) {
        findings_.report(kLinearizabilityRule,
                         printable(what + " has no such order; its events are its lines\n" +
                                   judged.value().report.evidence));
    } else if (judged.value().verdict == Linearizability::Unknown) {
        findings_.unknown(kLinearizabilityRule,
                          printable(what + " cannot be judged: " + judged.value().reason));
    } else {
        checks.made(what);
    }
}

// The result of many seeds has only what none of them has met.
void Simulation::Impl::record_commands(RunRecord* record) const {
    const OwnCommands& commands = faults_.commands();
    const auto add = [&](RequirementKind kind, const std::string& key, const std::string& why) {
        record->unmet.push_back({kind, printable(key), printable(why)});
    };
    // `shrink` may have removed the faults that a failure does not need.
    const bool are_asked = setup_.is_from_file || (setup_.nemesis && setup_.nemesis->command > 0);
    for (const std::string& command : setup_.system.executable.faults) {
        if (are_asked && !commands.faults().contains(command)) {
            add(RequirementKind::OfCheck, "runs " + command,
                fmt::format("the fault '{}' has not run; in a file, add nemesis {{ command: 1 }}",
                            command));
        }
    }
    for (const auto& [command, runs] : commands.faults()) {
        if (runs.has_succeeded) continue;
        add(RequirementKind::Advice, "fails " + command,
            fmt::format("the fault '{}' has never succeeded{}", command,
                        runs.failure.empty() ? "" : "; it " + runs.failure));
    }
    for (const auto& [message, state] : commands.assertions()) {
        if (state == Assertion::State::Reached) record->sometimes_reached.push_back(message);
        if (state != Assertion::State::Awaited) continue;
        add(RequirementKind::Advice, "asserts " + message,
            fmt::format("the assertion '{}' was never reached", message));
    }
}

}  // namespace wavetank
