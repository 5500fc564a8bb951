// The loop is that of any run; between two events it looks for a signal.
#include "tools/real/torture/torture_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "core/base/text.h"
#include "reports/causes.h"
#include "sim/record/oracles.h"
#include "sim/run/judge.h"
#include "sim/run/simulation.h"
#include "tools/real/real_cluster.h"
#include "tools/runner/simulation_engine.h"

namespace wavetank {
namespace {

constexpr Duration kBetweenReports = seconds(10);

std::string words_of(const RealCluster::Counts& counts) {
    return fmt::format("{} kills, {} pauses, {} cuts", counts.kills, counts.pauses, counts.cuts);
}

std::string words_of_keys(const History& history) {
    std::set<std::string> keys;
    for (const Operation& operation : history.operations()) {
        if (const auto command = decode_kv_command(operation.command.body))
            keys.insert(command->key);
    }
    return fmt::format(" on {} keys", keys.size());
}

std::string words_of_pass(const Setup& setup, const TorturePlan& plan) {
    if (setup.judged_by_log) {
        return "each acknowledged command was carried out once, all replies fit the order of the "
               "log, and all servers are equal";
    }
    return fmt::format(
        "the history is linearizable, no acknowledged write is lost{}, and all servers are equal",
        plan.disasters
            ? " except those after the backup and those that the recovered server did not have"
            : "");
}

TortureResult result_of(const RunRecord& record, const Setup& setup, const TorturePlan& plan) {
    if (record.verdict() != Verdict::Pass) {
        const Finding& finding = *main_finding(record);
        TortureResult result{.has_crash = finding.oracle == kCrashRule,
                             .words = fmt::format("{}: {}", finding.oracle, finding.message)};
        if (!result.has_crash) result.history = record.verdict();
        for (const Fact& fact : finding.facts) {
            result.words += fmt::format("\n  {} {}", fact.who, fact.what);
        }
        return result;
    }
    for (const Check& check : record.checks) {
        if (check.what != kCheckOfStates || check.missing_because.empty()) continue;
        return {.words = fmt::format("Wavetank did not check {}, because {}.", check.what,
                                     check.missing_because)};
    }
    return {.history = Verdict::Pass, .words = words_of_pass(setup, plan)};
}

RealCluster::Manner manner_of(const TortureRun& run) {
    RealCluster::Manner manner{
        .endurance = true, .links = {.resets = true}, .tell = run.program.tell};
    if (ServerNetworks* networks = run.networks) {
        manner.links.cut_exactly = [networks](const Cuts& cuts) {
            return networks->cut_exactly(cuts);
        };
    }
    return manner;
}

}  // namespace

Result<TortureResult> play_torture(const TortureRun& run) {
    const auto& tell = run.program.tell;
    const ServerNumbers numbers(run.cluster.servers());
    const Result<Setup> setup = torture_scenario(run.plan, run.program.machine,
                                                 run.cluster.deployment(), numbers, run.leader);
    if (!setup.ok()) return setup.error();
    const std::string text = SimulationEngine(run.program.machine).print(setup.value());
    if (const auto problem = write_file(run.cluster.directory() + "/torture.textproto", text)) {
        return Error{*problem};
    }
    if (!numbers.are_the_ids())
        tell("the scenario numbers the servers from 1, in the order of their ids");

    const Options& options = setup.value().options;
    if (setup.value().judged_by_log && options.snapshot_entries + options.snapshot_bytes > 0) {
        tell("this cluster takes snapshots; after the first one, replies cannot be judged");
    }

    RealCluster servers(run.cluster, setup.value(), manner_of(run));
    Simulation simulation(setup.value(), run.plan.seed, {.real = &servers});
    const auto operations = [&simulation] { return simulation.history().operations().size(); };
    tell(fmt::format("{} to go: load and faults begin", to_string(run.plan.span)));
    for (Duration reported = kBetweenReports; simulation.step();) {
        if (run.program.interrupted()) return Error{"interrupted"};
        if (reported >= run.plan.span || servers.world().now() < Instant() + reported) continue;
        tell(fmt::format("{} to go: {} operations, {} unknown, {}",
                         to_string(run.plan.span - reported), operations(), simulation.unanswered(),
                         words_of(servers.counts())));
        reported = reported + kBetweenReports;
    }
    tell(fmt::format("the faults are over; judging {} operations, {} of unknown outcome",
                     operations(), simulation.unanswered()));
    TortureResult result = result_of(simulation.finish(), setup.value(), run.plan);
    result.counts = fmt::format(
        "{} operations{}, {} of unknown outcome\n{}", operations(),
        run.program.machine()->examples().empty() ? words_of_keys(simulation.history()) : "",
        simulation.unanswered(), words_of(servers.counts()));
    return result;
}

}  // namespace wavetank
