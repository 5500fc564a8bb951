// The main loop: assign tasks, wait, collect results, replace dead workers, until no worker is
// busy.
#include "tools/runner/workers/worker_pool.h"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <ctime>
#include <memory>
#include <utility>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/process/signal_guard.h"
#include "sim/hosting/last_event_mark.h"
#include "tools/runner/workers/event_watch.h"

namespace wavetank {
namespace {

using Clock = std::chrono::steady_clock;

// Between two looks at the progress of a worker.
constexpr Duration kLookGap = milliseconds(50);
// After its timeout, a worker has at most this many times the time of a hang to stop or to finish
// its reports.
constexpr int64_t kOvertimeFactor = 10;
constexpr Duration kLastOutputTime = seconds(10);
// If runs leave state: small leaks add up for this many runs at most.
constexpr uint64_t kRunsOfWorkerMax = 256;

Duration since(Clock::time_point start) {
    return nanoseconds(std::chrono::nanoseconds(Clock::now() - start).count());
}

enum class PipeState : uint8_t { Open, Ended };

// Reads the available data without waiting.
PipeState read_available(int descriptor, std::string& out) {
    char buffer[65536];
    // A worker that writes without end must not keep the parent here.
    constexpr int kReadsMax = 256;
    for (int reads = 0; reads < kReadsMax; ++reads) {
        const ssize_t got = ::read(descriptor, buffer, sizeof(buffer));
        if (got > 0) {
            out.append(buffer, static_cast<std::size_t>(got));
            if (static_cast<std::size_t>(got) < sizeof(buffer)) return PipeState::Open;
        } else if (got == 0) {
            return PipeState::Ended;
        } else if (errno != EINTR) {
            return errno == EAGAIN ? PipeState::Open : PipeState::Ended;
        }
    }
    return PipeState::Open;
}

// A task that has failed in a worker which had made other runs.
struct Repetition {
    RunTask task;
    bool had_no_fork = false;  // see StopsOfRun
};

struct Worker {
    WorkerProcess process;
    std::optional<RunTask> task;  // nothing: idle
    Clock::time_point started;    // when the task was started
    std::string received;         // an incomplete result
    std::vector<std::string> notes;
    CapturedOutput output;
    std::optional<CapturedOutput> last_output;  // since kLastEventMark
    Clock::time_point looked;                   // the last look at its progress
    uint64_t events = 0;                        // what was seen then
    std::optional<Duration> waited;             // for a processor, until then
    EventWatch watch;
    uint64_t runs = 0;  // that it has finished
    bool used_up = false;
    std::optional<Repetition> repeats;
    bool has_died_without_fork = false;
    bool has_result = false;  // by the last poll; or its pipe has ended
    bool has_output = false;
};

using EndKind = ProcessEnd::Kind;

// Nothing in a run sends these signals: they are limits of the machine, or a person's decision.
bool was_killed_from_outside(int status) {
    if (!WIFSIGNALED(status)) return false;
    const int signal = WTERMSIG(status);
    return signal == SIGKILL || signal == SIGXCPU || signal == SIGHUP;
}

// The time in which other programs have the processors is taken off the run. The worker of an
// executable shares its processor with the servers, so it waits for them.
void take_off_waits(Worker& worker) {
    if (worker.process.progress->has_no_server_code) return;
    const Duration waited = time_without_processor(worker.process.process);
    const Duration more = waited - std::exchange(worker.waited, waited).value_or(waited);
    worker.started = std::min(worker.started + std::chrono::nanoseconds(more.nanos), worker.looked);
}

void look_at(Worker& worker) {
    const Duration gap = since(worker.looked);
    if (gap < kLookGap) return;
    worker.looked = Clock::now();
    take_off_waits(worker);
    const RunProgress& progress = *worker.process.progress;
    const uint64_t before = std::exchange(worker.events, progress.events);
    if (progress.stage == RunStage::Events && worker.events == before) {
        worker.watch.stayed(activity_of(worker.process.process), gap);
    } else {
        worker.watch.advanced();
    }
}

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
            without_waits([this] { maybe_tick(); });
        }
        return signals_.caught();
    }

 private:
    std::optional<Error> assign_tasks();
    std::optional<Error> add_worker();
    void assign(Worker& worker, const RunTask& task);
    void wait();
    void collect();
    bool take_result(Worker& worker);
    void read_output(Worker& worker);
    Duration timeout_of(const Worker& worker) const;
    std::optional<EndKind> check_time(Worker& worker) const;
    void reap(Worker& worker, EndKind kind);
    void finish(Worker& worker, Isolated<std::string> result);
    void maybe_tick();
    void without_waits(const std::function<void()>& work);
    Duration until_next_deadline() const;

    const PoolOptions& options_;
    const PoolHooks& hooks_;
    SignalGuard signals_;
    std::vector<Worker> workers_;
    std::optional<RunTask> waiting_;  // a task for which no worker could be started yet
    std::vector<Repetition> again_;   // each waits for a new worker
    bool may_skip_forks_ = options_.runs_leave_state;  // until a run has died of that
    bool exhausted_ = false;
    bool is_alone_ = false;  // see PoolOptions::first_works_alone
    const Clock::time_point started_ = Clock::now();
    Clock::time_point ticked_ = started_;
};

// Gives a task to every idle worker, and starts missing workers, while there are tasks. An error if
// there is no worker left.
std::optional<Error> Pool::assign_tasks() {
    is_alone_ = since(started_) < options_.first_works_alone;
    for (; !again_.empty(); again_.pop_back()) {
        if (std::optional<Error> error = add_worker()) return error;
        assign(workers_.back(), again_.back().task);
        workers_.back().repeats = again_.back();
    }
    while (true) {
        const auto idle = std::find_if(workers_.begin(), workers_.end(),
                                       [](const Worker& worker) { return !worker.task; });
        if (idle == workers_.end() && workers_.size() >= (is_alone_ ? 1 : options_.workers))
            return std::nullopt;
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
    worker.last_output.reset();
    worker.notes.clear();
    worker.looked = worker.started;
    worker.waited.reset();
    worker.watch.advanced();
    std::construct_at(worker.process.progress)->stops.may_skip_fork =
        may_skip_forks_ && worker.runs > 0;
    // If the worker died while idle, collect() notices it, because its pipes have ended.
    if (!send_task(worker.process, task)) ::kill(worker.process.process, SIGKILL);
}

Duration Pool::until_next_deadline() const {
    Duration shortest = options_.tick;
    if (is_alone_) shortest = std::min(shortest, options_.first_works_alone - since(started_));
    if (options_.time_for_all) {
        shortest = std::min(shortest, *options_.time_for_all - since(started_));
    }
    for (const Worker& worker : workers_) {
        if (!worker.task) continue;
        shortest = std::min(shortest, std::max(options_.timeout - since(worker.started), kLookGap));
    }
    return std::max(shortest, nanoseconds(0));
}

void Pool::wait() {
    std::vector<pollfd> polled;
    for (const Worker& worker : workers_) {
        polled.push_back({.fd = worker.process.result_pipe, .events = POLLIN, .revents = 0});
        polled.push_back({.fd = worker.process.output_pipe, .events = POLLIN, .revents = 0});
    }
    // Rounded up, so that poll does not return repeatedly just before the deadline.
    const int64_t millis = (until_next_deadline().nanos + 999'999) / 1'000'000;
    // A result, a deadline or a signal ends this wait; the loop checks all of them.
    ::poll(polled.data(), polled.size(), static_cast<int>(millis));
    for (std::size_t i = 0; i < workers_.size(); ++i) {
        workers_[i].has_result = polled[2 * i].revents != 0;
        workers_[i].has_output = polled[2 * i + 1].revents != 0;
    }
}

// Handles results, crashes and deadlines of all workers.
void Pool::collect() {
    for (std::size_t i = 0; i < workers_.size();) {
        Worker& worker = workers_[i];
        std::optional<EndKind> reason;
        const auto read = [&] {
            if (worker.has_output) read_output(worker);
            if (worker.has_result &&
                read_available(worker.process.result_pipe, worker.received) == PipeState::Ended) {
                reason = EndKind::Crashed;
            }
            if (!take_result(worker)) reason = EndKind::InvalidResult;
        };
        if (worker.has_output || worker.has_result) without_waits(read);
        if (worker.used_up) reason = EndKind::Abandoned;
        if (worker.task && !reason) reason = check_time(worker);
        if (!reason) {
            ++i;
            continue;
        }
        without_waits([&] { reap(worker, *reason); });
        workers_.erase(workers_.begin() + static_cast<std::ptrdiff_t>(i));
    }
}

// A hook may wait for the reader of an output. Workers then wait, too, once their pipes are full.
// So the time in which `work` does not compute is taken off their runs.
void Pool::without_waits(const std::function<void()>& work) {
    using Ticks = std::chrono::duration<std::clock_t, std::ratio<1, CLOCKS_PER_SEC>>;
    const Clock::time_point began = Clock::now();
    const std::clock_t computed = std::clock();
    work();
    const Ticks computing(std::clock() - computed);
    const Clock::duration waited = Clock::now() - began - computing;
    for (Worker& worker : workers_) {
        worker.started = std::min(worker.started + waited, Clock::now());
    }
}

Duration Pool::timeout_of(const Worker& worker) const {
    return worker.process.progress->has_no_server_code
               ? options_.timeout_of_executables.value_or(options_.timeout)
               : options_.timeout;
}

// Nothing if the worker may go on.
std::optional<EndKind> Pool::check_time(Worker& worker) const {
    look_at(worker);
    const Duration overtime = since(worker.started) - timeout_of(worker);
    if (overtime < Duration()) return std::nullopt;
    const Duration stuck = std::max(timeout_of(worker) / 2, options_.stuck_min);
    if (worker.watch.in_event() >= stuck) return EndKind::Stuck;
    if (options_.waits_for_slow_runs) return std::nullopt;
    RunProgress& progress = *worker.process.progress;
    progress.stop = true;
    const RunStage stage = progress.stage;
    const bool gets_more = stage == RunStage::Events || stage == RunStage::Reports;
    if (gets_more && overtime / kOvertimeFactor < stuck) return std::nullopt;
    return EndKind::TimedOut;
}

// Reads the worker's output. A pipe that has ended is closed, because poll(2) would report it for
// ever.
void Pool::read_output(Worker& worker) {
    std::string output;
    if (read_available(worker.process.output_pipe, output) == PipeState::Ended) {
        ::close(std::exchange(worker.process.output_pipe, -1));
    }
    // A pipe does not divide such a short write.
    const std::size_t mark = output.find(kLastEventMark);
    if (mark != output.npos) {
        output.erase(mark, kLastEventMark.size());
        worker.last_output.emplace().append(std::string_view(output).substr(mark));
    } else if (worker.last_output) {
        worker.last_output->append(output);
    }
    worker.output.append(output);
    if (hooks_.printed && !output.empty()) hooks_.printed(output);
}

// Takes the complete notes and the result from the received bytes. Returns false if the data is
// invalid, for example because the system under test has written to the pipe: then the worker must
// be ended.
bool Pool::take_result(Worker& worker) {
    std::string_view rest = worker.received;
    while (rest.size() >= kResultHeaderBytes) {
        const uint32_t length = Decoder(rest).u32();
        const uint32_t size = length & ~kNoteBit;
        if (size > kResultBytesMax || !worker.task) return false;
        if (rest.size() < kResultHeaderBytes + size) break;
        const std::string_view bytes = rest.substr(kResultHeaderBytes, size);
        rest.remove_prefix(kResultHeaderBytes + size);
        if ((length & kNoteBit) == 0) {
            read_output(worker);  // the worker may have printed something before it sent the result
            finish(worker, std::string(bytes));
        } else if (!hooks_.note || !hooks_.note(bytes)) {
            worker.notes.emplace_back(bytes);
        }
    }
    worker.received.erase(0, worker.received.size() - rest.size());
    return true;
}

// Ends a worker that is dead, too slow or sends invalid data, and with it its task, if it has one.
void Pool::reap(Worker& worker, EndKind kind) {
    const RunProgress& progress = *worker.process.progress;
    const RunStage stage = progress.stage;
    ProcessEnd end{.kind = kind,
                   .stage = stage,
                   .events = stage == RunStage::Checks ? progress.events_made : progress.events,
                   .computed = worker.watch.computes(),
                   .timeout = timeout_of(worker),
                   .place = progress.place_of_crash,
                   .own_defect = progress.own_defect,
                   .has_no_server_code = progress.has_no_server_code};
    const bool out_of_memory = progress.out_of_memory;
    worker.has_died_without_fork = progress.stops.has_skipped_fork;
    // The captured output is complete when the other end of the pipe is closed. Only a process
    // started by the system under test could keep it open without writing; do not wait for that.
    pollfd last{.fd = worker.process.output_pipe, .events = POLLIN, .revents = 0};
    const auto end_by = [&](int signal, int silence_max) {
        ::kill(worker.process.process, signal);
        // A process that survives the signal may print without end.
        const Clock::time_point sent = Clock::now();
        while (worker.process.output_pipe >= 0 && since(sent) < kLastOutputTime &&
               ::poll(&last, 1, silence_max) > 0) {
            read_output(worker);
        }
    };
    // A library in Go then shows what its goroutines wait for.
    if (kind == EndKind::Stuck) end_by(SIGQUIT, 1000);
    end_by(SIGKILL, 100);
    end.status = end_worker(worker.process);
    if (!worker.task) return;
    end.output = worker.output.text();
    if (worker.last_output) end.last_output = worker.last_output->text();
    if (kind == EndKind::Crashed && was_killed_from_outside(end.status)) end.kind = EndKind::Killed;
    if (kind == EndKind::Crashed && out_of_memory) end.kind = EndKind::OutOfMemory;
    finish(worker, std::move(end));
}

void Pool::finish(Worker& worker, Isolated<std::string> result) {
    const auto* end = std::get_if<ProcessEnd>(&result);
    const RunProgress* progress = worker.process.progress;  // null after an end
    // Only harm after a stop excuses a death that the repetition does not have.
    const std::optional<Repetition> repeats = std::exchange(worker.repeats, std::nullopt);
    const bool is_excused =
        repeats && repeats->had_no_fork && end == nullptr && progress->stops.has_done_harm;
    may_skip_forks_ &= !is_excused;
    if (options_.runs_leave_state) {
        const bool in_doubt =
            end != nullptr ? end->kind != EndKind::TimedOut : progress->needs_new_worker.load();
        const bool was_new = worker.runs++ == 0;
        worker.used_up =
            end != nullptr || in_doubt || progress->left_state || worker.runs == kRunsOfWorkerMax;
        if (in_doubt && !was_new)
            return again_.push_back(
                {*std::exchange(worker.task, std::nullopt), worker.has_died_without_fork});
    }
    TaskResult ended{.task = *worker.task,
                     .result = std::move(result),
                     .notes = std::move(worker.notes),
                     .wall = since(worker.started),
                     .output = worker.output.text(),
                     .failed_before = repeats && !is_excused};
    worker.task.reset();
    hooks_.done(std::move(ended));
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

TaskResult run_in_one_worker(const PoolOptions& options, PoolHooks hooks) {
    std::optional<RunTask> task = RunTask{};
    std::optional<TaskResult> result;
    hooks.next = [&] { return std::exchange(task, std::nullopt); };
    hooks.done = [&](TaskResult ended) { result = std::move(ended); };
    const Result<int> signal = run_in_workers(options, hooks);
    if (result && signal.ok() && signal.value() == 0) return *std::move(result);
    return {.result = ProcessEnd{.kind = EndKind::Abandoned,
                                 .signal = signal.ok() ? signal.value() : 0,
                                 .output = signal.ok() ? "" : signal.error().message}};
}

}  // namespace wavetank
