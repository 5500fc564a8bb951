// Makes the runs, and compares the causes of their failures.
#include "scenarios/reduce/trials.h"

#include <fmt/format.h>

#include <algorithm>

#include "reports/causes.h"

namespace wavetank {
namespace {

constexpr Duration kRunTimeout = seconds(120);  // as that of `run`
// Our own core must pass an attempt with the seeds from 1 to this one.
constexpr uint64_t kControlSeeds = 8;

// A scenario can fail its expectations in many ways, so their words count, too.
std::string cause_of(const RunRecord& record) {
    const Finding* finding = main_finding(record);
    if (finding == nullptr || finding->oracle != "timeline") return cause_key(record);
    std::string words = finding->message.substr(0, finding->message.find(';'));
    std::erase_if(words, [](char c) { return (c >= '0' && c <= '9') || c == '.'; });
    return words;
}

}  // namespace

RunRecord Trials::record_of(const Setup& setup, uint64_t seed, uint64_t last_event) {
    RunRecord record;
    waits_for_one_ = !search_started_;
    make_runs({setup}, {{0, seed}}, last_event, search_started_ ? timeout() : kRunTimeout,
              [&](const TaskResult& result) { record = result.record; });
    waits_for_one_ = false;
    clear_progress();
    return record;
}

void Trials::look_for(const RunRecord& failure, Wanted wanted) {
    search_started_ = Clock::now();
    cause_ = cause_of(failure);
    wanted_ = std::move(wanted);
    events_max_ = std::max<uint64_t>(100'000, failure.events * 4);
}

void Trials::compare_with_own_core(const Setup& setup) {
    has_control_ = !setup.system.empty() && own_core_passes(setup);
}

bool Trials::own_core_passes(Setup setup) {
    setup.system = {};
    setup.events_max = Setup().events_max;
    std::vector<RunTask> tasks;
    for (uint64_t seed = 1; seed <= kControlSeeds; ++seed) tasks.push_back({0, seed});
    uint64_t passed = 0;
    bool failed = false;
    make_runs(
        {setup}, tasks, UINT64_MAX, timeout(),
        [&](const TaskResult& result) {
            if (result.record.verdict == Verdict::Fail) {
                failed = true;
            } else {
                ++passed;
            }
        },
        [&](const RunTask&) { return !failed; });
    return passed == tasks.size();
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
        Result<Setup> setup = program_.engine->parse(attempts[i].text, "shrink");
        if (!setup.ok() || (wanted_ && !wanted_(setup.value()))) continue;
        setups[i] = std::move(setup.value());
        setups[i].events_max = std::min(setups[i].events_max, events_max_);
        for (const uint64_t seed : attempts[i].seeds) tasks.push_back({i, seed});
    }
    make_runs(
        setups, tasks, last_event, timeout(),
        [&](const TaskResult& result) {
            if (cause_of(result.record) != cause_) return;
            first[result.task.file] = std::min(first[result.task.file], place(result.task));
        },
        [&](const RunTask& task) { return place(task) < first[task.file]; });
    std::vector<std::optional<uint64_t>> failed;
    for (std::size_t i = 0; i < attempts.size(); ++i) {
        failed.push_back(first[i] == SIZE_MAX ? std::nullopt
                                              : std::optional(attempts[i].seeds[first[i]]));
    }
    // Several attempts at once are only compared; whoever keeps one has tried it alone.
    if (has_control_ && attempts.size() == 1 && failed[0] && !own_core_passes(setups[0])) {
        failed[0].reset();
    }
    return failed;
}

std::optional<RunRecord> Trials::apart(const std::function<RunRecord()>& work) {
    if (signal_ != 0) return std::nullopt;  // it must not be forgotten
    std::optional<RunRecord> record = in_own_process(work, time_left(), &signal_);
    interrupted_ = signal_ != 0;
    return record;
}

void Trials::make_runs(const std::vector<Setup>& setups, const std::vector<RunTask>& tasks,
                       uint64_t last_event, Duration timeout,
                       const std::function<void(const TaskResult&)>& done,
                       const std::function<bool(const RunTask&)>& wanted) {
    if (tasks.empty() || time_is_over()) return;
    std::size_t next = 0;
    const auto workers = std::min<std::size_t>(limits_.jobs, tasks.size());
    const Result<int> signal = run_in_workers(
        {.workers = static_cast<uint32_t>(workers),
         .timeout = timeout,
         .time_for_all = search_started_ ? std::optional(time_left()) : std::nullopt,
         .one_run_each = !program_.engine->system().empty()},
        {.next = [&]() -> std::optional<RunTask> {
             while (next < tasks.size() && !wanted(tasks[next])) ++next;
             if (next == tasks.size()) return std::nullopt;
             return tasks[next++];
         },
         .run =
             [&](const RunTask& task, const LiveReport& report) {
                 return program_.engine
                     ->run(setups[task.file], task.seed,
                           {.on_finding = report.found, .events = report.events},
                           {.event = last_event})
                     .record;
             },
         .done =
             [&](const TaskResult& result) {
                 ++runs_;
                 fewest_answers_ = std::min(fewest_answers_, result.record.operations_ok);
                 done(result);
             },
         .tick = [&] { show_progress(); }});
    interrupted_ = !signal.ok() || signal.value() != 0;
    if (signal.ok()) signal_ = signal.value();
}

Duration Trials::time_left() const {
    if (!search_started_) return limits_.budget;
    return limits_.budget -
           nanoseconds(std::chrono::nanoseconds(Clock::now() - *search_started_).count());
}

std::string Trials::figures() const {
    const auto spent = std::chrono::duration<double>(Clock::now() - started_).count();
    return fmt::format("{} runs in {:.1f} s", runs_, spent);
}

void Trials::clear_progress() const {
    if (program_.err_is_terminal) program_.err << "\r\x1b[K" << std::flush;
}

void Trials::show_progress() {
    if (waits_for_one_ && Clock::now() - started_ > std::chrono::seconds(2)) {
        waits_for_one_ = false;
        clear_progress();
        program_.err << fmt::format("the run has not ended yet; after {} it counts as a hang\n",
                                    to_string(kRunTimeout));
    }
    if (program_.err_is_terminal) program_.err << "\r" << figures() << std::flush;
}

}  // namespace wavetank
