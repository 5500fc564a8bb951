// One worker: a forked copy of this process that makes one run at a time. The parent writes a task
// to the worker's task pipe, and the worker writes the result to its result pipe. Everything that
// the worker prints goes to its output pipe, and is kept for its exit report. If a run aborts,
// hangs or is killed, only this worker is affected.
//
// Format of the data in the pipes; numbers are little-endian:
//   task    u32 file, u64 seed
//   result  u32 length, then `length` bytes: a Protobuf message that the caller chooses
//   note    the same, with kNoteBit set in the length. Notes come before the result, and tell what
//           must be known even if the worker dies.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "tools/runner/workers/run_progress.h"

namespace wavetank {

// Identifies a run: the number that the caller has given to the scenario file, and the seed.
struct RunTask {
    uint32_t file = 0;
    uint64_t seed = 0;
    friend bool operator==(const RunTask&, const RunTask&) = default;
};

// What a worker tells its parent at once, because the task may end the worker.
struct LiveReport {
    std::function<void(std::string_view)> note;
    RunProgress* progress = nullptr;
};
// Returns the bytes of the result.
using WorkerRun = std::function<std::string(const RunTask&, const LiveReport&)>;

// The beginning and the end of what a process has printed, for its exit report: sanitizers print
// the important part first, assertions print it last.
class CapturedOutput {
 public:
    void append(std::string_view text);
    void clear();
    // Printable text; "..." marks an omitted part. Empty if nothing was printed.
    std::string text() const;

 private:
    std::string head_;
    std::string tail_;
    bool cut_ = false;
};

// The parent's view of one worker. Owns the pipes. `end_worker` ends the process.
struct WorkerProcess {
    pid_t process = -1;
    int task_pipe = -1;               // written by the parent
    int result_pipe = -1;             // read by the parent, non-blocking
    int output_pipe = -1;             // read by the parent, non-blocking
    RunProgress* progress = nullptr;  // shared with the worker
};

// Forks a worker that makes runs with `run` until its task pipe is closed. `foreign` are the pipes
// of other workers, which the new one must close. Requires that this process has one thread.
Result<WorkerProcess> start_worker(const WorkerRun& run, const std::vector<int>& foreign);

// False if the worker has ended.
[[nodiscard]] bool send_task(const WorkerProcess& worker, const RunTask& task);

// Kills the worker if it is still running, waits for it, and closes its pipes. Returns its wait
// status.
int end_worker(WorkerProcess& worker);

// "killed by signal 6 (Aborted)", "exited with status 1".
std::string describe_wait_status(int status);

// The header before a result.
inline constexpr std::size_t kResultHeaderBytes = 4;
inline constexpr std::size_t kResultBytesMax = 1 << 30;
inline constexpr uint32_t kNoteBit = uint32_t{1} << 31;

}  // namespace wavetank
