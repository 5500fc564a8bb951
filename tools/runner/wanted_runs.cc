#include "tools/runner/wanted_runs.h"

#include <utility>

#include "core/base/text.h"
#include "reports/reproduction.h"
#include "sim/setup/limits.h"

namespace wavetank {
namespace {

Tally::Scenario tallied(const Selected& selected) {
    Tally::Scenario scenario{.name = selected.name,
                             .file = selected.file,
                             .is_named = selected.is_named,
                             .known = selected.known};
    if (selected.setup) scenario.situations_min = selected.setup->sample.situations_min;
    if (!selected.setup || limits_are_for_variants(*selected.setup)) return scenario;
    scenario.limits = figure_limits_of(*selected.setup);
    if (!scenario.limits.empty()) scenario.seeds_of_limits = selected.setup->measure.seeds;
    return scenario;
}

}  // namespace

std::vector<const Selected*> with_variants(const std::vector<Selected>& scenarios) {
    std::vector<const Selected*> all;
    all.reserve(scenarios.size());
    for (const Selected& each : scenarios) all.push_back(&each);
    for (const Selected& each : scenarios) {
        for (const Selected& variant : each.variants) all.push_back(&variant);
    }
    return all;
}

Tally tally_of_one_run(const Selected& scenario) {
    return {{.is_one_run = true}, {tallied(scenario)}};
}

Tally tally_of(const std::vector<Selected>& scenarios, const Tally::Options& options) {
    std::vector<Tally::Scenario> all;
    for (const Selected& each : scenarios) {
        all.push_back(tallied(each));
        const std::vector<uint64_t> seeds = default_seeds(each);
        all.back().seeds = {seeds.begin(), seeds.end()};
    }
    for (uint32_t i = 0; i < scenarios.size(); ++i) {
        for (const Selected& variant : scenarios[i].variants)
            all.emplace_back(tallied(variant)).variant_of = i;
    }
    return {options, std::move(all)};
}

std::optional<Error> make_wanted_runs(Runner& runner, const std::vector<Selected>& scenarios,
                                      Tally* tally,
                                      const std::function<void(const std::string&)>& show) {
    uint64_t count = 0;
    const auto tick = [&] {
        if (show)
            show(counted(count, "further run", "further runs") +
                 " so far, for steps or limits that the given seeds have left open");
    };
    const std::vector<const Selected*> all = with_variants(scenarios);
    while (runner.signal() == 0) {
        const std::vector<Tally::Run> wanted = tally->wanted();
        if (wanted.empty()) break;
        auto run = wanted.begin();
        const auto next = [&]() -> std::optional<RunTask> {
            if (run == wanted.end()) return std::nullopt;
            const auto [scenario, seed] = *run++;
            return RunTask{scenario, seed};
        };
        const auto job = [&](const RunTask& task) {
            return RunJob{setup_of(runner.engine(), *all[task.file], task.seed)};
        };
        const auto done = [&](const RunOutcome& made) {
            const auto [scenario, seed] = made.task;
            ++count;
            tally->add_wanted(scenario, made.record, command_of(runner, *all[scenario], seed));
        };
        if (auto error = runner.run_all({.next = next, .job = job, .done = done, .tick = tick}))
            return error;
    }
    return std::nullopt;
}

std::string command_of(const Runner& runner, const Selected& scenario, uint64_t seed) {
    RunEntry run{.selection = scenario.words};
    run.record.seed = seed;
    return reproduction_command(runner.new_session(), run);
}

}  // namespace wavetank
