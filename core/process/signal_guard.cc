// The handler only records the signal. The waiting code checks it after each wait.
#include "core/process/signal_guard.h"

#include <atomic>

namespace wavetank {
namespace {

volatile std::sig_atomic_t noted_signal = 0;
std::atomic<bool> is_noticed = false;  // caught() has told it
int guards = 0;

void note_signal(int number) {
    noted_signal = number;
}

}  // namespace

SignalGuard::SignalGuard(Second second) {
    if (guards++ == 0) {
        noted_signal = 0;
        is_noticed = false;
    }
    struct sigaction action = {};
    sigemptyset(&action.sa_mask);
    action.sa_flags = SA_RESTART;  // poll(2) returns anyway
    if (second == Second::Ends) action.sa_flags |= static_cast<int>(SA_RESETHAND);
    action.sa_handler = note_signal;
    ::sigaction(SIGINT, &action, &interrupt_before_);
    ::sigaction(SIGTERM, &action, &terminate_before_);
    action.sa_handler = SIG_IGN;
    ::sigaction(SIGPIPE, &action, &pipe_before_);
}

SignalGuard::~SignalGuard() {
    ::sigaction(SIGINT, &interrupt_before_, nullptr);
    ::sigaction(SIGTERM, &terminate_before_, nullptr);
    ::sigaction(SIGPIPE, &pipe_before_, nullptr);
    // It came after the last call of caught().
    if (--guards == 0 && noted_signal != 0 && !is_noticed)
        std::raise(static_cast<int>(noted_signal));
}

int SignalGuard::caught() const {
    const auto signal = static_cast<int>(noted_signal);
    if (signal != 0) is_noticed = true;
    return signal;
}

}  // namespace wavetank
