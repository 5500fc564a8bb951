// Waiting for what other processes do.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <thread>

#include "core/base/text.h"
#include "core/process/deadline.h"

namespace wavetank {

// False if the condition is not true after a very long time.
inline bool eventually(const std::function<bool()>& condition) {
    for (const Deadline deadline(seconds(60)); !deadline.passed();) {
        if (condition()) return true;
        std::this_thread::sleep_for(kLook);
    }
    return false;
}

// A zombie has no command line.
inline bool process_runs(pid_t process) {
    return !read_file("/proc/" + std::to_string(process) + "/cmdline").value_or("").empty();
}

}  // namespace wavetank
