// What somebody else's code does to the process that runs it, for the owner of that process.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>

namespace wavetank {

// A library goes on after wt_stop, and may then crash or hang, which is no failure. So a child
// process tries that first. A run that is made again if its process dies can do without the fork.
// This is of one run, in memory that outlives its process.
struct StopsOfRun {
    std::atomic<bool> may_skip_fork = false;
    std::atomic<bool> has_skipped_fork = false;
    std::atomic<bool> has_done_harm = false;  // a child has crashed or hung
};

// For the runs from now on. With null, each stop forks.
void note_stops_in(StopsOfRun* stops);

// For a process that is about to end, maybe within a call of a library: from now on, its system
// calls are real.
void end_simulated_calls();

// How many libraries stay in this process on purpose. They keep nothing from run to run.
uint64_t libraries_kept();

// Calls `what` with a clock of which no two readings are alike, in any unit up to minutes. Returns
// the number of readings. This process never gets the real clock back.
int64_t call_with_restless_clock(const std::function<void()>& what);

}  // namespace wavetank
