#include "sim/hosting/threads/signal_calls.h"

#include <fmt/format.h>
#include <sys/syscall.h>

#include <csignal>
#include <cstdlib>
#include <cstring>

#include "sim/hosting/loader/system_call_trap.h"
#include "sim/hosting/threads/linux_calls.h"
#include "sim/hosting/threads/thread_words.h"

namespace wavetank {
namespace {

constexpr uint64_t kSigpipeBit = uint64_t{1} << (SIGPIPE - 1);

ProcessSignals signals_of_run;
uint64_t handled_or_ignored = 0;  // by any server of the run

// Zero if there is no such signal.
uint64_t bit_of_signal(int signal) {
    return signal >= 1 && signal <= 64 ? uint64_t{1} << (signal - 1) : 0;
}

ProcessSignals& own_signals() {
    return ThreadedProcess::running != nullptr ? this_process().signals : signals_of_run;
}
uint64_t& own_mask() {
    return ThreadedProcess::running != nullptr ? scheduler().self().blocked_signals
                                               : signals_of_run.blocked;
}

sighandler_t set_handler(int signal, sighandler_t handler) {
    handled_or_ignored &= ~bit_of_signal(signal);
    if (handler != SIG_DFL) handled_or_ignored |= bit_of_signal(signal);
    return signal == SIGPIPE ? std::exchange(own_signals().on_sigpipe, handler) : SIG_DFL;
}

// The handler is the first member, both for the C library and for Linux.
int set_action(int signal, const sighandler_t* action, sighandler_t* old, std::size_t bytes) {
    const sighandler_t before = signal == SIGPIPE ? own_signals().on_sigpipe : SIG_DFL;
    if (action != nullptr) set_handler(signal, *action);
    if (old != nullptr) *static_cast<sighandler_t*>(std::memset(old, 0, bytes)) = before;
    return 0;
}

// Linux reads and writes only the first word of a set.
int set_mask(int how, const uint64_t* set, uint64_t* old) {
    uint64_t& mask = own_mask();
    const uint64_t before = mask;
    if (set != nullptr)
        mask = how == SIG_BLOCK ? mask | *set : how == SIG_UNBLOCK ? mask & ~*set : *set;
    if (old != nullptr) *old = before;
    // The thread of wavetank_create stands for `main`, whose mask the threads of later calls get.
    if (ThreadedProcess::running != nullptr && scheduler().self().number == 1)
        own_signals().blocked = mask;
    return 0;
}

// The real process has none of the server's handlers, so a signal that the server survives would
// end it.
int raise_own_signal(int signal) {
    const bool is_caught = ((handled_or_ignored | own_mask()) & bit_of_signal(signal)) != 0;
    if (is_caught && signal != SIGABRT && signal != SIGKILL) {
        end_as_not_simulated(fmt::format(
            "calls raise for the signal {}, which it handles, ignores or blocks", signal));
    }
    return std::raise(signal);
}

}  // namespace

void add_signal_calls(CallTable& table) {
    table["raise"] = address_of(raise_own_signal);
    for (const char* name : {"signal", "__sysv_signal", "sysv_signal", "bsd_signal"})
        table[name] = address_of(set_handler);
    table["sigaction"] = address_of(+[](int signal, const sighandler_t* action, sighandler_t* old) {
        return set_action(signal, action, old, sizeof(struct sigaction));
    });
    table["pthread_sigmask"] = table["sigprocmask"] = address_of(set_mask);
    table["sigaltstack"] = address_of(succeed);
}

std::optional<long> call_for_signals(long number, const std::array<long, 6>& arguments) {
    constexpr std::size_t kActionBytesOfLinux = 32;
    if (number != SYS_rt_sigaction && number != SYS_rt_sigprocmask) return std::nullopt;
    const SystemCall call{number, arguments};
    if (number == SYS_rt_sigprocmask)
        return set_mask(call.integer(0), call.pointer<uint64_t>(1), call.pointer<uint64_t>(2));
    return set_action(call.integer(0), call.pointer<sighandler_t>(1), call.pointer<sighandler_t>(2),
                      kActionBytesOfLinux);
}

void raise_sigpipe(const std::string& call) {
    sighandler_t& handler = own_signals().on_sigpipe;
    if (handler == SIG_DFL && LinuxProcess::running->port.ignores_sigpipe()) handler = SIG_IGN;
    if (handler == SIG_IGN || (own_mask() & kSigpipeBit) != 0) return;
    if (handler != SIG_DFL) {
        // A handler without SA_SIGINFO does not look at the further arguments.
        struct sigaction action {};
        action.sa_handler = handler;
        siginfo_t info{};
        info.si_signo = SIGPIPE;
        return action.sa_sigaction(SIGPIPE, &info, nullptr);
    }
    SystemCallTrap::end();
    fmt::print(stderr,
               "fatal error: SIGPIPE ends a server that calls {} on a closed connection or pipe{}\n"
               "If the main function of your server ignores SIGPIPE, do so in wavetank_create.\n",
               call, ThreadedProcess::running != nullptr ? "," + in_function(scheduler()) : "");
    std::abort();
}

void reset_signals() {
    signals_of_run = {};
    handled_or_ignored = 0;
}

}  // namespace wavetank
