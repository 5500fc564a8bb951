#include "sim/hosting/loader/cycle_counter_trap.h"

#include <sys/prctl.h>
#include <ucontext.h>

#include <csignal>
#include <cstring>
#include <utility>

#include "sim/hosting/loader/dependencies.h"
#include "sim/hosting/loader/shared_code.h"
#include "sim/hosting/loader/system_call_trap.h"

namespace wavetank {
namespace {

uint64_t (*simulated_cycles)() = nullptr;
bool traps_cycles = false;
struct sigaction action_without_trap {};

#if defined(__x86_64__)
uint64_t real_cycles() {
    const SystemCallTrap trap(false);
    ::prctl(PR_SET_TSC, PR_TSC_ENABLE);
    const uint64_t cycles = __builtin_ia32_rdtsc();
    ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
    return cycles;
}

// Zero if the signal has another cause.
int bytes_of_instruction(const siginfo_t& info, greg_t address) {
    if (info.si_code != SI_KERNEL) return 0;
    const auto* code = reinterpret_cast<const char*>(address);  // NOLINT(performance-no-int-to-ptr)
    if (std::strncmp(code, "\x0f\x31", 2) == 0) return 2;
    return std::strncmp(code, "\x0f\x01\xf9", 3) == 0 ? 3 : 0;
}

void on_cycle_counter(int signal, siginfo_t* info, void* context) {
    greg_t* registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
    const int bytes = bytes_of_instruction(*info, registers[REG_RIP]);
    if (bytes == 0 || simulated_cycles == nullptr) {
        // The instruction is tried again. If it fails, the earlier handler gets the signal.
        CycleCounterTrap::end();
        if (info->si_code <= SI_USER) std::raise(signal);
        return;
    }
    const bool is_of_library =
        SystemCallTrap::is_on() &&
        shared_code_at(static_cast<uintptr_t>(registers[REG_RIP])) == nullptr;
    const uint64_t cycles = is_of_library ? simulated_cycles() : real_cycles();
    registers[REG_RAX] = static_cast<greg_t>(cycles & UINT32_MAX);
    registers[REG_RDX] = static_cast<greg_t>(cycles >> 32);
    if (bytes == 3) registers[REG_RCX] = 0;  // the number of the processor
    registers[REG_RIP] += bytes;
}

void trap_cycles() {
    const SystemCallTrap trap(false);
    shared_code();
    struct sigaction action {};
    action.sa_sigaction = on_cycle_counter;
    action.sa_flags = SA_SIGINFO | SA_ONSTACK;
    ::sigaction(SIGSEGV, &action, &action_without_trap);
    ::prctl(PR_SET_TSC, PR_TSC_SIGSEGV);
    traps_cycles = true;
}
#else
void trap_cycles() {}
#endif

}  // namespace

CycleCounterTrap::CycleCounterTrap(uint64_t (*cycles)()) : before_(simulated_cycles) {
    if (cycles == nullptr) return;
    simulated_cycles = cycles;
    if (!traps_cycles) trap_cycles();
}

// A debugger would stop each time that this program reads the real clock.
CycleCounterTrap::~CycleCounterTrap() {
    simulated_cycles = before_;
    if (traps_cycles && before_ == nullptr && is_debugged()) end();
}

void CycleCounterTrap::end() {
    if (!std::exchange(traps_cycles, false)) return;
    const SystemCallTrap trap(false);
    ::prctl(PR_SET_TSC, PR_TSC_ENABLE);
    ::sigaction(SIGSEGV, &action_without_trap, nullptr);
}

}  // namespace wavetank
