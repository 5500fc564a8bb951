// The main loop: assign tasks, wait, collect results, replace dead workers, until no worker is
// busy.
#include "scenarios/run/worker_pool.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/text.h"
#include "core/process/signal_guard.h"
#include "reports/record_format.h"
#include "reports/reproduction.h"

namespace wavetank {
namespace {

using Clock = std::chrono::steady_clock;

Duration since(Clock::time_point start) {
    return nanoseconds(std::chrono::nanoseconds(Clock::now() - start).count());
}

enum class PipeState : uint8_t { Open, Ended };

// Reads the available data without waiting.
PipeState read_available(int descriptor, std::string& out) {
    char buffer[65536];
    while (true) {
        const ssize_t got = ::read(descriptor, buffer, sizeof(buffer));
        if (got > 0) {
            out.append(buffer, static_cast<std::size_t>(got));
        } else if (got == 0) {
            return PipeState::Ended;
        } else if (errno != EINTR) {
            return errno == EAGAIN ? PipeState::Open : PipeState::Ended;
        }
    }
}

struct Worker {
    WorkerProcess process;
    std::optional<RunTask> task;  // nothing: idle
    Clock::time_point started;    // when the task was started
    std::string received;         // an incomplete result
    std::vector<Finding> found;   // findings so far
    CapturedOutput output;
};

// The most useful line of the captured output: that of an assertion, a sanitizer or an exception;
// otherwise the last line.
std::string_view most_useful_line(std::string_view output) {
    std::string_view last;
    for (const std::string_view line : lines_of(output)) {
        for (const char* mark : {"CHECK failed", "ERROR: ", "runtime error: ", "what(): "}) {
            if (line.find(mark) != std::string_view::npos) return line;
        }
        if (!line.empty()) last = line;
    }
    return last;
}

// Findings made before the crash come first, because they are closer to the cause.
RunRecord record_of_failure(const Worker& worker, const char* oracle, const std::string& message,
                            uint64_t last_event) {
    const std::string output = worker.output.text();
    RunRecord record;
    record.seed = worker.task->seed;
    record.verdict = Verdict::Fail;
    record.findings = worker.found;
    Finding finding{
        .oracle = oracle, .verdict = Verdict::Fail, .message = message, .event = last_event};
    if (!output.empty()) {
        const std::string_view line = most_useful_line(output);
        finding.message = fmt::format("{}\n{}", line, message);
        const bool is_all = output.size() <= line.size() + 1;
        if (!is_all) finding.message += "; its output:\n" + output;
    }
    record.findings.push_back(std::move(finding));
    return record;
}

// Why a worker is ended.
enum class EndReason : uint8_t { Exited, InvalidResult, TimedOut };

class Pool {
 public:
    Pool(const PoolOptions& options, const PoolHooks& hooks) : options_(options), hooks_(hooks) {
        CHECK(options.workers >= 1);
    }
    ~Pool() {
        for (Worker& worker : workers_) end_worker(worker.process);
    }
    Pool(const Pool&) = delete;
    Pool& operator=(const Pool&) = delete;

    Result<int> run() {
        while (signals_.caught() == 0) {
            if (options_.time_for_all && since(started_) >= *options_.time_for_all) return 0;
            if (std::optional<Error> error = assign_tasks()) return *error;
            const bool busy = std::any_of(workers_.begin(), workers_.end(),
                                          [](const Worker& worker) { return worker.task; });
            if (!busy) return 0;
            wait();
            collect();
            maybe_tick();
        }
        return signals_.caught();
    }

 private:
    std::optional<Error> assign_tasks();
    std::optional<Error> add_worker();
    void assign(Worker& worker, const RunTask& task);
    void wait() const;
    void collect();
    bool take_result(Worker& worker);
    void read_output(Worker& worker);
    void reap(Worker& worker, EndReason reason);
    void finish(Worker& worker, RunRecord record);
    void maybe_tick();
    Duration until_next_deadline() const;

    const PoolOptions& options_;
    const PoolHooks& hooks_;
    SignalGuard signals_;
    std::vector<Worker> workers_;
    std::optional<RunTask> waiting_;  // a task for which no worker could be started yet
    bool exhausted_ = false;
    const Clock::time_point started_ = Clock::now();
    Clock::time_point ticked_ = started_;
};

// Gives a task to every idle worker, and starts missing workers, while there are tasks. An error if
// there is no worker left.
std::optional<Error> Pool::assign_tasks() {
    while (true) {
        const auto idle = std::find_if(workers_.begin(), workers_.end(),
                                       [](const Worker& worker) { return !worker.task; });
        if (idle == workers_.end() && workers_.size() >= options_.workers) return std::nullopt;
        if (!waiting_ && !exhausted_) waiting_ = hooks_.next();
        if (!waiting_) {
            exhausted_ = true;
            return std::nullopt;
        }
        if (idle == workers_.end()) {
            if (std::optional<Error> error = add_worker()) {
                // With fewer processes than requested, the runs only take longer.
                return workers_.empty() ? error : std::nullopt;
            }
            continue;
        }
        assign(*idle, *std::exchange(waiting_, std::nullopt));
    }
}

std::optional<Error> Pool::add_worker() {
    std::vector<int> foreign;
    for (const Worker& other : workers_) {
        foreign.insert(foreign.end(), {other.process.task_pipe, other.process.result_pipe,
                                       other.process.output_pipe});
    }
    Result<WorkerProcess> process = start_worker(hooks_.run, foreign);
    if (!process.ok()) return process.error();
    workers_.emplace_back().process = process.value();
    return std::nullopt;
}

void Pool::assign(Worker& worker, const RunTask& task) {
    worker.task = task;
    worker.started = Clock::now();
    worker.output.clear();
    worker.found.clear();
    *worker.process.events = 0;
    // If the worker died while idle, collect() notices it, because its pipes have ended.
    if (!send_task(worker.process, task)) ::kill(worker.process.process, SIGKILL);
}

Duration Pool::until_next_deadline() const {
    Duration shortest = options_.tick;
    if (options_.time_for_all) {
        shortest = std::min(shortest, *options_.time_for_all - since(started_));
    }
    for (const Worker& worker : workers_) {
        if (worker.task) shortest = std::min(shortest, options_.timeout - since(worker.started));
    }
    return std::max(shortest, nanoseconds(0));
}

void Pool::wait() const {
    std::vector<pollfd> polled;
    for (const Worker& worker : workers_) {
        polled.push_back({.fd = worker.process.result_pipe, .events = POLLIN, .revents = 0});
        polled.push_back({.fd = worker.process.output_pipe, .events = POLLIN, .revents = 0});
    }
    // Rounded up, so that poll does not return repeatedly just before the deadline.
    const int64_t millis = (until_next_deadline().nanos + 999'999) / 1'000'000;
    // A result, a deadline or a signal ends this wait; the loop checks all of them.
    ::poll(polled.data(), polled.size(), static_cast<int>(millis));
}

// Handles results, crashes and deadlines of all workers.
void Pool::collect() {
    for (std::size_t i = 0; i < workers_.size();) {
        Worker& worker = workers_[i];
        read_output(worker);
        const PipeState results = read_available(worker.process.result_pipe, worker.received);
        std::optional<EndReason> reason;
        if (results == PipeState::Ended) reason = EndReason::Exited;
        const bool was_busy = worker.task.has_value();
        if (!take_result(worker)) reason = EndReason::InvalidResult;
        const bool used = options_.one_run_each && was_busy && !worker.task;
        if (used) reason = EndReason::Exited;
        if (worker.task && since(worker.started) >= options_.timeout) reason = EndReason::TimedOut;
        if (!reason) {
            ++i;
            continue;
        }
        reap(worker, *reason);
        workers_.erase(workers_.begin() + static_cast<std::ptrdiff_t>(i));
    }
}

// Reads the worker's output. A pipe that has ended is closed, because poll(2) would report it for
// ever.
void Pool::read_output(Worker& worker) {
    std::string output;
    if (read_available(worker.process.output_pipe, output) == PipeState::Ended) {
        ::close(std::exchange(worker.process.output_pipe, -1));
    }
    worker.output.append(output);
}

// Takes one complete result from the received bytes, if there is one. Returns false if the data is
// invalid, for example because the system under test has written to the pipe: then the worker must
// be ended.
bool Pool::take_result(Worker& worker) {
    if (worker.received.size() < kResultHeaderBytes) return true;
    const uint32_t length = Decoder(worker.received).u32();
    const bool is_finding = (length & kFindingBit) != 0;
    const uint32_t size = length & ~kFindingBit;
    if (size > kResultBytesMax || !worker.task) return false;
    if (worker.received.size() < kResultHeaderBytes + size) return true;
    const std::string_view bytes =
        std::string_view(worker.received).substr(kResultHeaderBytes, size);
    Result<RunRecord> record = decode_record(bytes);
    if (!record.ok()) return false;
    worker.received.erase(0, kResultHeaderBytes + size);
    if (is_finding) {
        const auto& found = record.value().findings;
        worker.found.insert(worker.found.end(), found.begin(), found.end());
        return take_result(worker);
    }
    read_output(worker);  // the worker may have printed something before it sent the result
    finish(worker, std::move(record.value()));
    return true;
}

// Ends a worker that is dead, too slow or sends invalid data. Its current run, if any, has failed.
void Pool::reap(Worker& worker, EndReason reason) {
    // The captured output is complete when the other end of the pipe is closed. Only a process
    // started by the system under test could keep it open without writing; do not wait for that.
    pollfd last{.fd = worker.process.output_pipe, .events = POLLIN, .revents = 0};
    const auto end_by = [&](int signal, int silence_max) {
        ::kill(worker.process.process, signal);
        while (worker.process.output_pipe >= 0 && ::poll(&last, 1, silence_max) > 0) {
            read_output(worker);
        }
    };
    // A library in Go then shows what its goroutines wait for.
    if (reason == EndReason::TimedOut) end_by(SIGQUIT, 1000);
    end_by(SIGKILL, 100);
    const uint64_t last_event = *worker.process.events;
    const int status = end_worker(worker.process);
    if (!worker.task) return;
    std::string message;
    switch (reason) {
        case EndReason::Exited:
            message = fmt::format("the worker process ended before its result: {}",
                                  describe_wait_status(status));
            break;
        case EndReason::InvalidResult:
            message = "the worker process sent a result that cannot be read, and was killed";
            break;
        case EndReason::TimedOut:
            message = fmt::format("no result after {} of real time; the worker process was killed",
                                  to_string(options_.timeout));
            break;
    }
    const char* oracle = reason == EndReason::TimedOut ? kHangOracle : kCrashOracle;
    finish(worker, record_of_failure(worker, oracle, message, last_event));
}

void Pool::finish(Worker& worker, RunRecord record) {
    TaskResult result{.task = *worker.task,
                      .record = std::move(record),
                      .wall = since(worker.started),
                      .output = worker.output.text()};
    worker.task.reset();
    hooks_.done(std::move(result));
}

void Pool::maybe_tick() {
    if (since(ticked_) < options_.tick) return;
    ticked_ = Clock::now();
    hooks_.tick();
}

}  // namespace

Result<int> run_in_workers(const PoolOptions& options, const PoolHooks& hooks) {
    return Pool(options, hooks).run();
}

std::optional<RunRecord> in_own_process(const std::function<RunRecord()>& work,
                                        std::optional<Duration> time, int* signal) {
    constexpr const char* kFinished = "finished";
    std::optional<RunTask> task = RunTask{};
    std::optional<RunRecord> result;
    const auto run = [&](const RunTask&, const LiveReport&) {
        RunRecord record = work();
        record.findings.push_back({.oracle = kFinished, .verdict = Verdict::Pass});
        return record;
    };
    const auto done = [&](TaskResult ended) {
        std::vector<Finding>& findings = ended.record.findings;
        if (findings.empty() || findings.back().oracle != kFinished) return;
        findings.pop_back();
        result = std::move(ended.record);
    };
    const auto next = [&] { return std::exchange(task, std::nullopt); };
    const Result<int> ended =
        run_in_workers({.time_for_all = time}, {.next = next, .run = run, .done = done});
    if (!ended.ok()) return std::nullopt;
    if (signal != nullptr) {
        *signal = ended.value();
    } else if (ended.value() != 0) {
        std::raise(ended.value());
    }
    return result;
}

}  // namespace wavetank
