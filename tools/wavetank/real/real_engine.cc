// A run is made in a worker, which is the parent of its servers.
#include "tools/wavetank/real/real_engine.h"

#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>

#include "reports/failure_folder.h"
#include "tools/wavetank/real/real_cluster.h"
#include "tools/wavetank/real/real_needs.h"
#include "tools/wavetank/real/scenario_processes.h"

namespace wavetank {
namespace {

void add_unknown(const std::string& why, RunRecord* record) {
    record->findings.push_back(
        {.oracle = "judgement", .verdict = Verdict::Unknown, .message = why, .at = record->ended});
    if (record->verdict == Verdict::Pass) record->verdict = Verdict::Unknown;
}

SystemSetup real_system(const std::vector<std::string>& hosts) {
    SystemSetup system;
    system.real = true;
    system.hosts = hosts;
    return system;
}

}  // namespace

RealEngine::RealEngine(const Places& places, Duration timeout, bool conformance)
    : SimulationEngine(make_machine<KvMachine>, real_system(places.hosts), conformance),
      places_(places),
      timeout_(timeout) {}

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
        RealCluster servers(processes.value()->cluster(), setup);
        RunOptions with_servers = options;
        with_servers.real = &servers;
        out = SimulationEngine::run(setup, seed, with_servers, stop);
    }
    if (const auto problem = processes.value()->end_and_keep(kept)) {
        add_unknown(problem->message, &out.record);
    }
    if (out.record.verdict == Verdict::Pass && !out.out_of_time)
        std::filesystem::remove_all(kept, ignored);
    return out;
}

}  // namespace wavetank
