#include "sim/hosting/sealed/processor.h"

#include <asm/prctl.h>
#include <cpuid.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <map>

#include "core/base/hash.h"
#include "sim/hosting/sealed/sealed_process.h"

namespace wavetank::sealed {
namespace {

// These describe the one thread that runs simulations.
int turn_takers = 0;
cpu_set_t usual_cores;
struct sigaction usual_fault_action;
volatile sig_atomic_t is_trapping = 0;

// The faulting instruction runs again. If it was another one, the usual handler gets its fault.
void stop_trapping(int /*signal*/ = 0) {
    if (is_trapping == 0) return;
    is_trapping = 0;
    ::syscall(SYS_prctl, PR_SET_TSC, PR_TSC_ENABLE);
    ::syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1);
    ::sigaction(SIGSEGV, &usual_fault_action, nullptr);
}

std::array<uint32_t, 4> without_what_differs(uint32_t leaf, uint32_t subleaf) {
    constexpr uint32_t kRdpid = 1 << 22;
    constexpr uint32_t kAmx = 1 << 22 | 1 << 24 | 1 << 25;  // its registers need a permission
    uint32_t a = 0;
    uint32_t b = 0;
    uint32_t c = 0;
    uint32_t d = 0;
    __cpuid_count(leaf, subleaf, a, b, c, d);
    if (leaf == 1) return {a, b & 0xffffff, c & ~uint32_t{bit_RDRND}, d};
    if (leaf == 7 && subleaf == 0)
        return {a, b & ~uint32_t{bit_RDSEED | bit_RTM}, c & ~kRdpid, d & ~kAmx};
    if (leaf == 0xb || leaf == 0x1f || leaf == 0x80000026) return {a, b, c, 0};
    if (leaf == 0x8000001e) return {0, b & ~0xffU, 0, d};
    return {a, b, c, d};
}

}  // namespace

// In a virtual machine, cpuid takes longer than several turns.
std::array<uint32_t, 4> shown_cpuid(uint32_t leaf, uint32_t subleaf) {
    constexpr uint32_t kLeavesWithSubleaves[] = {
        4,    7,    0xb,  0xd,  0xf,  0x10, 0x12,       0x14,       0x17,
        0x18, 0x1d, 0x1e, 0x1f, 0x23, 0x24, 0x8000001d, 0x80000020, 0x80000026};
    static std::map<std::pair<uint32_t, uint32_t>, std::array<uint32_t, 4>> known;
    if (std::ranges::count(kLeavesWithSubleaves, leaf) == 0) subleaf = 0;
    const auto [place, is_new] = known.try_emplace({leaf, subleaf});
    if (is_new) place->second = without_what_differs(leaf, subleaf);
    return place->second;
}

TurnTaking::TurnTaking() {
    if (turn_takers++ > 0) return;
    ::sched_getaffinity(0, sizeof usual_cores, &usual_cores);
    cpu_set_t one;
    CPU_ZERO(&one);
    CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &one);
    ::sched_setaffinity(0, sizeof one, &one);
}

TurnTaking::~TurnTaking() {
    if (--turn_takers > 0) return;
    stop_trapping();
    ::sched_setaffinity(0, sizeof usual_cores, &usual_cores);
}

void TurnTaking::prepare_turn() {
    if (is_trapping != 0) return;
    struct sigaction action {};
    action.sa_handler = stop_trapping;
    action.sa_flags = SA_ONSTACK;
    ::sigaction(SIGSEGV, &action, &usual_fault_action);
    is_trapping = 1;
    ::syscall(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
    ::syscall(SYS_arch_prctl, ARCH_SET_CPUID, 0);
}

}  // namespace wavetank::sealed

namespace wavetank {

// The model, the instruction sets, and the sizes of the caches.
uint64_t digest_of_processor() {
    sealed::stop_trapping();
    Digest digest(::syscall(SYS_arch_prctl, ARCH_SET_CPUID, 1) == 0 ? 1 : 0);
    for (const uint32_t leaf : {0U, 1U, 7U, 0xdU, 0x80000001U, 0x80000006U}) {
        for (const uint32_t word : sealed::shown_cpuid(leaf, 0)) digest.add(word);
    }
    return digest.value();
}

}  // namespace wavetank
