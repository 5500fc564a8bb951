#include "tools/runner/shrink/situation.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "reports/causes.h"
#include "sim/fault/targets.h"

namespace wavetank {
namespace {

constexpr uint64_t kFailuresWanted = 16;
constexpr uint64_t kFailuresToMeasure = 8;
constexpr uint64_t kFirstSeeds = 50;
constexpr uint64_t kSampleMin = 20;
constexpr uint64_t kSampleMax = 20'000;
constexpr uint64_t kSampleOfInterruptedMax = 100;
constexpr uint64_t kTimesTriedMax = 4;
constexpr uint64_t kSeedsOfControl = 60;

// To two digits: 1834 -> 1900.
template <class Number>
Number rounded_up(Number number) {
    Number unit = 1;
    while (number / unit >= 100) unit *= 10;
    return (number + unit - 1) / unit * unit;
}

void stretch(Duration* span) {
    *span = *span + *span / 8;
}
void stretch(Latency* latency) {
    stretch(&latency->base);
    stretch(&latency->spread);
    for (Duration& each : latency->quantiles) stretch(&each);
}
void stretch(Options* options) {
    stretch(&options->election_timeout_min);
    stretch(&options->election_timeout_max);
    stretch(&options->heartbeat_interval);
}

Setup with_longer_latencies(Setup setup) {
    stretch(&setup.network.latency);
    stretch(&setup.client_network.latency);
    stretch(&setup.disk.write);
    return setup;
}
Setup with_longer_timeouts(Setup setup) {
    stretch(&setup.options);
    for (OptionsSetup& own : setup.server_options) stretch(&own.options);
    return setup;
}

struct WonElection {
    Duration at;
    uint32_t leader = 0;
};

// Writes a line for each election before an event.
class ElectionLog final : public TraceSink {
 public:
    explicit ElectionLog(uint64_t end) : end_(end) {}
    void on_event(const TraceEvent& event) override {
        if (event.topic == TraceTopic::Elected && event.number < end_)
            text += fmt::format("{} {}\n", event.at.nanos, event.server.value());
    }
    std::string text;

 private:
    const uint64_t end_;
};

std::vector<WonElection> elections_before_failure(Trials& trials, const Setup& setup,
                                                  uint64_t seed) {
    const RunRecord failure = trials.record_of(setup, seed);
    if (!trials.is_same_failure(failure) || main_finding(failure)->event == 0) return {};
    const uint64_t end = main_finding(failure)->event;
    std::istringstream lines(trials
                                 .text_from_worker([&] {
                                     ElectionLog log(end);
                                     trials.engine().run(setup, seed, {.trace = &log},
                                                         {.event = end - 1});
                                     return log.text;
                                 })
                                 .value_or(""));
    std::vector<WonElection> all;
    for (WonElection each; lines >> each.at.nanos >> each.leader;) all.push_back(each);
    return all;
}

// Each step counts its time from the last of these elections before it, or from the step before.
Setup waiting_for(const std::vector<WonElection>& elections, Setup setup) {
    std::vector<Step> steps;
    auto next = elections.begin();
    Duration now;
    Duration due;
    const auto wait_for = [&](const WonElection& election) {
        const Duration within = (election.at - now) * 2 + longest_election_timeout(setup) * 2;
        steps.push_back(
            {.when =
                 Expect{.metric = Metric::Leader, .min = election.leader, .max = election.leader},
             .within = Duration{rounded_up(within.nanos)},
             .assume = true});
        now = election.at;
    };
    for (Step step : setup.timeline) {
        due = std::max(step.at.value_or(due), due + step.after.value_or(Duration()));
        const auto later = std::find_if(next, elections.end(),
                                        [&](const WonElection& each) { return each.at > due; });
        if (std::exchange(next, later) != later) wait_for(later[-1]);
        if (next != elections.begin()) {
            step.at.reset();
            step.after = due == now ? std::nullopt : std::optional(due - now);
        }
        now = due;
        steps.push_back(std::move(step));
    }
    setup.timeline = std::move(steps);
    return setup;
}

// How many of `runs` would reach the situation with Wavetank's own Raft.
uint64_t situations_of_own_core(Trials& trials, Setup setup, uint64_t runs) {
    if (setup.system.empty()) return runs;
    setup.system = {};
    uint64_t situations = 0;
    trials.run_seeds(setup, {1, kSeedsOfControl}, [&](const RunOutcome& run) {
        situations += run.record.has_account && has_situation(run.record) ? 1U : 0U;
    });
    return situations * runs / kSeedsOfControl;
}

bool has_own_condition(const Step& step) {
    return (step.when && !step.assume) || step.independent ||
           (step.action && question_of(*step.action) != nullptr);
}

}  // namespace

bool has_situation(const RunRecord& record) {
    return record.unmet.empty() || record.unmet[0].key != kKeyOfMissedSituation;
}

std::optional<uint64_t> Sample::seeds_needed() const {
    if (plain.failed == 0 || (situations && situations_after_fix == 0)) return std::nullopt;
    // Half a failure stands for none.
    const auto needed = [](const Counts& of) {
        return 2 * kFailuresWanted * of.runs / std::max<uint64_t>(2 * of.failed, 1);
    };
    const uint64_t seeds = std::max({needed(plain), needed(varied), kSampleMin});
    return rounded_up(situations ? seeds * *situations / situations_after_fix : seeds);
}

SampleSetup Sample::setup() const {
    const uint64_t most = is_interrupted ? std::min(plain.runs, kSampleOfInterruptedMax)
                                         : std::min(plain.runs * kTimesTriedMax, kSampleMax);
    const uint64_t seeds = std::min(seeds_needed().value_or(plain.runs), most);
    const uint64_t enough = seeds * situations_after_fix / plain.runs / 4;
    return {static_cast<uint32_t>(seeds), static_cast<uint32_t>(std::max<uint64_t>(1, enough))};
}

std::string Sample::words() const {
    return fmt::format("Fails with {} of {} seeds, and with {} of {} under varied timing",
                       plain.failed_in_any_way, plain.runs, varied.failed_in_any_way, varied.runs);
}

Sample sample_of(Trials& trials, const Setup& setup, Duration time_left) {
    Sample sample;
    uint64_t situations = 0;
    const auto count = [&](Sample::Counts* counts, const RunOutcome& run) {
        ++counts->runs;
        counts->failed += trials.is_same_failure(run.record) ? 1U : 0U;
        counts->failed_in_any_way += run.record.verdict() == Verdict::Fail ? 1U : 0U;
        sample.fewest_answers = std::min(sample.fewest_answers, run.record.operations_ok);
    };
    const auto count_varied = [&](const RunOutcome& run) { count(&sample.varied, run); };
    for (uint64_t done = 0, last = kFirstSeeds; done < kSampleMax;
         done = std::exchange(last, last + std::min<uint64_t>(last, 400))) {
        trials.run_seeds(setup, {done + 1, last}, [&](const RunOutcome& run) {
            count(&sample.plain, run);
            sample.time = sample.time + run.wall;
            situations += has_situation(run.record) ? 1U : 0U;
            if (!trials.is_same_failure(run.record)) return;
            sample.first_failing_seed = std::min(sample.first_failing_seed, run.task.seed);
            sample.term = std::min(sample.term, run.record.highest_term);
            sample.answers = std::min(sample.answers, run.record.operations_ok);
        });
        // Other seeds, because a short run may not depend on what was changed.
        const uint64_t middle = kSampleMax + (done + last) / 2;
        trials.run_seeds(with_longer_latencies(setup), {kSampleMax + done + 1, middle},
                         count_varied);
        trials.run_seeds(with_longer_timeouts(setup), {middle + 1, kSampleMax + last},
                         count_varied);
        const bool is_measured =
            std::min(sample.plain.failed, sample.varied.failed) >= kFailuresToMeasure;
        if (is_measured || trials.time_is_over() || trials.time_left() <= time_left) break;
    }
    if (std::ranges::none_of(setup.timeline, &Step::assume)) return sample;
    sample.situations = situations;
    sample.situations_after_fix =
        std::min(situations, situations_of_own_core(trials, setup, sample.plain.runs));
    return sample;
}

std::vector<Setup> with_elections(Trials& trials, const Setup& setup, uint64_t seed) {
    const auto has_no_fixed_time = [](const Step& step) {
        return step.when || step.jitter > Duration() || has_own_condition(step);
    };
    if (setup.timeline.empty() || std::ranges::any_of(setup.timeline, has_no_fixed_time)) return {};
    std::vector<Setup> all;
    std::size_t steps = SIZE_MAX;
    for (auto elections = elections_before_failure(trials, setup, seed); !elections.empty();
         elections.pop_back()) {
        Setup waiting = waiting_for(elections, setup);
        if (std::exchange(steps, waiting.timeline.size()) != waiting.timeline.size() &&
            steps > setup.timeline.size())
            all.push_back(std::move(waiting));
    }
    return all;
}

std::vector<Setup> with_progress(const Setup& setup, const Sample& sample) {
    if (sample.plain.failed == 0 || std::ranges::any_of(setup.timeline, has_own_condition))
        return {};
    // Without the control of our own core, the last term may be the bug's.
    const uint64_t term =
        sample.term - std::min<uint64_t>(sample.term, setup.system.empty() ? 1 : 0);
    const Expect has_term{.metric = Metric::HighestTerm, .min = term};
    const Expect has_answer{.metric = Metric::OperationsOk, .min = 1};
    std::vector<Expect> conditions;
    if (term > 1)
        conditions.push_back(sample.answers == 0 ? has_term
                                                 : Expect{.join = Expect::Join::AllOf,
                                                          .parts = {has_term, has_answer}});
    if (sample.answers > 0) conditions.push_back(has_answer);
    std::vector<Setup> all;
    for (const Expect& condition : conditions) {
        all.emplace_back(setup).timeline.push_back(
            {.when = condition,
             .within = std::max(setup.duration, longest_election_timeout(setup)),
             .assume = true});
    }
    return all;
}

}  // namespace wavetank
