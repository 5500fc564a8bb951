// Ctrl-C and SIGTERM for commands whose work cannot be interrupted.
#pragma once

#include <ostream>
#include <string>
#include <thread>

#include "core/process/signal_guard.h"

namespace wavetank {

// While this object exists, SIGINT and SIGTERM end the program without waiting for its work: it
// says so, with this `advice`, and removes `folder`. Its child processes must end with it.
class EndBySignal {
 public:
    // `err` must outlive this object.
    EndBySignal(std::ostream& err, const std::string& folder, const std::string& advice);

 private:
    const SignalGuard signals_;
    std::jthread watcher_;
};

}  // namespace wavetank
