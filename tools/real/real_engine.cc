// A run is made in a worker, which is the parent of its servers.
#include "tools/real/real_engine.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "reports/stored/failure_folder.h"
#include "sim/record/oracles.h"
#include "tools/real/real_cluster.h"
#include "tools/real/real_needs.h"
#include "tools/real/scenario_processes.h"
#include "tools/runner/recorded/recorded_engine.h"

namespace wavetank {
namespace {

void add_unknown(const std::string& why, RunRecord* record) {
    record->findings.push_back({.oracle = std::string(kJudgementRule),
                                .kind = Finding::Kind::Doubt,
                                .message = why,
                                .at = record->ended});
}

// A replay ends with its first finding, also with a known one.
void add_replay(const RunRecord& replay, const std::vector<KnownFailure>& known,
                RunRecord* record) {
    for (const Check& check : replay.checks) {
        const bool is_new = std::ranges::count(record->checks, check.what, &Check::what) == 0;
        if (is_new) record->checks.push_back(check);
    }
    auto place = record->findings.begin();
    for (Finding finding : replay.findings) {
        const auto covers = [&](const KnownFailure& each) {
            return each.covers(finding.oracle, finding.message);
        };
        if (finding.verdict() == Verdict::Fail && std::ranges::any_of(known, covers)) {
            finding.kind = Finding::Kind::Known;
            record->checks.push_back(
                {"the rest of the recordings", "a known failure has ended their replay"});
        }
        place = std::next(record->findings.insert(place, std::move(finding)));
    }
}

void judge_recordings(const std::string& folder, const Setup& setup, const BuildInfo& build,
                      RunRecord* record) {
    const Result<RecordedEngine> engine =
        RecordedEngine::open({folder}, {.build = build, .machine = setup.machine});
    if (!engine.ok()) return add_unknown(engine.error().message, record);
    const OneRun run = engine.value().the_run();
    const RunRecord replay = run.engine.run(run.setup, run.seed, {}, {}).record;
    add_replay(replay, setup.known_failures, record);
    if (replay.verdict() != Verdict::Fail || record->findings.front().verdict() != Verdict::Fail)
        return;
    record->story = run.engine.story(run.setup, run.seed, replay.findings.front());
}

SystemSetup real_system(const std::vector<std::string>& hosts) {
    SystemSetup system;
    system.real = true;
    system.hosts = hosts;
    return system;
}

}  // namespace

RealEngine::RealEngine(MakeMachine machine, const Places& places, Duration timeout,
                       bool conformance, BuildInfo build)
    : SimulationEngine(machine, real_system(places.hosts), conformance),
      places_(places),
      timeout_(timeout),
      build_(std::move(build)) {}

Result<Setup> RealEngine::parse(std::string_view text, const std::string& file) const {
    Result<Setup> setup = SimulationEngine::parse(text, file);
    if (setup.ok()) setup.value().system.not_real = needs_simulator(setup.value(), text, timeout_);
    return setup;
}

std::string RealEngine::need_of(const Setup& setup) const {
    const std::string& need = setup.system.not_real;
    return need.empty() ? SimulationEngine::need_of(setup) : need;
}

StoppedRun RealEngine::run(const Setup& setup, uint64_t seed, const RunOptions& options,
                           const StopAt& stop) const {
    const std::string kept = failure_folder(places_.kept, {setup.name, seed});
    StoppedRun out;
    out.record.scenario = setup.name;
    out.record.seed = seed;
    std::error_code ignored;
    const std::optional<std::string> in_the_way =
        std::filesystem::exists(kept, ignored) ? put_aside(kept) : std::nullopt;
    const auto processes =
        in_the_way ? Error{*in_the_way}
                   : ScenarioProcesses::make(setup, fmt::format("{}/{}", places_.work, ::getpid()));
    if (!processes.ok()) {
        add_unknown(processes.error().message, &out.record);
        return out;
    }
    {
        RealCluster servers(processes.value()->cluster(), setup, {});
        RunOptions with_servers = options;
        with_servers.real = &servers;
        out = SimulationEngine::run(setup, seed, with_servers, stop);
        // Without the measured time: a summary has a line for each different reason.
        if (!servers.standstill().empty()) {
            out.record.checks.push_back(
                {"the exact times of the steps", "starting or stopping servers took too long"});
        }
    }
    if (const auto problem = processes.value()->end_and_keep(kept)) {
        add_unknown(problem->message, &out.record);
    } else if (!out.out_of_time && setup.oracles) {
        judge_recordings(kept, setup, build_, &out.record);
    }
    if (out.record.verdict() == Verdict::Pass && !out.out_of_time)
        std::filesystem::remove_all(kept, ignored);
    return out;
}

}  // namespace wavetank
