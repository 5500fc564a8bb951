// Makes many runs in several processes, one run at a time in each. The parent has one thread, and
// waits in poll(2) for results, crashes, deadlines and signals. A worker that crashes or takes too
// long is replaced. Its run is recorded as failed (oracle "crash" or "hang"), with the worker's
// captured output. So a crash affects only one seed.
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
#include "scenarios/run/worker_process.h"
#include "sim/record/run_record.h"

namespace wavetank {

struct PoolOptions {
    uint32_t workers = 1;             // at least 1
    Duration timeout = seconds(120);  // of one run, in real time
    // Of all runs together, in real time. Those that have not ended then have no result.
    std::optional<Duration> time_for_all = std::nullopt;
    Duration tick = milliseconds(200);
    bool one_run_each = false;  // each run gets a new worker, because the last one left state there
};

struct TaskResult {
    RunTask task;
    RunRecord record;  // after a crash it has only verdict, findings and seed; the caller knows the
                       // scenario
    Duration wall;
    std::string output;  // what the worker printed during the run, printable; usually empty
};

// The functions that the pool calls. All except `run` are called in the parent.
struct PoolHooks {
    std::function<std::optional<RunTask>()> next;  // nothing: no more runs
    WorkerRun run;                                 // called in a worker
    std::function<void(TaskResult)> done;
    std::function<void()> tick = [] {};  // called about every PoolOptions::tick, never earlier
};

// Returns the number of the signal that stopped the pool; 0 if all runs have finished. An error if
// no worker could be started. Requires that this process has one thread, and no other child
// processes with the ids of the pool's workers.
Result<int> run_in_workers(const PoolOptions& options, const PoolHooks& hooks);

// Does this work in a process of its own, because it may crash or leave state there. Returns
// nothing if it did not finish in time. SIGINT and SIGTERM end this process as well, as if it did
// the work itself. If `signal` is given, they only end the work, and are stored there.
std::optional<RunRecord> in_own_process(const std::function<RunRecord()>& work,
                                        std::optional<Duration> time = std::nullopt,
                                        int* signal = nullptr);

}  // namespace wavetank
