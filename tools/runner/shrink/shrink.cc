// tools/runner/shrink/ decides what to try.
#include "tools/runner/shrink/shrink.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/facts.h"
#include "reports/steps.h"
#include "scenarios/language/fields/timeline.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "tools/runner/shrink/situation.h"

namespace wavetank {
namespace {

// With more faults of single messages than this, a probability is easier to read.
constexpr std::size_t kMessageFaultsMax = 3;

// The first line of the message; a crash has more. A step is told without its label, because a line
// number means nothing in another file.
std::string in_one_line(const RunRecord& record) {
    const Finding& finding = *main_finding(record);
    if (finding.step == 0 || !record.timeline) return first_line_of(finding.message);
    const FailedTimeline& failed = *record.timeline;
    return first_line_of(failed.fact + (failed.reason.empty() ? "" : "; " + failed.reason));
}

// Changes nothing in the failing run, but lets a correct program pass with all seeds.
void allow_for_other_runs(const Finding& finding, uint64_t fewest_answers, Setup* setup) {
    // Without the defect, the server may not be down. With another seed, there may be no leader
    // yet.
    bool may_be_down = setup->nemesis.has_value();
    for (Step& step : setup->timeline) {
        if (!step.action) continue;
        if (auto* restart = std::get_if<Restart>(&*step.action))
            restart->target.may_be_nobody = true;
        if (finding.oracle == kTimelineRule) continue;
        const auto allow = [&]<class Kind>(Kind& action) {
            if constexpr (requires { action.may_be_nobody; }) action.may_be_nobody = true;
            if constexpr (std::is_same_v<Kind, Recover>) {
                action.may_fail |= action.again;  // otherwise that also stops the server
            } else if constexpr (requires { action.may_fail; }) {
                action.may_fail = true;
            } else if constexpr (std::is_same_v<Kind, SwapDisk>) {
                action.target.may_be_nobody = true;
            } else if constexpr (std::is_same_v<Kind, Crash> || std::is_same_v<Kind, Pause> ||
                                 std::is_same_v<Kind, TakeSnapshot>) {
                action.target.may_be_nobody |= may_be_down;
            }
        };
        std::visit(allow, *step.action);
        may_be_down |= std::holds_alternative<Crash>(*step.action) ||
                       std::holds_alternative<ChangeDisk>(*step.action);
    }
    // Without the defect, or with another seed, fewer messages may be sent.
    for (MessageFault& fault : setup->message_faults) fault.may_be_nobody = true;
    // A run in which the faults leave no time for an answer would be UNKNOWN. The recovery answers
    // the open operations, and its own of each kind.
    constexpr uint64_t kProbesMax = 12;
    WorkloadSetup& clients = setup->workload;
    const uint64_t open = uint64_t{clients.clients} * clients.lanes + clients.readers;
    const bool has_faults = !setup->timeline.empty() || !setup->client_network.loss.never();
    if (open > 0 && has_faults && fewest_answers <= open + kProbesMax &&
        !tests_without_clients(*setup)) {
        clients.may_be_unanswered = true;
    }
}

// The comment at the top of the file moves all lines, so messages name the steps by their numbers.
Setup with_numbered_steps(Setup setup) {
    for (std::size_t i = 0; i < setup.timeline.size(); ++i) {
        Step& step = setup.timeline[i];
        if (!has_own_label(step)) step.label = fmt::format("step {}", i + 1);
    }
    return setup;
}

// Lines change when a scenario is printed, so a known failure that names one gets a label.
void label_known_steps(Setup* setup) {
    for (KnownFailure& known : setup->known_failures) {
        if (known.rule != kTimelineRule || !known.message.starts_with("line ")) continue;
        const KnownFailure line{known.rule,
                                known.message.substr(0, known.message.find_first_of(":,"))};
        const auto names_label = [&](const Step& step) {
            return step.written && line.covers(known.rule, step.written->label);
        };
        if (std::ranges::any_of(setup->timeline, names_label)) continue;
        for (Step& step : setup->timeline) {
            if (line.covers(known.rule, step.label)) step.label.insert(0, "former ");
        }
        known.message.insert(0, "former ");
    }
}

// Adds to the first line of each step what became of it. Requires a printed scenario, in which only
// steps begin a line in this way, and a record of it.
std::string with_outcomes(const std::string& scenario, const FailedTimeline& timeline) {
    std::string text;
    uint32_t number = 0;
    for (const std::string_view line : lines_of(scenario)) {
        text += line;
        if (line.starts_with("step {")) {
            const auto step = std::ranges::find(timeline.steps, ++number, &StepRecord::number);
            if (step != timeline.steps.end()) text += "  # " + outcome_in_words(*step);
        }
        text += "\n";
    }
    return text;
}

// The scenario as a file for people, with its failure and the story of it as a comment. `record` is
// of a run of `setup` if `is_own`. `sample`: nothing if there was no time for it.
std::string file_of(const Engine& engine, Setup setup, const RunRecord& record, bool is_own,
                    const std::optional<Sample>& sample) {
    const Finding& finding = *main_finding(record);
    std::string text;
    if (sample) {
        const std::string comment = sample->words() + ": " + in_one_line(record);
        for (const std::string& line : wrapped(comment, kScreenColumns - 2))
            text += "# " + line + "\n";
    } else {
        // `shrink --to` recognizes its earlier results by their first line.
        text = "# Fails with its seed; no other seed was tried.\n";
    }
    for (const std::string& line : facts_table(record.story, kScreenColumns - 4))
        text += "#   " + line + "\n";
    allow_for_other_runs(finding, sample ? sample->fewest_answers : 0, &setup);
    // Without the first line, the name is that of the file.
    std::string scenario = engine.print(setup);
    if (is_own && record.timeline) scenario = with_outcomes(scenario, *record.timeline);
    return text + scenario.substr(scenario.find('\n') + 1);
}

// Most attempts pass, and would run to their end. A failure that comes much later than the original
// one is not worth that time.
uint64_t last_event_to_try(const RunRecord& failure) {
    const uint64_t events = std::max(failure.events, main_finding(failure)->event);
    return events == 0 ? UINT64_MAX : std::max<uint64_t>(5'000, events * 2);
}

// In lines. Random faults are short to write, but a few steps tell the reader more.
std::size_t size_of(const Trials& trials, const FailingScenario& scenario) {
    const Setup setup = trials.engine().parse(scenario.text, "shrink").value();
    return lines_of(trials.engine().print(setup)).size() + (setup.nemesis ? 12 : 0);
}

// Turns random decisions into explicit ones. `rewrite` makes the run once more, with options that
// log these decisions, and changes the setup. Returns the result if it still fails, perhaps with
// another seed.
using MakeRun = std::function<void(const RunOptions&)>;
std::optional<FailingScenario> rewritten(
    Trials& trials, uint64_t seed, Setup setup,
    const std::function<void(const MakeRun&, Setup*)>& rewrite) {
    const RunRecord failure = trials.record_of(setup, seed);
    const Finding* death = death_in(failure);
    if ((death != nullptr && death->event == 0) || limit_in(failure) != nullptr)
        return std::nullopt;
    const uint64_t last = death == nullptr ? UINT64_MAX : death->event;
    // A server that crashes its process may do so earlier this time.
    const auto changed = trials.text_from_worker([&] {
        rewrite(
            [&](const RunOptions& options) {
                trials.engine().run(setup, seed, options, {.event = last});
            },
            &setup);
        return trials.engine().print(setup);
    });
    if (!changed) return std::nullopt;
    Attempt attempt{*changed, {seed}};
    for (uint64_t other = 1; other <= 40; ++other) attempt.seeds.push_back(other);
    const std::optional<uint64_t> failing = trials.try_all({attempt})[0];
    if (!failing) return std::nullopt;
    return FailingScenario{attempt.text, *failing};
}

// The same scenario with the random faults of its links as faults of single messages, if it has
// any, and if it still fails.
std::optional<FailingScenario> with_message_faults(Trials& trials,
                                                   const FailingScenario& scenario) {
    const Setup random = trials.engine().parse(scenario.text, "shrink").value();
    Setup calm = random;
    calm.network = without_random_faults(calm.network);
    calm.client_network = without_random_faults(calm.client_network);
    for (LinkSetup& link : calm.links) link.quality = without_random_faults(link.quality);
    if (trials.engine().print(calm) == trials.engine().print(random)) return std::nullopt;
    return rewritten(trials, scenario.seed, random, [&](const MakeRun& run, Setup* setup) {
        calm.message_faults.clear();
        run({.message_faults = &calm.message_faults});
        *setup = calm;
    });
}

struct RegressionTest {
    FailingScenario scenario;
    Sample sample = {};
    uint64_t seeds() const { return sample.seeds_needed().value_or(UINT64_MAX); }
};

RegressionTest measured(Trials& trials, const FailingScenario& scenario, const Finding& finding) {
    RegressionTest test{scenario};
    Result<Setup> setup = trials.engine().parse(scenario.text, "shrink");
    if (!setup.ok()) return test;
    allow_for_other_runs(finding, UINT64_MAX, &setup.value());
    test.sample = sample_of(trials, setup.value(), trials.time_left() * 3 / 4);
    if (test.sample.plain.failed > 0) test.scenario.seed = test.sample.first_failing_seed;
    return test;
}

// The first of these scenarios that needs few seeds, or else the one that needs fewest. It gets
// assumptions unless it then needs many more.
RegressionTest best_test(Trials& trials, const std::vector<FailingScenario>& scenarios,
                         const Finding& finding) {
    constexpr uint64_t kFewSeeds = 2000;
    RegressionTest best{scenarios.front()};
    for (const FailingScenario& scenario : scenarios) {
        RegressionTest test = measured(trials, scenario, finding);
        const auto setup = [&] {
            return trials.engine().parse(test.scenario.text, "shrink").value();
        };
        const auto take_first = [&](const std::vector<Setup>& others) {
            for (const Setup& each : others) {
                const RegressionTest other =
                    measured(trials, {trials.engine().print(each)}, finding);
                if (!other.sample.seeds_needed() || other.seeds() / 4 > test.seeds()) continue;
                test = other;
                return;
            }
        };
        take_first(with_elections(trials, setup(), scenario.seed));
        take_first(with_progress(setup(), test.sample));
        if (best.sample.plain.runs == 0 || test.seeds() < best.seeds() / 2) best = test;
        if (best.seeds() <= kFewSeeds || trials.time_is_over()) break;
    }
    return best;
}

// Single messages tell the reader most. But the file is also a test, which should fail with many
// seeds.
void try_message_faults(Trials& trials, const Trial& trial, const FailingScenario& smallest,
                        const Finding& finding, RegressionTest* test) {
    const Duration until = trials.time_left() * 2 / 3;
    const auto messages = with_message_faults(trials, smallest);
    if (!messages) return;
    const FailingScenario found = reduce(
        *messages, trial, [&] { return trials.time_is_over() || trials.time_left() <= until; });
    if (trials.engine().parse(found.text, "shrink").value().message_faults.size() >
        kMessageFaultsMax)
        return;
    const RegressionTest other = best_test(trials, {found}, finding);
    if (other.sample.plain.failed > 0 && other.seeds() / 2 <= test->seeds()) *test = other;
}

}  // namespace

// A library sees only four options, so all others go in one step.
FailingScenario without_unseen_options(Trials& trials, Setup setup, uint64_t seed) {
    FailingScenario whole{trials.engine().print(setup), seed};
    if (setup.system.empty()) return whole;
    const auto strip = [](Options& options) {
        options = {.id = options.id,
                   .election_timeout_min = options.election_timeout_min,
                   .election_timeout_max = options.election_timeout_max,
                   .heartbeat_interval = options.heartbeat_interval,
                   .snapshot_entries = options.snapshot_entries};
    };
    strip(setup.options);
    for (OptionsSetup& own : setup.server_options) strip(own.options);
    setup.priorities.clear();
    const Attempt attempt{trials.engine().print(setup), {seed}};
    return trials.try_all({attempt})[0] ? FailingScenario{attempt.text, seed} : whole;
}

std::optional<FailingScenario> with_steps(Trials& trials, const FailingScenario& scenario) {
    const Setup random = trials.engine().parse(scenario.text, "shrink").value();
    if (!random.nemesis) return std::nullopt;
    return rewritten(trials, scenario.seed, random, [](const MakeRun& run, Setup* setup) {
        std::vector<Step> steps;
        Duration duration = setup->duration;
        run({.faults = &steps, .duration = &duration});
        setup->duration = duration;
        const bool has_own_steps = !setup->timeline.empty();
        for (Step& step : steps) {
            step.independent = has_own_steps;
            // The recovery has not waited for the end of a random fault.
            const Duration span = planned_span_of(step.action.value()).value_or(Duration());
            step.may_be_idle =
                setup->has_requirements() && span > Duration() && step.at.value() + span > duration;
            setup->timeline.push_back(std::move(step));
        }
        setup->nemesis.reset();
    });
}

SmallestScenario shrink(Runner& runner, const Selected& scenario, uint64_t seed,
                        const TrialLimits& limits) {
    Setup setup = setup_of(runner.engine(), scenario, seed);
    setup.seeds.clear();
    setup.sample = {};
    label_known_steps(&setup);
    const RunOutcome original = runner.run({runner.engine(), setup, seed});
    const RunRecord& failure = original.record;
    if (main_finding(failure) == nullptr || failure.verdict() != Verdict::Fail)
        return {.original = failure};
    Trials trials(runner, setup, failure, limits);
    trials.want_only_tests(setup, failure);
    const Finding& finding = *main_finding(failure);
    const Trial trial = [&](const std::vector<Attempt>& attempts) {
        return trials.try_all(attempts, last_event_to_try(failure));
    };
    // A third of the time is for counting how many seeds fail.
    const auto time_is_over = [&] {
        return trials.time_is_over() || trials.time_left() <= limits.budget / 3;
    };
    FailingScenario smallest = without_unseen_options(trials, setup, seed);
    if (setup.nemesis) {
        smallest = with_few_servers(smallest, trial, [&] {
            return time_is_over() || trials.time_left() <= limits.budget * 3 / 4;
        });
    }
    const FailingScenario unreduced = smallest;
    // Random faults take a few lines. As steps they may take hundreds, if the time is over early.
    const auto shrink_from = [&](const FailingScenario& start) {
        FailingScenario found = reduce(start, trial, time_is_over);
        if (size_of(trials, found) <= size_of(trials, smallest)) smallest = std::move(found);
    };
    shrink_from(with_steps(trials, smallest).value_or(smallest));
    // With fewer faults, it may be possible now.
    if (!time_is_over()) {
        if (const auto steps = with_steps(trials, smallest)) shrink_from(*steps);
    }
    const bool is_cut_short = time_is_over();
    std::vector<FailingScenario> candidates = {smallest};
    // What one seed does not need may be what lets others fail.
    if (unreduced.text != smallest.text) candidates.push_back(unreduced);
    RegressionTest test = best_test(trials, candidates, finding);
    if (!time_is_over()) try_message_faults(trials, trial, smallest, finding, &test);
    smallest = test.scenario;
    test.sample.is_interrupted = trials.signal() != 0;
    const auto sample = test.sample.plain.runs > 0 ? std::optional(test.sample) : std::nullopt;
    Setup small = trials.engine().parse(smallest.text, "shrunk").value();
    const RunRecord again = trials.record_of(with_numbered_steps(small), smallest.seed, true);
    // It has no finding after a signal, or if the time is over.
    const bool is_told =
        sample && again.verdict() == Verdict::Fail && main_finding(again) != nullptr;
    const std::string_view rule = rule_of(finding.oracle);
    small.story = scenario.name == kSwarmName && !rule.empty() ? std::string(rule) : setup.story;
    small.seeds = {smallest.seed};
    small.sample = sample ? sample->setup() : SampleSetup{};
    std::string text = file_of(trials.engine(), small, is_told ? again : failure, is_told, sample);
    trials.clear_progress();
    const uint32_t runs = small.sample.seeds + (smallest.seed > small.sample.seeds ? 1 : 0);
    const Duration each =
        sample ? sample->time / static_cast<int64_t>(sample->plain.runs) : original.wall;
    return {saved_text(runner, scenario, failure, std::move(text)),
            smallest.seed,
            trials.figures(),
            failure,
            is_cut_short,
            std::max(runs, 1U),
            each * std::max(runs, 1U)};
}

}  // namespace wavetank
