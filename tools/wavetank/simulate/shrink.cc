// scenarios/reduce/ decides what to try.
#include "tools/wavetank/simulate/shrink.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/reproduction.h"
#include "sim/record/oracles.h"
#include "tools/wavetank/simulate/demands.h"
#include "tools/wavetank/simulate/loaded_scenarios.h"
#include "tools/wavetank/simulate/worker_pool.h"

namespace wavetank {
namespace {

// Those of the seeds 1..100 that fail.
std::vector<uint64_t> failing_seeds(Trials& trials, const std::string& text) {
    std::vector<Attempt> attempts;
    for (uint64_t seed = 1; seed <= 100; ++seed) attempts.push_back({text, {seed}});
    std::vector<uint64_t> failing;
    for (const auto& seed : trials.try_all(attempts)) {
        if (seed) failing.push_back(*seed);
    }
    return failing;
}

// The first line of the message. A crash has more of them, and a line number would be that of
// another text.
std::string in_one_line(const std::string& message) {
    const std::size_t begin = message.starts_with("line ") ? message.find(": ") + 2 : 0;
    return message.substr(begin, message.find('\n', begin) - begin);
}

// The scenario as a file for people, with its failure as a comment. `failing_seeds`: nothing if
// they were not counted.
std::string file_of(const Program& program, const FailingScenario& smallest, const Finding& finding,
                    std::optional<std::size_t> failing_seeds) {
    Setup setup = program.engine->parse(smallest.text, "shrunk").value();
    setup.story = std::string(rule_of(finding.oracle));
    // Without the defect, the server may not be down. With another seed, there may be no leader
    // yet. Then the scenario must pass.
    for (Step& step : setup.timeline) {
        auto* restart = step.action ? std::get_if<Restart>(&*step.action) : nullptr;
        if (restart != nullptr) restart->target.may_be_nobody = true;
        if (!step.action || finding.oracle == "timeline") continue;
        if (auto* change = std::get_if<ChangeMembership>(&*step.action))
            change->may_be_nobody = true;
        if (auto* transfer = std::get_if<TransferLeadership>(&*step.action))
            transfer->may_be_nobody = true;
    }
    std::string comment = fmt::format("{}{}", kFailsWithSeed.substr(2), smallest.seed);
    if (failing_seeds) {
        comment += fmt::format(", and with {} of the seeds 1..100: {}", *failing_seeds,
                               in_one_line(finding.message));
    }
    std::string text;
    for (const std::string& line : wrapped(comment, 96)) text += "# " + line + "\n";
    text += "# Keep the first line: `wavetank run` takes its seed if none is given.\n";
    // Without the first line, the name is that of the file.
    const std::string scenario = program.engine->print(setup);
    return text + scenario.substr(scenario.find('\n') + 1);
}

// Most attempts pass, and would run to their end. A failure that comes much later than the original
// one is not worth that time.
uint64_t last_event_to_try(const RunRecord& failure) {
    const uint64_t events = std::max(failure.events, main_finding(failure)->event);
    return events == 0 ? UINT64_MAX : std::max<uint64_t>(5'000, events * 2);
}

// In lines. Random faults are short to write, but a few steps tell the reader more.
std::size_t size_of(const Program& program, const FailingScenario& scenario) {
    const Setup setup = program.engine->parse(scenario.text, "shrink").value();
    return lines_of(program.engine->print(setup)).size() + (setup.nemesis ? 12 : 0);
}

}  // namespace

std::optional<FailingScenario> with_steps(const Program& program, Trials& trials,
                                          const FailingScenario& scenario) {
    Setup setup = program.engine->parse(scenario.text, "shrink").value();
    if (!setup.nemesis || !setup.timeline.empty()) return std::nullopt;
    const RunRecord failure = trials.record_of(setup, scenario.seed);
    const Finding* death = death_in(failure);
    if (death != nullptr && death->event == 0) return std::nullopt;
    const uint64_t last = death == nullptr ? UINT64_MAX : death->event;
    // A server that crashes its process may do so earlier this time.
    const auto explicit_faults = trials.apart([&] {
        std::vector<Step> steps;
        program.engine->run(setup, scenario.seed, {.faults = &steps}, {.event = last});
        setup.timeline = std::move(steps);
        setup.nemesis.reset();
        return RunRecord{.scenario = program.engine->print(setup)};
    });
    if (!explicit_faults) return std::nullopt;
    Attempt attempt{explicit_faults->scenario, {scenario.seed}};
    for (uint64_t seed = 1; seed <= 40; ++seed) attempt.seeds.push_back(seed);
    const std::optional<uint64_t> seed = trials.try_all({attempt})[0];
    if (!seed) return std::nullopt;
    return FailingScenario{attempt.text, *seed};
}

SmallestScenario shrink(const Program& program, const Setup& setup, uint64_t seed,
                        const TrialLimits& limits) {
    Trials trials(program, limits);
    const RunRecord failure = trials.record_of(setup, seed);
    if (main_finding(failure) == nullptr || failure.verdict != Verdict::Fail) {
        return {.signal = trials.signal()};
    }
    trials.look_for(failure, demands_no_more_than(setup, failure));
    trials.compare_with_own_core(setup);
    const Trial trial = [&](const std::vector<Attempt>& attempts) {
        return trials.try_all(attempts, last_event_to_try(failure));
    };
    // A quarter of the time is for counting how many seeds fail.
    const auto time_is_over = [&] {
        return trials.time_is_over() || trials.time_left() <= limits.budget / 4;
    };
    FailingScenario smallest{program.engine->print(setup), seed};
    if (setup.nemesis) {
        smallest = with_few_servers(smallest, trial, [&] {
            return time_is_over() || trials.time_left() <= limits.budget * 3 / 4;
        });
    }
    // Random faults take a few lines. As steps they may take hundreds, if the time is over early.
    const auto shrink_from = [&](const FailingScenario& start) {
        FailingScenario found = reduce(start, trial, time_is_over);
        if (size_of(program, found) <= size_of(program, smallest)) smallest = std::move(found);
    };
    shrink_from(with_steps(program, trials, smallest).value_or(smallest));
    // With fewer faults, it may be possible now.
    if (!time_is_over()) {
        if (const auto steps = with_steps(program, trials, smallest)) shrink_from(*steps);
    }
    const std::vector<uint64_t> failing = failing_seeds(trials, smallest.text);
    const bool counted = !trials.time_is_over();
    if (counted && !failing.empty()) smallest.seed = failing.front();
    const Setup small = program.engine->parse(smallest.text, "shrunk").value();
    const RunRecord again = trials.record_of(small, smallest.seed);
    // Nothing after a signal, or if the time is over.
    const Finding* finding = counted ? main_finding(again) : nullptr;
    std::string text = finding != nullptr
                           ? file_of(program, smallest, *finding, failing.size())
                           : file_of(program, smallest, *main_finding(failure), std::nullopt);
    trials.clear_progress();
    return {std::move(text), smallest.seed, trials.figures(), trials.signal()};
}

}  // namespace wavetank
