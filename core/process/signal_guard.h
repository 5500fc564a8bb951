// Handles Ctrl-C and SIGTERM for commands that must finish something first.
#pragma once

#include <csignal>

namespace wavetank {

// While this object exists, SIGINT and SIGTERM are recorded and do not end the process, and SIGPIPE
// is ignored. The destructor restores the old behaviour, and raises a signal again that nobody has
// noticed. If there are several, each must end before the earlier ones, and they share the signal.
class SignalGuard {
 public:
    // What a second SIGINT or SIGTERM does: it is recorded as well, or it ends the process.
    enum class Second { Noted, Ends };
    explicit SignalGuard(Second second = Second::Noted);
    ~SignalGuard();
    SignalGuard(const SignalGuard&) = delete;
    SignalGuard& operator=(const SignalGuard&) = delete;

    // The last recorded signal; zero if there was none.
    int caught() const;

 private:
    struct sigaction interrupt_before_ = {};
    struct sigaction terminate_before_ = {};
    struct sigaction pipe_before_ = {};
};

}  // namespace wavetank
