// Makes the runs, and compares the causes of their failures.
#include "tools/runner/shrink/trials.h"

#include <fmt/format.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// Our own core tries an attempt with the seeds from 1 to this one.
constexpr uint64_t kControlSeeds = 8;

}  // namespace

Trials::Trials(Runner& runner, const Setup& original, const RunRecord& failure, TrialLimits limits)
    : runner_(runner),
      limits_(std::move(limits)),
      failure_(failure),
      demands_no_more_(demands_no_more_than(original, failure)),
      events_max_(std::max<uint64_t>(100'000, failure.events * 4)) {}

RunRecord Trials::record_of(const Setup& setup, uint64_t seed, bool with_story) {
    RunRecord record;
    make_runs({setup}, {{0, seed}}, {.tells_story = with_story},
              [&](const RunOutcome& result) { record = result.record; });
    return record;
}

void Trials::want_only_tests(const Setup& original, const RunRecord& failure) {
    keeps_premise_ = keeps_premise_of(original, failure);
    // Otherwise our own core has broken a rule, and shows nothing about a correct program.
    const bool of_library = !original.system.empty();
    if (!of_library && kind_of(main_finding(failure)->oracle) != RuleKind::Expectation) return;
    passes_min_ = kControlSeeds;
    if (of_library && own_core_passes(original)) return;
    passes_min_ = 1;
    if (!own_core_passes(original)) passes_min_ = 0;
}

void Trials::run_seeds(const Setup& setup, const SeedSet& seeds,
                       const std::function<void(const RunOutcome&)>& done) {
    std::vector<RunTask> tasks;
    for (uint64_t i = 0; i < seeds.size(); ++i) tasks.push_back({0, seeds[i]});
    make_runs({setup}, tasks, {}, done);
}

bool Trials::own_core_passes(Setup setup) {
    setup.system = {};
    setup.events_max = Setup().events_max;
    std::vector<RunTask> tasks;
    for (uint64_t seed = 1; seed <= kControlSeeds; ++seed) tasks.push_back({0, seed});
    uint64_t passed = 0;
    uint64_t others = 0;
    make_runs(
        {setup}, tasks, {},
        [&](const RunOutcome& result) {
            ++(result.record.verdict() == Verdict::Pass ? passed : others);
        },
        [&](const RunTask&) {
            return passed < passes_min_ && others + passes_min_ <= kControlSeeds;
        });
    return passed >= passes_min_;
}

std::vector<std::optional<uint64_t>> Trials::try_all(const std::vector<Attempt>& attempts,
                                                     uint64_t last_event) {
    std::vector<std::size_t> first(attempts.size(), SIZE_MAX);  // its place among the seeds
    const auto place = [&](const RunTask& task) {
        const std::vector<uint64_t>& seeds = attempts[task.file].seeds;
        return static_cast<std::size_t>(std::find(seeds.begin(), seeds.end(), task.seed) -
                                        seeds.begin());
    };
    std::vector<Setup> setups(attempts.size());
    std::vector<RunTask> tasks;
    for (uint32_t i = 0; i < attempts.size(); ++i) {
        Result<Setup> setup = engine().parse(attempts[i].text, "shrink");
        if (!setup.ok() || !demands_no_more_(setup.value()) || !keeps_premise_(setup.value()))
            continue;
        setups[i] = std::move(setup.value());
        setups[i].events_max = std::min(setups[i].events_max, events_max_);
        for (const uint64_t seed : attempts[i].seeds) tasks.push_back({i, seed});
    }
    make_runs(
        setups, tasks, {.last_event = last_event},
        [&](const RunOutcome& result) {
            if (!failure_.matches(result.record)) return;
            first[result.task.file] = std::min(first[result.task.file], place(result.task));
        },
        [&](const RunTask& task) { return place(task) < first[task.file]; });
    std::vector<std::optional<uint64_t>> failed;
    for (std::size_t i = 0; i < attempts.size(); ++i) {
        failed.push_back(first[i] == SIZE_MAX ? std::nullopt
                                              : std::optional(attempts[i].seeds[first[i]]));
    }
    // Several attempts at once are only compared; whoever keeps one has tried it alone.
    if (passes_min_ > 0 && attempts.size() == 1 && failed[0] && !own_core_passes(setups[0])) {
        failed[0].reset();
    }
    return failed;
}

std::optional<std::string> Trials::text_from_worker(const std::function<std::string()>& work) {
    using Text = google::protobuf::BytesValue;
    const auto make = [&] {
        Text text;
        text.set_value(work());
        return text;
    };
    const Isolated<Text> made = runner_.isolated<Text>(make, time_left());
    const auto* text = std::get_if<Text>(&made);
    return text == nullptr ? std::nullopt : std::optional<std::string>(text->value());
}

void Trials::make_runs(const std::vector<Setup>& setups, const std::vector<RunTask>& tasks,
                       const OneRunOptions& options,
                       const std::function<void(const RunOutcome&)>& done,
                       const std::function<bool(const RunTask&)>& wanted) {
    if (tasks.empty() || time_is_over()) return;
    std::size_t next = 0;
    const std::optional<Error> error =
        runner_.run_all({.next = [&]() -> std::optional<RunTask> {
                             while (next < tasks.size() && !wanted(tasks[next])) ++next;
                             if (next == tasks.size()) return std::nullopt;
                             return tasks[next++];
                         },
                         .job =
                             [&](const RunTask& task) {
                                 return RunJob{setups[task.file], options};
                             },
                         .done =
                             [&](const RunOutcome& result) {
                                 ++runs_;
                                 done(result);
                                 limits_.show(figures());  // a short batch has no tick
                             },
                         .tick = [&] { limits_.show(figures()); },
                         .timeout = timeout(),
                         .time_for_all = time_left(),
                         .confirms_failures = false});
    cannot_run_ = error.has_value();
}

Duration Trials::time_left() const {
    return limits_.budget - nanoseconds(std::chrono::nanoseconds(Clock::now() - started_).count());
}

std::string Trials::figures() const {
    const auto spent = std::chrono::duration<double>(Clock::now() - started_).count();
    return fmt::format("{} runs in {:.1f} s", runs_, spent);
}

}  // namespace wavetank
