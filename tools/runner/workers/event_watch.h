// Measures how long a worker has been in one event. Only the worker's own time counts: its CPU
// time, and the time in which all its threads and child processes sleep. The time in which it waits
// for a CPU or for a page of memory, or is stopped, does not. So a loaded machine makes no hang.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <optional>

#include "core/base/time.h"

namespace wavetank {

// Of a process and all its descendants.
struct ProcessActivity {
    Duration cpu;        // used so far
    bool sleeps = true;  // every thread waits for something that the process has asked for
};
// From /proc. Without that, the process seems to sleep, so all real time counts.
ProcessActivity activity_of(pid_t process);

// How long the first thread of this process has been ready to run, and has waited for a processor.
// Zero without /proc.
Duration time_without_processor(pid_t process);

class EventWatch {
 public:
    // The worker has finished another event.
    void advanced() { *this = EventWatch(); }
    // The worker is in the same event as `gap` ago.
    void stayed(const ProcessActivity& now, Duration gap);

    Duration in_event() const { return computed_ + slept_; }
    bool computes() const { return computed_ > slept_; }

 private:
    std::optional<Duration> cpu_;  // at the last look
    Duration computed_;
    Duration slept_;
};

}  // namespace wavetank
