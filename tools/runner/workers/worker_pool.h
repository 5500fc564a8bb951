// Makes many runs in several processes, one run at a time in each. The parent has one thread, and
// waits in poll(2) for results, crashes, deadlines and signals. A worker that crashes or takes too
// long is replaced, and its task gets a ProcessEnd. So a crash affects only one seed.
//
// At the timeout, a worker that makes events is asked to stop after the present one. It is stuck
// only if that event takes much of the worker's own time (event_watch.h). A worker that writes
// reports gets more time, and any other one is killed.
//
// Results arrive in the order in which runs finish; the code that writes reports must sort them.
// Ctrl-C (SIGINT) and SIGTERM stop the pool: it kills its workers by their process ids, and keeps
// the results so far. All workers end before run_in_workers returns, and also if the parent dies.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/base/time.h"
#include "reports/session.h"
#include "tools/runner/workers/process_end.h"
#include "tools/runner/workers/worker_process.h"

namespace wavetank {

struct PoolOptions {
    uint32_t workers = 1;              // at least 1
    Duration timeout = kRunTimeout;    // of one run, in real time
    bool waits_for_slow_runs = false;  // the timeout ends only a worker that is stuck
    // For a run of an executable. Each start of a large server may take half a minute.
    std::optional<Duration> timeout_of_executables = std::nullopt;
    // A worker is stuck after half of the timeout in one event, but not before this time.
    Duration stuck_min = seconds(2);
    // Of all runs together, in real time. Those that have not ended then have no result.
    std::optional<Duration> time_for_all = std::nullopt;
    Duration tick = milliseconds(200);
    // A run may leave state in its worker, and says so in its RunProgress. That can be missed, so
    // a run that dies or fails after other runs is made again in a new worker, and only that
    // counts; its result tells of the first.
    bool runs_leave_state = false;
    Duration first_works_alone = {};  // the other workers start after this real time
};

struct TaskResult {
    RunTask task;
    Isolated<std::string> result;    // the bytes that the worker returned
    std::vector<std::string> notes;  // those that PoolHooks::note has not taken
    Duration wall;
    std::string output;          // what the worker printed during the run, printable; usually empty
    bool failed_before = false;  // see PoolOptions::runs_leave_state
};

// The functions that the pool calls. All except `run` are called in the parent.
struct PoolHooks {
    std::function<std::optional<RunTask>()> next;  // nothing: no more runs
    WorkerRun run;                                 // called in a worker
    std::function<void(TaskResult)> done;
    std::function<void()> tick = [] {};  // called about every PoolOptions::tick, never earlier
    // If set, gets each note at once, and returns true if it has taken it.
    std::function<bool(std::string_view)> note = nullptr;
    // If set, gets all that workers print, at once.
    std::function<void(std::string_view)> printed = nullptr;
};

// Returns the number of the signal that stopped the pool; 0 if all runs have finished. An error if
// no worker could be started. Requires that this process has one thread, and no other child
// processes with the ids of the pool's workers.
Result<int> run_in_workers(const PoolOptions& options, const PoolHooks& hooks);

// The result of `hooks.run` in a process of its own; `next` and `done` are not used. It has a
// result even if the pool is stopped.
TaskResult run_in_one_worker(const PoolOptions& options, PoolHooks hooks);

}  // namespace wavetank
