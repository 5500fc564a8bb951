#include "sim/hosting/loader/system_call_trap.h"

#include <dlfcn.h>
#include <pthread.h>
#include <sys/prctl.h>
#include <ucontext.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

#include "sim/hosting/loader/c_library_guard.h"
#include "sim/hosting/loader/relocations.h"
#include "sim/hosting/loader/shared_code.h"

namespace wavetank {
namespace {

#if defined(__x86_64__)
SystemCallTrap::Handler trap_handler = nullptr;

// AddressSanitizer reads real files to name the functions in its report, and then ends the process.
int (*sanitizer_reports)() = nullptr;

void on_trapped_call(int, siginfo_t* info, void* context) {
    if (is_of_guard(*info)) return on_guarded_call(*info, context);
    const int error_number = errno;
    greg_t* registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
    const std::array<long, 6> arguments{registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                        registers[REG_R10], registers[REG_R8],  registers[REG_R9]};
    const SharedCode* code = shared_code_at(address_of(info->si_call_addr));
    const bool is_real = (code != nullptr && !code->is_c_library) ||
                         (sanitizer_reports != nullptr && sanitizer_reports() != 0);
    registers[REG_RAX] = is_real ? SystemCallTrap::pass(info->si_syscall, arguments)
                                 : trap_handler(info->si_syscall, arguments, code != nullptr);
    errno = error_number;
}
#endif

}  // namespace

bool SystemCallTrap::install([[maybe_unused]] Handler handler) {
#if defined(__x86_64__)
    // A child does not inherit the dispatch.
    static const auto dispatch = [] {
        struct sigaction action {};
        action.sa_sigaction = on_trapped_call;
        action.sa_flags = SA_SIGINFO | SA_NODEFER;
        if (::sigaction(SIGSYS, &action, nullptr) != 0 ||
            ::sigaction(SIGSYS, nullptr, &action) != 0)
            return false;
        // Each signal handler returns with a system call there, which must not be trapped.
        constexpr long kRestorerBytes = 10;
        return ::prctl(PR_SET_SYSCALL_USER_DISPATCH, PR_SYS_DISPATCH_ON, action.sa_restorer,
                       kRestorerBytes, &selector_) == 0;
    };
    static const bool kWorks = [&] {
        trap_handler = handler;
        sanitizer_reports =
            reinterpret_cast<int (*)()>(::dlsym(RTLD_DEFAULT, "__asan_report_present"));
        shared_code();
        return dispatch() && ::pthread_atfork(nullptr, nullptr, [] { dispatch(); }) == 0;
    }();
    return kWorks;
#else
    return false;
#endif
}

long SystemCallTrap::pass(long number, const std::array<long, 6>& arguments) {
    const SystemCallTrap trap(false);
    const auto [a, b, c, d, e, f] = arguments;
    const long result = ::syscall(number, a, b, c, d, e, f);
    return result == -1 ? -errno : result;
}

}  // namespace wavetank
