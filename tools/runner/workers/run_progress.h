// How far a worker has come with its task. It is in memory that the worker shares with its parent,
// so the parent knows it while the worker is busy, and after it has died.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "sim/hosting/host_process.h"

namespace wavetank {

// The stage decides what happens at the timeout (worker_pool.h).
enum class RunStage : uint8_t {
    Other,    // work that does not count events
    Events,   // `events` advances, and the worker obeys `stop`
    Checks,   // the checks at the end of a run
    Reports,  // the verdict is known
};

struct RunProgress {
    uint64_t events = 0;       // RunOptions::events
    uint64_t events_made = 0;  // of the whole run; set when its checks begin
    std::atomic<RunStage> stage = RunStage::Other;
    std::atomic<bool> stop = false;           // set by the parent: the time is over
    std::atomic<bool> out_of_memory = false;  // `new` has failed
    // See PoolOptions::runs_leave_state. Both are set by the worker before it returns its result.
    std::atomic<bool> left_state = false;        // this process must make no further run
    std::atomic<bool> needs_new_worker = false;  // the result counts only if no run came before
    StopsOfRun stops;
    char place_of_crash[128] = {};  // such as "store (offset 0x4f)"; ends with a zero
    // False if the system under test is not our server, so that the core only helps to simulate.
    std::atomic<bool> tests_core = true;
    // True if all servers are other processes, so that only Wavetank can crash or hang in this one.
    std::atomic<bool> has_no_server_code = false;
    // If set, the worker prints kLastEventMark after this event. Zero means after the last one.
    std::optional<uint64_t> marked_event;
    char own_defect[256] = {};  // the CHECK of Wavetank itself that has failed; ends with a zero
};

}  // namespace wavetank
