// The end of a run: the last checks, the list of what was and was not checked, and the record.
#include <fmt/format.h>

#include <algorithm>

#include "core/base/sometimes.h"
#include "core/base/text.h"
#include "sim/check/liveness/client_limits.h"
#include "sim/check/liveness/recovery_time.h"
#include "sim/check/liveness/standstill.h"
#include "sim/fault/majority/rounds.h"
#include "sim/record/check_reasons.h"
#include "sim/run/run_limits.h"
#include "sim/run/simulation_impl.h"
#include "sim/setup/limits.h"
#include "sim/setup/needs.h"
#include "sim/setup/start.h"

namespace wavetank {
namespace {

// True if a half-changed state can explain it. The other rules judge what servers do.
bool rests_on_shown_states(const Finding& finding) {
    constexpr std::string_view kOfDeeds[] = {
        kAcknowledgedWrites,  kApplicationRule, kCrashRule, kEqualityRule, kExactlyOnce,
        kLinearizabilityRule, kOutcomeTruth,    kReadIndex, kReplies,      kSessionRules,
        kTesterRule,          kLimitRule};
    // This rule is checked both for what servers show as committed, and for what they apply.
    if (finding.oracle == kStateMachineSafety) return finding.site.starts_with("library_state/");
    return kind_of(finding.oracle) != RuleKind::Liveness &&
           !std::ranges::contains(kOfDeeds, finding.oracle);
}

// Adds what the library says about its own checks (wavetank_checks). That may turn a failure into
// Unknown.
void add_check_of_library(const wt_check& own, RunRecord* record) {
    const char* because = own.missing_because;
    const Check check{printable(own.what), printable(because == nullptr ? "" : because),
                      because != nullptr};
    if (own.effect == WT_UNMET && because != nullptr) {
        return record->unmet.push_back({RequirementKind::OfCheck, check.what,
                                        check.what + ": " + check.missing_because, true});
    }
    const auto is_sure = [](const Finding& each) {
        return each.verdict() == Verdict::Fail && !rests_on_shown_states(each);
    };
    if (own.effect == WT_DOUBTS_STATE &&
        (record->verdict() != Verdict::Fail || std::ranges::any_of(record->findings, is_sure)))
        return;
    if (std::ranges::count(record->checks, check) == 0) record->checks.push_back(check);
    if (because == nullptr || record->verdict() != Verdict::Fail) return;
    if (own.effect == WT_MAY_EXPLAIN_FAILURE) {
        Finding& failure = record->findings.front();
        failure.facts.push_back({"note", check.missing_because, failure.event});
    } else if (own.effect == WT_VOIDS_FAILURE || own.effect == WT_DOUBTS_STATE) {
        const Finding failure = record->findings.front();
        std::erase_if(record->findings,
                      [](const Finding& each) { return each.verdict() == Verdict::Fail; });
        record->findings.insert(
            record->findings.begin(),
            Finding{.oracle = std::string(kJudgementRule),
                    .kind = Finding::Kind::Doubt,
                    .message = check.missing_because + "\nthe run has ended with: " +
                               failure.message.substr(0, failure.message.find('\n')),
                    .at = failure.at,
                    .event = failure.event});
        record->timeline.reset();
    }
}

// A step that has failed may have asked for a fact that the servers do not really show.
void doubt_failed_step(const Setup& setup, const HostedSystem& hosted, RunRecord* record) {
    if (record->verdict() != Verdict::Fail || record->findings.front().step == 0) return;
    const Step& step = setup.timeline.at(record->findings.front().step - 1);
    for (const Need& need : needs_of(step, setup)) {
        if (const char* doubt = hosted.doubt_about(need.of))
            return add_check_of_library({"the roles of servers", doubt, WT_VOIDS_FAILURE}, record);
    }
}

void add_checks_of_executable(const std::vector<wt_check>& own, bool is_unsafe, RunRecord* record) {
    for (Check& check : record->checks) check.is_of_executable = check.reason != CheckReason::Other;
    // Answers that are not understood can explain a lack of progress, but no broken rule of safety.
    const bool lacks_progress = record->verdict() != Verdict::Pass && !is_unsafe;
    for (const wt_check& check : own) {
        if (check.effect != WT_VOIDS_FAILURE || lacks_progress) add_check_of_library(check, record);
    }
    // These are patterns of --status. Another seed may print their lines.
    for (Unmet& unmet : record->unmet) unmet.is_unsupported = false;
}

// Without a recovery, only reads show that a whole store has kept what was written. Returns what
// they have not shown, or null.
const char* missing_read(const Setup& setup, const World& world, const History& history) {
    const WorkloadSetup& workload = setup.workload;
    if (setup.liveness.owed || setup.system.can().uses_our_machine || workload.may_be_unanswered)
        return nullptr;
    Instant restart;  // the last one; a nemesis may cause it in the last moment of a run
    for (uint32_t i = 0; i < world.servers() && !setup.nemesis; ++i) {
        if (world.node(i).starts() > 1) restart = std::max(restart, world.node(i).started_at());
    }
    bool has_written_before = false;
    std::optional<Instant> last_read;
    for (const Operation& each : history.operations()) {
        if (each.outcome != OperationOutcome::Ok) continue;
        if (!each.command.read_only()) {
            has_written_before |= each.completed_at <= restart;
        } else if (decode_kv_result(each.result).value_or(KvResult()).ok) {
            last_read = each.invoked_at;
        }
    }
    if (!last_read && workload.clients > 0 && workload.mix.get > 0 && workload.mix.put > 0)
        return "no read has returned a written value";
    if (has_written_before && last_read < restart)
        return "no read has returned a written value since the last restart of a server";
    return nullptr;
}

}  // namespace

bool tests_without_clients(const Setup& setup) {
    return setup.workload.may_be_unanswered || setup.nemesis || setup.past_entries > 0 ||
           !setup.initial.empty() ||
           std::any_of(setup.timeline.begin(), setup.timeline.end(),
                       [](const Step& step) { return step.when.has_value(); });
}

std::vector<std::string> rule_ids() {
    std::vector<std::string> ids;
    for (const OracleRule& rule : kOracleRules) ids.emplace_back(rule.oracle);
    return ids;
}

FinalState Simulation::Impl::final_state() const {
    FinalState state{.rests = setup_.liveness.owed && !setup_.beyond_limit && !is_stuck()};
    const bool equal = questions_.all_caught_up();
    const Configuration& members = present_configuration(world_);
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        const Node& node = world_.node(i);
        if (!node.running()) continue;
        state.servers.push_back({.id = node.id(),
                                 .log = can_.shows_core ? &node.replica().raft().log() : nullptr,
                                 .applied = node.facts().applied,
                                 .machine_digest = node.machine_digest(),
                                 .machine_use = node.machine_use(),
                                 .caught_up = equal && members.contains(node.id())});
    }
    return state;
}

// Few runs need the log, so only a second run keeps it. Returns false if that cannot decide either.
bool Simulation::Impl::decide_by_log() {
    if (!can_.shows_core) return false;
    Setup again = setup_;
    again.judged_by_log = true;
    for (const Finding& finding : run_simulation(again, seed_).findings) {
        if (finding.verdict() != Verdict::Unknown && kind_of(finding.oracle) == RuleKind::Safety) {
            findings_.report(finding.oracle, finding.message, finding.facts);
        }
    }
    return true;
}

void Simulation::Impl::judge_history(Checks& checks) {
    if (!can_.serves_clients) return;
    if (setup_.judged_by_log && options_.real != nullptr) {
        const std::string why_not = options_.real->judge_by_log(clients_.history(), findings_);
        checks.made_if(why_not.empty(), kCheckOfHistory, why_not);
        if (!why_not.empty()) findings_.unknown(kJudgementRule, why_not);
    } else if (clients_.counts().ok == 0 && !setup_.judged_by_log) {
        checks.skipped(kCheckOfHistory, "no operation was answered", CheckReason::NothingAnswered);
    } else if (judge_.judge_history() || decide_by_log()) {
        checks.made(kCheckOfHistory);
    } else {
        checks.skipped(kCheckOfHistory, "the history is too long");
        findings_.unknown(kLinearizabilityRule, "the history is too long to be decided");
    }
}

Simulation::Impl::Figures Simulation::Impl::figures() const {
    return {world_.counts(), questions_.answer(Metric::HighestTerm, false),
            questions_.answer(Metric::Commit, false)};
}

// A run that tested nothing must not look like one that passed.
void Simulation::Impl::judge_evidence() {
    const WorkloadSetup& workload = setup_.workload;
    const bool has_clients =
        workload.clients + workload.readers > 0 || extra_clients_for(setup_) > 0;
    const uint64_t answered = tests_without_clients(setup_) ? clients_.counts().ok : answered_;
    if (has_clients && answered == 0 && recovery_.is_size_refused()) {
        findings_.unknown(kJudgementRule,
                          "no client operation was answered before the recovery, so nothing was "
                          "tested; the system refuses this size, so choose a smaller value_bytes");
    } else if (has_clients && answered == 0) {
        findings_.unknown(kJudgementRule,
                          "no client operation was answered before the recovery, so nothing was "
                          "tested; if that is intended, say clients { count: 0 }, or clients { "
                          "may_be_unanswered: true } if there is a recovery");
    }
    if (!recovery_.late().empty()) {
        findings_.unknown(kJudgementRule,
                          recovery_.late() +
                              "; but the cluster recovered later, so if it may take that long, "
                              "write liveness { stuck_after: \"1m\" }");
    }
    const std::string& why = recovery_.bare_majority_skipped();
    if (setup_.is_from_file && setup_.liveness.bare_majority_first && !why.empty()) {
        findings_.unknown(kJudgementRule,
                          "the file asks for bare_majority_first, but that was not tested: " + why);
    }
}

// Checks that nobody has asked for, and that a run can pass without.
void Simulation::Impl::list_what_was_tested(Checks& checks) const {
    if (!can_.simulated && timeline_.has_watched()) {
        checks.skipped("`always` at every moment",
                       "real servers are polled only every few milliseconds");
    }
    if (findings_.ends_run() || phase_ != Phase::Over || cut_short_) return;
    if (timeline_.is_cut_short()) checks.lost("the later steps", "an earlier step timed out");
    if (answered_ == 0 && clients_.counts().ok > 0 && setup_.workload.clients > 0) {
        checks.skipped(kCheckOfService, "no operation was answered until the faults had ended");
    }
    if (setup_.is_from_file && setup_.options.snapshot_entries > 0 && can_.takes_other_options &&
        !can_.uses_our_machine)
        checks.skipped("that snapshots are taken", "a whole store does not show them");
    if (recovery_.has_excused_a_wait())
        checks.lost("how long the recovery takes", kSlownessExplainsIt);
    if (recovery_.has_left_out_reads()) {
        checks.skipped("the reads that got no answer during the faults",
                       "the clients' link may be too slow for their answers");
    }
    if (recovery_.is_size_refused()) {
        checks.lost("large commands", "the system refuses them");
    } else if (recovery_judged_ &&
               largest_value(setup_) > carried_value_bytes(in_recovery(setup_))) {
        checks.skipped("values of the full size in the recovery",
                       "a link, disk or processor may be too slow for them");
    }
    if (setup_.liveness.throughput_period) checks.made("the return to the earlier throughput");
    if (nemesis_ && nemesis_->rounds() != nullptr) {
        const char* const what = "the service in each round of a bare majority";
        const char* const why = nemesis_->rounds()->why_not_judged();
        why == nullptr ? checks.made(what) : checks.lost(what, why);
    }
    recovery_.list_checks(checks);
}

std::vector<Check> Simulation::Impl::judge() {
    // Entries for the time may move real servers on after they were seen to be equal.
    const bool was_equal = !can_.simulated && questions_.all_caught_up();
    const FinalState at_rest = was_equal ? final_state() : FinalState();
    // Their last status may be old.
    if (!cut_short_ && !findings_.ends_run() && timing_.refresh()) real_servers_work();
    const bool over = phase_ == Phase::Over && !cut_short_;
    const bool failed = findings_.ends_run();
    Checks checks;
    if (!setup_.oracles) {
        if (over && findings_.empty()) {
            findings_.unknown(kJudgementRule,
                              "the scenario has oracles: false, so nothing was checked");
        }
        checks.skipped("anything", "the scenario has oracles: false");
        return checks.take();
    }
    judge_.list_checks(checks);
    list_what_was_tested(checks);
    const char* cut_off =
        failed ? "the run ended with the first failure" : "the run was stopped early";
    const char* const recovery = "the recovery after the faults";
    if (!recovery_judged_ && !setup_.liveness.owed) {
        checks.skipped(recovery, "the scenario does not ask for it", CheckReason::RecoveryNotAsked);
    } else {
        checks.made_if(
            recovery_judged_, recovery,
            setup_.beyond_limit ? "more disks may fail than a cluster survives" : cut_off);
    }
    if (over && !failed) {
        judge_.finish(was_equal && !questions_.all_caught_up() ? at_rest : final_state(), checks);
        // One server is enough for a run: the others have the same storage.
        world_.node(static_cast<uint32_t>(seed_ % world_.servers())).check_leftovers();
        judge_history(checks);
        if (commands_ != nullptr) judge_commands(checks);
        if (!is_stuck() && !timeline_.is_cut_short() && timeline_.missed().empty())
            judge_evidence();
        return checks.take();
    }
    checks.skipped(kCheckOfStates, cut_off);
    // A cluster that stops may also have lost a write, which is worse.
    if ((over || options_.judges_history_so_far) && !findings_.unsafe()) {
        judge_history(checks);
        if (commands_ != nullptr) judge_commands(checks);
    } else {
        checks.skipped(kCheckOfHistory, cut_off);
    }
    return checks.take();
}

void Simulation::Impl::judge_figures(RunRecord* record) {
    const FigureValues figures = meter_.take();
    record->longest_outage = meter_.outage().length();
    // After a known failure of a step, the later faults and figures may be missing.
    if (options_.figures != nullptr && !timeline_.is_cut_short() && timeline_.missed().empty())
        *options_.figures = figures;
    record->figures_gap = meter_.gap();
    if (setup_.measure.limits.empty() || !setup_.oracles) return;
    Checks checks;
    const MeasuredRun run{setup_, meter_, figures, timing_};
    const bool is_whole =
        phase_ == Phase::Over && !cut_short_ && !findings_.ends_run() && !timeline_.is_cut_short();
    if (limits_are_for_variants(setup_)) {
        checks.skipped(kCheckOfLimits, "a single run cannot judge them");
    } else if (!is_whole) {
        checks.skipped("limits of figures", "the run was stopped early");
        if (findings_.kept().empty() && !findings_.known().empty())
            findings_.unknown(
                kJudgementRule,
                "the limits cannot be judged: a known failure has ended the run early");
    } else {
        record->figures = judge_limits(run, findings_, checks);
        const auto broken = std::ranges::find(findings_.kept(), kLimitRule, &Finding::oracle);
        if (broken != findings_.kept().end())
            record->timeline = timeline_.with_broken_limit(setup_.story, broken->message);
    }
    for (Check& check : checks.take()) record->checks.push_back(std::move(check));
}

// In a run that has ended early, a fault may not have had the time for its effect. Nobody has asked
// for what the swarm draws.
void Simulation::Impl::record_unmet(RunRecord* record) {
    const bool is_whole = faults_are_over_ && phase_ == Phase::Over && !timeline_.is_cut_short();
    record->has_account = is_whole && setup_.has_requirements();
    timeline_.end_of_run(!setup_.measure.limits.empty(), record);
    if (!record->has_account || !timeline_.missed().empty()) {
        const auto is_of_check = [](const Unmet& each) {
            return each.kind == RequirementKind::OfCheck;
        };
        std::ranges::copy_if(setup_.system.left_out, std::back_inserter(record->unmet),
                             is_of_check);
        // An assumption counts also among drawn steps, and so does what a system must show.
        const bool has_checks =
            is_whole && (setup_.system.is_executable() ||
                         std::ranges::any_of(setup_.system.left_out, is_of_check));
        record->has_account =
            has_checks || (is_whole && std::ranges::any_of(setup_.timeline, &Step::assume));
        std::erase_if(record->unmet,
                      [&](const Unmet& unmet) { return !has_checks || !is_of_check(unmet); });
        if (record->has_account && !timeline_.missed().empty())
            record->unmet = {{RequirementKind::OfStep, kKeyOfMissedSituation, timeline_.missed()}};
        return;
    }
    effects_.stop();
    record->unmet.insert(record->unmet.end(), unmet_settings_.begin(), unmet_settings_.end());
    bool is_upgraded = setup_.system.upgrade.empty();
    for (uint32_t i = 0; i < world_.servers(); ++i) is_upgraded |= world_.node(i).starts() > 1;
    if (!is_upgraded) {
        record->unmet.push_back({RequirementKind::OfUpgrade, "upgrade",
                                 place_of(setup_, "liveness") +
                                     ": without a recovery, no server has started the " +
                                     (setup_.system.is_executable() ? "command" : "library") +
                                     " of --upgrade; add a step that restarts one",
                                 !setup_.nemesis});
    }
    if (!setup_.liveness.owed && clients_.has_unsent()) {
        record->unmet.push_back({RequirementKind::OfOperation, "unsent",
                                 place_of(setup_, "liveness") +
                                     ": the run ends before invoke has sent all its "
                                     "operations; set a longer duration"});
    }
    if (const char* missing = missing_read(setup_, world_, clients_.history())) {
        record->unmet.push_back(
            {RequirementKind::OfOperation, "values",
             place_of(setup_, "liveness") + ": " + missing + "; remove owed: false"});
    }
    if (can_.serves_clients && nemesis_time_.has_served_nobody(setup_)) {
        constexpr uint64_t kFirstElectionsMax = 3;
        const bool has_elected = nemesis_time_.elections_won > kFirstElectionsMax;
        record->unmet.push_back({RequirementKind::Advice,
                                 has_elected ? kKeyOfUnservedWithElections : kKeyOfUnserved,
                                 "nemesis: no client was served for over 90 % of its time"});
    }
    for (const auto& [key, entry] : world_.requirements().entries()) {
        const bool is_refused = key.first == RequirementKind::OfOperation &&
                                setup_.workload.size_may_be_refused && recovery_.is_size_refused();
        if (entry.is_met || is_refused) continue;
        record->unmet.push_back(
            {key.first, fmt::format("{} {}", name_of(key.first), key.second),
             (entry.block == nullptr ? "" : place_of(setup_, entry.block) + ": ") + entry.why});
    }
}

RunRecord Simulation::Impl::finish() {
    if (options_.events != nullptr) *options_.events = 0;
    RunRecord record;
    record.checks = judge();
    record.timeline = timeline_.failure(setup_.story);
    judge_figures(&record);
    record.scenario = setup_.name;
    record.seed = seed_;
    if (options_.faults != nullptr) *options_.faults = faults_.drawn().steps();
    record.findings = findings_.kept();
    blame_deadlock(world_, record.findings);
    record.ended = world_.now();
    if (setup_.system.is_executable()) {
        add_checks_of_executable(hosted_->checks(), findings_.unsafe(), &record);
        doubt_failed_step(setup_, *hosted_, &record);
    } else if (hosted_) {
        for (const wt_check& own : hosted_->checks()) add_check_of_library(own, &record);
    }
    for (const Finding& known : findings_.known()) record.findings.push_back(known);
    record.digest = world_.digest();
    const Figures of_scenario = until_operator_ ? *until_operator_ : figures();
    static_cast<RunCounts&>(record) = of_scenario.counts;
    record.events = world_.counts().events;
    judge_.add_figures(record);
    record.operations_ok = clients_.counts().ok;
    record.operations_fail = clients_.counts().fail;
    record.operations_info = clients_.counts().info + clients_.counts().open;
    record.highest_term = of_scenario.term;
    record.highest_commit = of_scenario.commit;
    record.longest_unavailability = availability_.longest(world_.now());
    if (nemesis_ && nemesis_->rounds() != nullptr)
        record.majorities_served = nemesis_->rounds()->served();
    if (!can_.uses_our_machine) record.keys_read_back = clients_.keys_read_back();
    record_unmet(&record);
    const bool is_drawn = setup_.lines.empty();  // `shrink` may have removed nearly all requests
    if (commands_ != nullptr && record.has_account) record_commands(&record);
    if (hosted_ && can_.serves_clients && is_drawn && faults_are_over_ && answered_ == 0)
        record.unmet.push_back({RequirementKind::OfCheck, kKeyOfNoAnswer, ""});
    for (const SometimesMark* mark : sometimes_marks()) {
        if (mark->reached.load()) record.sometimes_reached.emplace_back(mark->name);
    }
    if (can_.shows_core) record.pairs = world_.pair_coverage().pairs();
    std::sort(record.sometimes_reached.begin(), record.sometimes_reached.end());
    return record;
}

}  // namespace wavetank
