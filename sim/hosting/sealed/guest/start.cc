// The guest's entry points: its start, and the real signals by which the program reaches it.
#include <asm/prctl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/time.h>

#include "sim/hosting/sealed/guest/children.h"
#include "sim/hosting/sealed/guest/host_calls.h"
#include "sim/hosting/sealed/guest/host_link.h"
#include "sim/hosting/sealed/guest/local_calls.h"
#include "sim/hosting/sealed/guest/memory.h"
#include "sim/hosting/sealed/guest/signals.h"
#include "sim/hosting/sealed/guest/spinning.h"
#include "sim/hosting/sealed/guest/timers.h"

// The compiler calls memcpy and memset for large structs.
__asm__(R"(
    .section .rodata
    vdso_begin: .incbin "vdso.so"
    vdso_end:
    .bss
    .balign 64
    guest_stack: .skip 131072
    guest_stack_end:
    .text
    .globl _start, memcpy, memset
    _start: lea guest_stack_end(%rip), %rsp; call start_guest
    return_from_signal: mov $15, %eax; syscall
    memcpy: mov %rdi, %rax; mov %rdx, %rcx; rep movsb; ret
    memset: mov %rdi, %r8; mov %esi, %eax; mov %rdx, %rcx; rep stosb; mov %r8, %rax; ret
)");

#pragma GCC visibility push(hidden)
extern "C" {
extern const char vdso_begin[], vdso_end[], return_from_signal[];
extern char guest_stack[], guest_stack_end[];
[[noreturn]] void start_guest();
}
#pragma GCC visibility pop

namespace wavetank::sealed {
namespace {

constexpr int kHandledSignals[] = {SIGSYS, SIGSEGV, SIGBUS,    SIGFPE,
                                   SIGILL, SIGTRAP, SIGVTALRM, SIGPROF};

volatile bool was_entered = false;  // since the last SIGVTALRM

// --- Entries from the program ---

void on_system_call(const siginfo_t& info) {
    if (info.si_arch != AUDIT_ARCH_X86_64)
        not_simulated("makes a system call of 32-bit x86, which is not simulated");
    greg_t* const registers = me().registers;
    const long result = carry_out({static_cast<uint32_t>(info.si_syscall),
                                   {registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                    registers[REG_R10], registers[REG_R8], registers[REG_R9]}});
    // After rt_sigreturn the thread is ready, whatever its registers hold.
    if (me().state == Thread::State::Ready) registers[REG_RAX] = result;
}

// rdtsc, rdtscp and cpuid fault, because their answers would differ from run to run.
bool emulate_instruction() {
    greg_t* const registers = me().registers;
    const auto* code = pointer_to<uint8_t>(registers[REG_RIP]);
    if (code[0] != 0x0f) return false;
    if (code[1] == 0xa2) {
        registers[REG_RIP] += 2;
        begin_host_call({kCallCpuid, {registers[REG_RAX], registers[REG_RCX]}});
        return true;
    }
    const bool is_rdtscp = code[1] == 0x01 && code[2] == 0xf9;
    if (!is_rdtscp && code[1] != 0x31) return false;
    charge_call();
    registers[REG_RAX] = channel().now & UINT32_MAX;
    registers[REG_RDX] = channel().now >> 32;
    if (is_rdtscp) registers[REG_RCX] = 0;
    registers[REG_RIP] += is_rdtscp ? 3 : 2;
    return true;
}

// map_memory has put ud2 in place of the first two bytes of `rdrand eax` or `rdseed eax`.
bool emulate_random_instruction() {
    constexpr long kStatusFlags = 0x8d5;
    constexpr long kCarryFlag = 1;
    greg_t* const registers = me().registers;
    const auto* code = pointer_to<uint8_t>(registers[REG_RIP]);
    if (code[0] != 0x0f || code[1] != 0x0b || (code[2] & ~8) != 0xf0 || code[3] != 0x89)
        return false;
    charge_call();
    registers[REG_RAX] = as_word(draw() >> 32);
    registers[REG_EFL] = (registers[REG_EFL] & ~kStatusFlags) | kCarryFlag;
    registers[REG_RIP] += 3;
    return true;
}

void on_fault(const siginfo_t& info) {
    if (info.si_signo == SIGSEGV && info.si_code == SI_KERNEL && emulate_instruction()) return;
    if (info.si_signo == SIGILL && emulate_random_instruction()) return;
    charge_call();
    deliver_fault(info);
}

void on_real_signal(int signal, const siginfo_t* info, ucontext_t* context) {
    const bool is_in_guest =
        static_cast<uint64_t>(context->uc_mcontext.gregs[REG_RIP]) >> 32 == kGuestAt >> 32;
    if (signal == SIGPROF) {
        report_tick();
        if (!is_in_guest) suspect_spinning(*context);
        return;
    }
    if (signal == SIGVTALRM) {
        if (!was_entered) end_process(GuestState::BusyLoop, 0);
        was_entered = false;
        return;
    }
    if (info->si_code <= 0) end_process(GuestState::Lost, 0, "gets a signal from a real process");
    const bool is_step = signal == SIGTRAP && info->si_code == TRAP_TRACE;
    if (is_step && !has_found_spinning(*context)) return;
    if (is_in_guest) {
        if (is_entering_handler()) end_process(GuestState::Signalled, SIGSEGV);
        not_simulated("passes a bad pointer to a system call, which is not simulated");
    }
    was_entered = true;
    stop_stepping(*context, signal == SIGSYS);
    save_registers(*context);
    if (signal == SIGSYS) {
        on_system_call(*info);
    } else if (is_step) {
        yield_spinning_thread();
    } else {
        on_fault(*info);
    }
    continue_program();
}

// --- The start ---

void require(long result, const char* deed) {
    if (result < 0) end_process(GuestState::Lost, 0, deed);
}

// What the kernel has mapped at random addresses goes: the first stack, and the real vDSO.
void lay_out_memory() {
    constexpr uint64_t kEndOfAddresses = 0x7fff'ffff'f000;
    system_call(SYS_munmap, 0, kGuestAt);
    system_call(SYS_munmap, kVdsoAt, kEndOfAddresses - kVdsoAt);
    map_channel(receive_file().descriptor);
    const long size = vdso_end - vdso_begin;
    system_call(SYS_mmap, kVdsoAt, size, PROT_READ | PROT_WRITE,
                MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS, -1, 0);
    copy_bytes(pointer_to(kVdsoAt), vdso_begin, size);
    require(system_call(SYS_mprotect, kVdsoAt, size, PROT_READ | PROT_EXEC),
            "may not make memory executable on this machine");
}

// Signals from the terminal are for Wavetank, whose end also ends this process.
void handle_real_signals() {
    constexpr long kHasRestorer = 0x04000000;
    const stack_t stack{guest_stack, 0, static_cast<std::size_t>(guest_stack_end - guest_stack)};
    require(system_call(SYS_sigaltstack, &stack), "may not use sigaltstack on this machine");
    const long action[] = {as_word(&on_real_signal),
                           SA_SIGINFO | SA_ONSTACK | SA_NODEFER | SA_RESTART | kHasRestorer,
                           as_word(return_from_signal), 0};
    uint64_t blocked = UINT64_MAX;
    for (const int signal : kHandledSignals) {
        system_call(SYS_rt_sigaction, signal, action, 0, sizeof blocked);
        blocked &= ~(uint64_t{1} << (signal - 1));
    }
    system_call(SYS_rt_sigprocmask, SIG_SETMASK, &blocked, 0, sizeof blocked);
}

// Each call of the program becomes SIGSYS. The guest itself keeps only the calls in this list, and
// has no descriptor of a real file that could be written.
void seal() {
    struct Allowed {
        uint32_t number;
        uint8_t count = 0;  // of the first arguments, which must have these values
        uint32_t arguments[2] = {};
    };
    // clang-format off
    constexpr Allowed kAllowed[] = {
        {SYS_read}, {SYS_write}, {SYS_mmap}, {SYS_munmap}, {SYS_mremap}, {SYS_madvise}, {SYS_close},
        {SYS_mprotect}, {SYS_recvmsg}, {SYS_rt_sigreturn}, {SYS_exit_group},
        {SYS_clone, 1, {kFlagsOfRealFork}}, {SYS_prctl, 2, {PR_SET_PDEATHSIG, SIGKILL}},
        {SYS_setitimer, 1, {ITIMER_VIRTUAL}}, {SYS_setitimer, 1, {ITIMER_PROF}}};
    // clang-format on
    constexpr uint16_t kLoad = BPF_LD | BPF_W | BPF_ABS;
    constexpr uint16_t kIfEqual = BPF_JMP | BPF_JEQ | BPF_K;
    constexpr uint16_t kReturn = BPF_RET | BPF_K;
    sock_filter rules[8 * sizeof kAllowed / sizeof *kAllowed] = {
        {kLoad, 0, 0, offsetof(seccomp_data, instruction_pointer) + sizeof(uint32_t)},
        {kIfEqual, 1, 0, kGuestAt >> 32},
        {kReturn, 0, 0, SECCOMP_RET_TRAP},
        {kLoad, 0, 0, offsetof(seccomp_data, arch)},
        {kIfEqual, 1, 0, AUDIT_ARCH_X86_64},
        {kReturn, 0, 0, SECCOMP_RET_KILL_PROCESS}};
    uint16_t size = 6;
    for (const Allowed& call : kAllowed) {
        // Each comparison that fails jumps to the rules of the next call.
        for (int i = -1; i < call.count; ++i) {
            const int at =
                i < 0 ? int{offsetof(seccomp_data, nr)} : int{offsetof(seccomp_data, args)} + 8 * i;
            rules[size++] = {kLoad, 0, 0, static_cast<uint32_t>(at)};
            rules[size++] = {kIfEqual, 0, static_cast<uint8_t>(2 * (call.count - i) - 1),
                             i < 0 ? call.number : call.arguments[i]};
        }
        rules[size++] = {kReturn, 0, 0, SECCOMP_RET_ALLOW};
    }
    rules[size++] = {kReturn, 0, 0, SECCOMP_RET_KILL_PROCESS};
    const sock_fprog filter{size, rules};

    require(system_call(SYS_prctl, PR_SET_TSC, PR_TSC_SIGSEGV),
            "may not use prctl(PR_SET_TSC) on this machine");
    system_call(SYS_arch_prctl, ARCH_SET_CPUID, 0);  // only some processors can; see processor.h
    require(system_call(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1),
            "may not use prctl(PR_SET_NO_NEW_PRIVS) on this machine");
    require(
        system_call(SYS_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter),
        "may not install a seccomp filter on this machine");
}

[[noreturn]] void enter_program() {
    __asm__ volatile(
        "mov %%rax, %%rsp\n xor %%ebx, %%ebx\n xor %%edx, %%edx\n xor %%esi, %%esi\n"
        "xor %%edi, %%edi\n xor %%ebp, %%ebp\n xor %%r8d, %%r8d\n xor %%r9d, %%r9d\n"
        "xor %%r10d, %%r10d\n xor %%r11d, %%r11d\n xor %%r12d, %%r12d\n xor %%r13d, %%r13d\n"
        "xor %%r14d, %%r14d\n xor %%r15d, %%r15d\n xor %%eax, %%eax\n jmp *%%rcx"
        :
        : "a"(channel().start.stack_pointer), "c"(channel().start.entry)
        : "memory");
    __builtin_unreachable();
}

}  // namespace
}  // namespace wavetank::sealed

void start_guest() {
    using namespace wavetank::sealed;
    system_call(SYS_close_range, kSocketForDescriptors + 1, UINT32_MAX, 0);
    const rlimit no_core{};
    system_call(SYS_prlimit64, 0, RLIMIT_CORE, &no_core);
    system_call(SYS_prctl, PR_SET_THP_DISABLE, 1);  // its memory is the same on each machine
    lay_out_memory();
    load_program();
    start_first_thread();
    start_signals();
    start_timers();
    handle_real_signals();
    start_watches();
    seal();
    pass_turn(channel().now);
    channel().now = greatest(channel().now, channel().node_now);
    enter_program();
}
