// Workers that succeed, abort, hang, are killed from outside, print text, or send invalid data.
// Each crash affects one run, and no process is left behind.
#include "tools/runner/workers/worker_pool.h"

#include <dirent.h>
#include <gmock/gmock.h>
#include <google/protobuf/wrappers.pb.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <map>
#include <new>
#include <stdexcept>
#include <utility>

#include "core/base/check.h"
#include "reports/reproduction.h"
#include "reports/stored/record_format.h"
#include "sim/kernel/event_queue.h"
#include "sim/record/oracles.h"
#include "sim/record/run_end.h"
#include "sim/storage/memory_storage.h"
#include "tools/runner/workers/isolated.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

RunRecord passed(const RunTask& task) {
    RunRecord record;
    record.scenario = "file " + std::to_string(task.file);
    record.seed = task.seed;
    record.digest = task.seed * 3;
    return record;
}

struct RunOfPool {
    RunTask task;
    RunRecord record;
    std::string output;
};

RunOfPool run_of(const TaskResult& result) {
    RunOfPool run{.task = result.task, .output = result.output};
    if (const auto* bytes = std::get_if<std::string>(&result.result)) {
        run.record = decode_record(*bytes).value();
        return run;
    }
    run.record.findings = {finding_of(std::get<ProcessEnd>(result.result))};
    return run;
}

// The finding of work that never returns.
Finding end_of(const PoolOptions& options, const std::function<void(RunProgress&)>& work) {
    const auto run = [&](const RunTask&, const LiveReport& report) {
        work(*report.progress);
        return std::string();
    };
    return finding_of(std::get<ProcessEnd>(run_in_one_worker(options, {.run = run}).result));
}
constexpr PoolOptions kImpatient{.timeout = milliseconds(100), .stuck_min = milliseconds(200)};

// Eleven other processes take the only processor, so the run needs far longer than its timeout.
TEST(WorkerPool, ABusyMachineMakesNoTimeout) {
    const auto run = [](const RunTask&, const LiveReport& report) {
        cpu_set_t one;
        CPU_ZERO(&one);
        CPU_SET(static_cast<unsigned>(::sched_getcpu()), &one);
        CHECK(::sched_setaffinity(0, sizeof one, &one) == 0);
        const auto compute = [&] {
            for (const std::clock_t began = std::clock();
                 std::clock() - began < CLOCKS_PER_SEC / 5;)
                ++report.progress->events;
        };
        for (int i = 0; i < 11; ++i) {
            if (::fork() != 0) continue;
            compute();
            ::_exit(0);
        }
        compute();
        while (::wait(nullptr) > 0) continue;
        return std::string(report.progress->stop ? "stopped" : "whole");
    };
    const TaskResult ended = run_in_one_worker({.timeout = milliseconds(1500)}, {.run = run});
    ASSERT_TRUE(std::holds_alternative<std::string>(ended.result));
    EXPECT_EQ(std::get<std::string>(ended.result), "whole");
}

struct PoolRun {
    int signal = 0;
    std::map<uint64_t, RunOfPool> results;  // by seed
};

// Runs seeds 1 to `count` of file 5.
PoolRun run_seeds(uint64_t count, PoolOptions options,
                  const std::function<RunRecord(const RunTask&)>& run) {
    PoolRun out;
    uint64_t next_seed = 1;
    const Result<int> result = run_in_workers(
        options, {.next = [&]() -> std::optional<RunTask> {
                      if (next_seed > count) return std::nullopt;
                      return RunTask{.file = 5, .seed = next_seed++};
                  },
                  .run =
                      [&](const RunTask& task, const LiveReport& report) {
                          report.progress->stage = RunStage::Events;
                          return encode_record(run(task));
                      },
                  .done =
                      [&](const TaskResult& task_result) {
                          const uint64_t seed = task_result.task.seed;
                          EXPECT_TRUE(out.results.emplace(seed, run_of(task_result)).second);
                      }});
    EXPECT_TRUE(result.ok());
    if (result.ok()) out.signal = result.value();
    // No child process is left, neither running nor as a zombie.
    EXPECT_EQ(::waitpid(-1, nullptr, WNOHANG), -1);
    EXPECT_EQ(errno, ECHILD);
    return out;
}

std::size_t open_descriptors() {
    DIR* directory = ::opendir("/proc/self/fd");
    std::size_t count = 0;
    while (::readdir(directory) != nullptr) ++count;
    ::closedir(directory);
    return count;
}

void expect_failure(const PoolRun& run, uint64_t seed, const std::string& oracle,
                    const std::string& part) {
    ASSERT_TRUE(run.results.contains(seed));
    const RunRecord& record = run.results.at(seed).record;
    EXPECT_EQ(record.verdict(), Verdict::Fail);
    ASSERT_EQ(record.findings.size(), 1u);
    EXPECT_EQ(record.findings[0].oracle, oracle);
    EXPECT_THAT(record.findings[0].message, HasSubstr(part));
}

void expect_others_passed(const PoolRun& run, uint64_t count, std::size_t deaths) {
    EXPECT_EQ(run.results.size(), count);
    std::size_t failed = 0;
    for (const auto& [seed, result] : run.results) {
        if (result.record.verdict() != Verdict::Pass)
            ++failed;
        else
            EXPECT_EQ(result.record.digest, seed * 3);
    }
    EXPECT_EQ(failed, deaths);
}

TEST(WorkerPool, ManyRunsSucceedAndNothingIsLeftOpen) {
    const std::size_t open_before = open_descriptors();
    const PoolRun run = run_seeds(500, {.workers = 3}, passed);
    expect_others_passed(run, 500, 0);
    EXPECT_EQ(run.results.at(7).record.scenario, "file 5");
    EXPECT_EQ(run.results.at(7).task, (RunTask{.file = 5, .seed = 7}));
    EXPECT_EQ(open_descriptors(), open_before);
}

RunRecord with_process(const RunTask& task) {
    RunRecord record = passed(task);
    record.events = static_cast<uint64_t>(::getpid());
    return record;
}

TEST(WorkerPool, AShortJobNeedsOneWorker) {
    const PoolRun run =
        run_seeds(20, {.workers = 3, .first_works_alone = seconds(3600)}, with_process);
    ASSERT_EQ(run.results.size(), 20U);
    for (const auto& [seed, result] : run.results)
        EXPECT_EQ(result.record.events, run.results.at(1).record.events) << seed;
}

TEST(WorkerPool, OtherWorkersStartWhileTheFirstRunLasts) {
    int ends[2];
    ASSERT_EQ(::pipe(ends), 0);
    const PoolOptions options{
        .workers = 2, .tick = seconds(3600), .first_works_alone = milliseconds(20)};
    const PoolRun run = run_seeds(2, options, [&](const RunTask& task) {
        char byte = 0;
        CHECK((task.seed == 1 ? ::read(ends[0], &byte, 1) : ::write(ends[1], &byte, 1)) == 1);
        return passed(task);
    });
    for (const int end : ends) ::close(end);
    expect_others_passed(run, 2, 0);
}

TEST(WorkerPool, NoRunsAtAll) {
    EXPECT_TRUE(run_seeds(0, {.workers = 2}, passed).results.empty());
}

// For each seed, the number of runs that its process has made before the one that counts.
std::string earlier_runs(const std::function<void(uint64_t, int, RunProgress&)>& act) {
    static int earlier = 0;
    uint64_t next = 0;
    std::string counts;
    const PoolHooks hooks{
        .next =
            [&] {
                return ++next <= 6 ? std::optional(RunTask{0, next}) : std::nullopt;
            },
        .run =
            [&](const RunTask& task, const LiveReport& report) {
                act(task.seed, earlier, *report.progress);
                return std::to_string(earlier++);
            },
        .done =
            [&](const TaskResult& ended) {
                counts += std::get<std::string>(ended.result) + (ended.failed_before ? "!" : "");
            }};
    EXPECT_TRUE(run_in_workers({.runs_leave_state = true}, hooks).ok());
    return counts;
}

TEST(WorkerPool, AWorkerIsKeptUntilARunLeavesState) {
    EXPECT_EQ(
        earlier_runs([](uint64_t seed, int, RunProgress& run) { run.left_state = seed == 3; }),
        "012012");
}

TEST(WorkerPool, OnlyAFailureOfANewWorkerCounts) {
    EXPECT_EQ(earlier_runs(
                  [](uint64_t seed, int, RunProgress& run) { run.needs_new_worker = seed == 3; }),
              "010!012");
    EXPECT_EQ(earlier_runs([](uint64_t, int earlier, RunProgress&) { CHECK(earlier < 2); }),
              "010!10!1");
}

TEST(WorkerPool, AnAbortFailsOneSeedAndReportsItsOutput) {
    const PoolRun run = run_seeds(20, {.workers = 2}, [](const RunTask& task) {
        CHECK(task.seed != 4);
        return passed(task);
    });
    expect_others_passed(run, 20, 1);
    expect_failure(run, 4, "crash", "signal 6");
    expect_failure(run, 4, "crash", "CHECK failed: task.seed != 4 at ");
}

TEST(WorkerPool, ABrokenInvariantOfTheSimulatorIsUnknown) {
    const Finding finding = end_of({}, [](RunProgress&) {
        EventQueue queue;
        queue.push(Instant{2}, {EventKind::Control});
        queue.pop();
        queue.push(Instant{1}, {EventKind::Control});
    });
    EXPECT_EQ(finding.verdict(), Verdict::Unknown);
    EXPECT_THAT(finding.message, HasSubstr("a defect of Wavetank"));
    EXPECT_THAT(finding.message, HasSubstr("at >= now_ at sim/kernel/event_queue.h:"));
}

TEST(WorkerPool, ACheckOfTheCoreFailsOnlyIfTheCoreIsTested) {
    const std::function<void()> defects[] = {
        [] { (void)Result<int>(Error{"none"}).value(); },
        [] {
            Write without_id;
            MemoryStorage(Recovered(), Payload()).submit(without_id);
        }};
    for (const std::function<void()>& defect : defects) {
        EXPECT_EQ(end_of({}, [&](RunProgress&) { defect(); }).oracle, kCrashRule);
        const Finding with_library = end_of({}, [&](RunProgress& run) {
            run.tests_core = false;
            defect();
        });
        EXPECT_EQ(with_library.verdict(), Verdict::Unknown);
    }
}

TEST(WorkerPool, TheWordsOfALibraryDoNotBlameTheSimulator) {
    const Finding finding = end_of({}, [](RunProgress& run) {
        run.tests_core = false;
        std::fputs("CHECK failed: a < b at sim/world/world.cc:12\n", stderr);
        std::abort();
    });
    EXPECT_EQ(finding.oracle, kCrashRule);
}

TEST(WorkerPool, AWorkerWithoutServerCodeCrashesByItsOwnDefect) {
    const std::function<void()> defects[] = {[] { throw std::out_of_range("no such entry"); },
                                             [] { std::raise(SIGILL); }, [] { std::_Exit(1); }};
    for (const std::function<void()>& defect : defects) {
        const Finding finding = end_of({}, [&](RunProgress& run) {
            run.has_no_server_code = true;
            defect();
        });
        EXPECT_EQ(finding.verdict(), Verdict::Unknown);
        EXPECT_THAT(finding.message, HasSubstr("a defect of Wavetank"));
    }
}

TEST(WorkerPool, WhatWasToldBeforeACrashIsKept) {
    const TaskResult ended =
        run_in_one_worker({}, {.run = [](const RunTask&, const LiveReport& report) -> std::string {
                              report.progress->stage = RunStage::Events;
                              report.progress->events = 17;
                              report.note("two votes");
                              std::abort();
                          }});
    EXPECT_THAT(ended.notes, testing::ElementsAre("two votes"));
    const Finding finding = finding_of(std::get<ProcessEnd>(ended.result));
    EXPECT_EQ(finding.oracle, "crash");
    EXPECT_EQ(finding.event, 17U);
}

TEST(WorkerPool, APanicIsFoundBetweenALongLogAndManyStacks) {
    const Finding finding = end_of({}, [](RunProgress&) {
        std::fputs("ERROR: a peer is gone\n", stderr);
        for (int i = 0; i < 9000; ++i) std::fputs("a line of the log\n", stderr);
        std::fputs("panic: the real reason\n", stderr);
        for (int i = 0; i < 9000; ++i) std::fputs("a line of a stack\n", stderr);
        std::abort();
    });
    EXPECT_THAT(finding.message, testing::StartsWith("panic: the real reason\n"));
}

TEST(WorkerPool, ThePlaceOfACrashIsDemangled) {
    const Finding finding = finding_of({.kind = ProcessEnd::Kind::Crashed,
                                        .status = SIGSEGV,
                                        .place = "_ZN4Raft6appendEi (offset 0x4f)"});
    EXPECT_THAT(finding.message, testing::EndsWith(" in Raft::append (offset 0x4f)"));
}

TEST(WorkerPool, APanicOfRustIsNamedByItsMessage) {
    const auto panic = [](const std::string& message) {
        return finding_of({.kind = ProcessEnd::Kind::Crashed,
                           .status = SIGABRT,
                           .output = "thread '<unnamed>' panicked at raft.rs:9:5:\n" + message +
                                     "\nnote: run with `RUST_BACKTRACE=1`\n"});
    };
    EXPECT_THAT(panic("first bug").message, testing::StartsWith("first bug\n"));
    EXPECT_NE(panic("first bug").site, panic("second bug").site);
}

TEST(WorkerPool, TheSiteOfACrashIsItsAssertionOrItsSignal) {
    const auto site = [](const char* printed, int signal) {
        return end_of({},
                      [&](RunProgress&) {
                          std::fputs(printed, stderr);
                          std::signal(signal, SIG_DFL);
                          std::raise(signal);
                      })
            .site;
    };
    const std::string check = site("CHECK failed: a < b at core/log.cc:12\n", SIGABRT);
    EXPECT_EQ(check, site("hello\nCHECK failed: a < b at core/log.cc:140\n", SIGABRT));
    EXPECT_NE(check, site("CHECK failed: a < b at core/vote.cc:12\n", SIGABRT));
    EXPECT_EQ(site("panic: bad 0xc00ab\nmain.go\n", SIGABRT),
              site("panic: bad 0xc1f\nlog.go\n", SIGABRT));
    EXPECT_EQ(site("elected\n", SIGSEGV), site("stepped down\n", SIGSEGV));
    EXPECT_NE(site("", SIGSEGV), site("", SIGFPE));
}

TEST(WorkerPool, CrashesWithoutWordsDifferByTheirPlaces) {
    const auto here = [](RunProgress& progress) {
        progress.events += std::raise(SIGILL) == 0 ? 1U : 2U;
    };
    const auto there = [](RunProgress& progress) {
        progress.events += std::raise(SIGILL) == 0 ? 3U : 5U;
    };
    EXPECT_EQ(end_of({}, here).site, end_of({}, here).site);
    EXPECT_NE(end_of({}, here).site, end_of({}, there).site);
}

TEST(WorkerPool, ExceptionIsACrashOfThatSeed) {
    const PoolRun run = run_seeds(6, {.workers = 2}, [](const RunTask& task) {
        if (task.seed == 2) throw std::runtime_error("from the system under test");
        return passed(task);
    });
    expect_others_passed(run, 6, 1);
    expect_failure(run, 2, "crash", "from the system under test");
}

TEST(WorkerPool, ExitIsACrashButAKillIsNot) {
    const PoolRun run = run_seeds(20, {.workers = 2}, [](const RunTask& task) {
        if (task.seed == 3) std::_Exit(7);
        if (task.seed == 8) ::kill(::getpid(), SIGKILL);
        return passed(task);
    });
    expect_others_passed(run, 20, 2);
    expect_failure(run, 3, "crash", "exited with status 7");
    EXPECT_EQ(run.results.at(8).record.verdict(), Verdict::Unknown);
    EXPECT_THAT(run.results.at(8).record.findings[0].message, HasSubstr("signal 9"));
}

TEST(WorkerPool, HangIsKilledAndReported) {
    const PoolRun run =
        run_seeds(10, {.workers = 2, .timeout = milliseconds(150), .stuck_min = seconds(1)},
                  [](const RunTask& task) {
                      if (task.seed == 5) {
                          std::fprintf(stderr, "stuck in seed 5\n");
                          while (true) ::pause();
                      }
                      return passed(task);
                  });
    expect_others_passed(run, 10, 1);
    expect_failure(run, 5, "hang", "no result after 150ms");
    expect_failure(run, 5, "hang", "stuck in seed 5");
}

TEST(WorkerPool, AnEventThatComputesWithoutEndIsAHang) {
    PoolOptions options = kImpatient;
    options.waits_for_slow_runs = true;  // however busy the machine is
    const Finding finding = end_of(options, [](RunProgress& progress) {
        progress.events = 4;
        progress.stage = RunStage::Events;
        while (progress.stage == RunStage::Events) {
        }
    });
    EXPECT_EQ(finding.oracle, kHangRule);
    EXPECT_EQ(finding.event, 4U);
}

// A stopped process stands for one that gets no CPU.
TEST(WorkerPool, TimeWithoutACpuMakesNoHang) {
    const Finding finding = end_of(kImpatient, [](RunProgress& progress) {
        progress.stage = RunStage::Events;
        std::raise(SIGSTOP);
    });
    EXPECT_EQ(finding.verdict(), Verdict::Unknown);
    EXPECT_EQ(end_of(finding), RunEnd::Timeout);
}

TEST(WorkerPool, SlowChecksAreNoHang) {
    const Finding finding = end_of({.timeout = seconds(1)}, [](RunProgress& progress) {
        progress.events_made = 90;
        progress.stage = RunStage::Checks;
        while (true) ::pause();
    });
    EXPECT_EQ(finding.verdict(), Verdict::Unknown);
    EXPECT_THAT(finding.message, HasSubstr("90 events"));
}

TEST(WorkerPool, LackOfMemoryIsNoCrash) {
    // As `new` does when it gets no memory. Sanitizers would end the process before that.
    const Finding finding = end_of({}, [](RunProgress&) { std::get_new_handler()(); });
    EXPECT_EQ(finding.verdict(), Verdict::Unknown);
    EXPECT_EQ(end_of(finding), RunEnd::Memory);
}

TEST(WorkerPool, EverySeedMayDie) {
    const PoolRun run =
        run_seeds(12, {.workers = 3}, [](const RunTask&) -> RunRecord { std::abort(); });
    expect_others_passed(run, 12, 12);
}

TEST(WorkerPool, WhatIsPrintedIsKept) {
    const PoolRun run = run_seeds(4, {.workers = 1}, [](const RunTask& task) {
        if (task.seed == 2) std::printf("hello from %d\n", 2);
        return passed(task);
    });
    EXPECT_EQ(run.results.at(1).output, "");
    EXPECT_EQ(run.results.at(2).output, "hello from 2\n");
    EXPECT_EQ(run.results.at(3).output, "");
}

TEST(WorkerPool, NonsenseInThePipesIsACrash) {
    const PoolRun run = run_seeds(4, {.workers = 1}, [](const RunTask& task) {
        // The system under test writes to all file descriptors that it can find.
        for (int descriptor = 3; task.seed == 2 && descriptor < 64; ++descriptor) {
            [[maybe_unused]] const ssize_t written = ::write(descriptor, "\xff\xff\xff\xff", 4);
        }
        return passed(task);
    });
    expect_others_passed(run, 4, 1);
    expect_failure(run, 2, "crash", "cannot be read");
}

TEST(WorkerPool, LargeOutputAndResultsDoNotBlock) {
    const PoolRun run = run_seeds(4, {.workers = 2}, [](const RunTask& task) {
        for (int i = 0; i < 20'000; ++i) std::fprintf(stderr, "line %d of much output\n", i);
        RunRecord record = passed(task);
        record.sometimes_reached.assign(20'000, "a mark with a name of some length");
        return record;
    });
    expect_others_passed(run, 4, 0);
    EXPECT_EQ(run.results.at(1).record.sometimes_reached.size(), 20'000u);
    EXPECT_THAT(run.results.at(1).output, HasSubstr("line 0 of"));
    EXPECT_THAT(run.results.at(1).output, HasSubstr("line 19999 of"));
    EXPECT_LT(run.results.at(1).output.size(), 20'000u);
}

TEST(WorkerPool, SignalStopsThePoolAndItsWorkers) {
    const pid_t parent = ::getpid();
    const PoolRun run = run_seeds(1000, {.workers = 2}, [parent](const RunTask& task) {
        if (task.seed == 10) ::kill(parent, SIGINT);
        while (task.seed >= 10) ::pause();
        return passed(task);
    });
    EXPECT_EQ(run.signal, SIGINT);
    EXPECT_GE(run.results.size(), 8u);
    EXPECT_LT(run.results.size(), 12u);
}

TEST(WorkerPool, IsolatedWorkReturnsAMessageOrHowItEnded) {
    using Number = google::protobuf::UInt64Value;
    const auto seven = run_isolated<Number>({}, [] {
        Number number;
        number.set_value(7);
        return number;
    });
    EXPECT_EQ(std::get<Number>(seven).value(), 7U);
    const auto crashed = run_isolated<Number>({}, []() -> Number { std::abort(); });
    EXPECT_EQ(std::get<ProcessEnd>(crashed).kind, ProcessEnd::Kind::Crashed);
    const auto interrupted = run_isolated<Number>({}, []() -> Number {
        ::kill(::getppid(), SIGTERM);
        while (true) ::pause();
    });
    EXPECT_EQ(std::get<ProcessEnd>(interrupted).signal, SIGTERM);
}

// The second run would never end, and there is no timeout for it.
TEST(WorkerPool, RunsThatHaveNotEndedInTimeHaveNoResult) {
    uint64_t next = 1;
    std::vector<uint64_t> ended;
    const PoolHooks hooks{
        .next = [&]() -> std::optional<RunTask> {
            return RunTask{0, next++};
        },
        .run =
            [](const RunTask& task, const LiveReport&) {
                while (task.seed == 2) ::pause();
                return std::string();
            },
        .done = [&](const TaskResult& result) { ended.push_back(result.task.seed); }};
    const Result<int> signal =
        run_in_workers({.workers = 1, .time_for_all = milliseconds(500)}, hooks);
    ASSERT_TRUE(signal.ok());
    EXPECT_EQ(signal.value(), 0);
    EXPECT_EQ(ended, std::vector<uint64_t>{1});
}

extern "C" [[gnu::noinline]] uint64_t wt_crashes() {
    return std::raise(SIGILL) == 0 ? 1 : 2;
}

TEST(WorkerPool, NeitherAKitNorALogLineHidesThePlaceOfACrash) {
    const auto here = [](RunProgress& progress) {
        std::fputs("ERROR: no leader\n", stderr);
        progress.events += wt_crashes();
    };
    const auto there = [](RunProgress& progress) {
        std::fputs("ERROR: no leader\n", stderr);
        progress.events -= wt_crashes();
    };
    EXPECT_NE(end_of({}, here).site, end_of({}, there).site);
}

}  // namespace
}  // namespace wavetank
