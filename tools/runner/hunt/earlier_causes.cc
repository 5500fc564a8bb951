// Releases before 0.2.0 made keys of the words of a message. Here they are only compared.
#include "tools/runner/hunt/earlier_causes.h"

#include <algorithm>

#include "reports/causes.h"
#include "sim/hosting/crash_place.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "tools/runner/saved_failures.h"
#include "tools/runner/shrink/situation.h"

namespace wavetank {
namespace {

bool demands_the_same(const Step& a, const Step& b) {
    const auto question = [](const Step& step) -> std::optional<Expect> {
        if (!step.action) return std::nullopt;
        if (const auto* always = std::get_if<Always>(&*step.action)) return always->holds;
        if (const auto* expect = std::get_if<Expect>(&*step.action)) return *expect;
        return std::nullopt;
    };
    if (a.when || question(a)) {
        return a.when == b.when && a.within == b.within && question(a) == question(b);
    }
    return a.action && b.action && a.action->index() == b.action->index();
}

// A small scenario keeps a wrong step when the user corrects it in the file. That the seed passes
// now is not enough, because another build may have made another run of it.
bool was_corrected(Runner& runner, const KnownCause& known, const Step& step,
                   const std::vector<Selected>& scenarios) {
    const auto scenario = std::ranges::find(scenarios, known.scenario, &Selected::name);
    if (scenario == scenarios.end() || !scenario->setup) return false;
    const Setup setup = setup_of(runner.engine(), *scenario, known.seed);
    const auto is_same = [&](const Step& other) { return demands_the_same(step, other); };
    return std::ranges::none_of(setup.timeline, is_same) &&
           runner.run({runner.engine(), setup, known.seed}).record.verdict() == Verdict::Pass;
}

// The run of `seed`, or if that passes, a failing one of the sample. Any change of the code may
// have moved the failure to another seed.
RunRecord first_failure(Runner& runner, const Setup& setup, uint64_t seed,
                        const OneRunOptions& options) {
    RunRecord record = runner.run({runner.engine(), setup, seed}, options).record;
    uint64_t next = 0;
    uint64_t situations = 0;
    const auto goes_on = [&] {
        return record.verdict() == Verdict::Pass && next < setup.sample.seeds;
    };
    const std::optional<Error> error =
        runner.run_all({.next =
                            [&] {
                                return goes_on() ? std::optional(RunTask{0, ++next}) : std::nullopt;
                            },
                        .job =
                            [&](const RunTask&) {
                                return RunJob{setup, options};
                            },
                        .done =
                            [&](RunOutcome made) {
                                situations += has_situation(made.record) ? 1U : 0U;
                                if (made.record.verdict() == Verdict::Fail)
                                    record = std::move(made.record);
                            }});
    // Then the runs show nothing about the cause.
    const bool has_missed =
        next == 0 ? !has_situation(record) : situations < setup.sample.situations_min;
    if (error || goes_on() || (has_missed && record.verdict() == Verdict::Pass))
        record.findings.push_back(limit_finding(RunEnd::Stopped, "not judged"));
    return record;
}

}  // namespace

std::string EarlierCauses::stored_key(const RunRecord& failure) const {
    std::string key = cause_key(failure);
    if (stored.contains(key)) return key;
    // Those releases had one cause for all steps of a scenario.
    std::string of_all_steps = std::string(kTimelineRule) + failure.scenario;
    if (main_finding(failure)->oracle == kTimelineRule && stored.contains(of_all_steps))
        return of_all_steps;
    const auto found = of_key.find(key);
    return found == of_key.end() ? key : found->second;
}

EarlierCauses try_earlier_causes(Runner& runner, HuntResults& results,
                                 const std::vector<Selected>& scenarios) {
    EarlierCauses earlier;
    for (const KnownCause& known : results.causes()) {
        earlier.stored.insert(known.cause);
        if (known.file.empty()) continue;
        const Result<Setup> setup = runner.engine().parse(known.text, known.file);
        const ScenarioOrigin origin = origin_of(known.text);
        if (!setup.ok() || (!origin.application.empty() && !runner.has_application())) continue;
        OneRunOptions options;
        if (origin.check_determinism)
            options.time_of_new_process = runner.options().timeout_for(setup.value().system);
        const RunRecord record = first_failure(runner, setup.value(), known.file_seed, options);
        if (record.verdict() == Verdict::Pass && lost_need(origin, setup.value().system).empty())
            earlier.passing.insert(known.cause);
        const Finding* finding = main_finding(record);
        if (record.verdict() != Verdict::Fail || finding == nullptr) continue;
        if (finding->step > 0 &&
            was_corrected(runner, known, setup.value().timeline.at(finding->step - 1), scenarios)) {
            earlier.passing.insert(known.cause);
        }
        // Another build moves a crash within its function, but not into another one.
        const std::size_t offset = known.cause.find(kCrashOffsetMark);
        if (offset != std::string::npos &&
            !cause_key(record).starts_with(known.cause.substr(0, offset)))
            continue;
        // The step of a small scenario has another place than in the original one.
        if (finding->oracle == known.oracle && known.oracle != kTimelineRule) {
            earlier.of_key.emplace(cause_key(record), known.cause);
        }
    }
    return earlier;
}

}  // namespace wavetank
