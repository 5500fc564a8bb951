// Handles Ctrl-C and SIGTERM for commands that must finish something first.
#pragma once

#include <atomic>
#include <csignal>

namespace wavetank {

// While this object exists, SIGINT and SIGTERM are recorded and do not end the process, and SIGPIPE
// is ignored. The destructor restores the old behaviour, and raises a signal again that nobody has
// noticed. Only one such object may exist at a time.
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
    mutable std::atomic<bool> noticed_ = false;  // caught() has told it
    struct sigaction interrupt_before_ = {};
    struct sigaction terminate_before_ = {};
    struct sigaction pipe_before_ = {};
};

}  // namespace wavetank
