#include "sim/hosting/loader/c_library_guard.h"

#include <fcntl.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <ucontext.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <vector>

#include "sim/hosting/loader/shared_code.h"
#include "sim/hosting/loader/system_call_trap.h"

namespace wavetank {

bool is_of_guard(const siginfo_t& info) {
    constexpr int kSeccomp = 1;  // SYS_SECCOMP, which the C library does not declare
    return info.si_code == kSeccomp;
}

#if defined(__x86_64__)
namespace {

// None of the guarded calls has a sixth argument. With this value there, the filter lets it pass.
constexpr uint32_t kJudged = 0x77617665;

struct GuardedCall {
    uint32_t number;
    int path;        // which argument; negative: none
    int flags = -1;  // the same; it is guarded only if these ask for a change
};
constexpr GuardedCall kGuardedCalls[] = {
    {SYS_open, 0, 1},   {SYS_openat, 1, 2}, {SYS_openat2, 1},  {SYS_creat, 0},
    {SYS_mkdir, 0},     {SYS_mkdirat, 1},   {SYS_rmdir, 0},    {SYS_unlink, 0},
    {SYS_unlinkat, 1},  {SYS_rename, 0},    {SYS_renameat, 1}, {SYS_renameat2, 1},
    {SYS_link, 1},      {SYS_linkat, 3},    {SYS_symlink, 1},  {SYS_symlinkat, 2},
    {SYS_truncate, 0},  {SYS_chmod, 0},     {SYS_fchmodat, 1}, {SYS_chown, 0},
    {SYS_lchown, 0},    {SYS_fchownat, 1},  {SYS_mknod, 0},    {SYS_mknodat, 1},
    {SYS_utimensat, 1}, {SYS_setxattr, 0},  {SYS_socket, -1},  {SYS_io_uring_setup, -1}};

void (*judge_of_guard)(long, const char*) = nullptr;

// For the code from `first` to `last`, whose addresses have the same upper half.
bool add_filter(uint64_t first, uint64_t last) {
    std::vector<sock_filter> code;
    const auto load = [&](std::size_t offset) {
        code.push_back(BPF_STMT(BPF_LD | BPF_W | BPF_ABS, static_cast<uint32_t>(offset)));
    };
    const auto jump = [&](uint16_t test, uint64_t value, uint8_t if_true, uint8_t if_false) {
        code.push_back({static_cast<uint16_t>(BPF_JMP | BPF_K | test), if_true, if_false,
                        static_cast<uint32_t>(value)});
    };
    const auto end = [&](uint32_t action) { code.push_back(BPF_STMT(BPF_RET | BPF_K, action)); };
    const auto argument = [](int i) {
        return offsetof(seccomp_data, args) + sizeof(uint64_t) * static_cast<std::size_t>(i);
    };
    // The number comes first, because Linux then runs the filter for no other call.
    load(offsetof(seccomp_data, nr));
    for (const GuardedCall& call : kGuardedCalls) {
        jump(BPF_JEQ, call.number, 0, call.flags < 0 ? 9 : 11);
        if (call.flags >= 0) {
            load(argument(call.flags));
            jump(BPF_JSET, O_ACCMODE | O_CREAT | O_TRUNC, 0, 8);
        }
        load(argument(5));
        jump(BPF_JEQ, kJudged, 6, 0);
        load(offsetof(seccomp_data, instruction_pointer) + sizeof(uint32_t));
        jump(BPF_JEQ, first >> 32, 0, 4);
        load(offsetof(seccomp_data, instruction_pointer));
        jump(BPF_JGE, first, 0, 2);
        jump(BPF_JGT, last, 1, 0);
        end(SECCOMP_RET_TRAP);
        end(SECCOMP_RET_ALLOW);
    }
    end(SECCOMP_RET_ALLOW);
    const sock_fprog program{static_cast<uint16_t>(code.size()), code.data()};
    return ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER,
                     SECCOMP_FILTER_FLAG_TSYNC | SECCOMP_FILTER_FLAG_SPEC_ALLOW, &program) == 0;
}

bool install_guard() {
    struct sigaction action {};
    ::sigaction(SIGSYS, nullptr, &action);
    if ((action.sa_flags & SA_SIGINFO) == 0) {  // otherwise the trap of system calls has it
        action.sa_sigaction = [](int, siginfo_t* info, void* it) { on_guarded_call(*info, it); };
        action.sa_flags = SA_SIGINFO;
        ::sigaction(SIGSYS, &action, nullptr);
    }
    const auto code = std::ranges::find_if(shared_code(), &SharedCode::is_c_library);
    if (code == shared_code().end() || ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return false;
    const uint64_t last = code->begin + code->bytes;
    const uint64_t middle = std::min(last, code->begin | UINT32_MAX);
    return add_filter(code->begin, middle) && (middle == last || add_filter(middle + 1, last));
}

}  // namespace

bool guard_c_library(void (*judge)(long number, const char* path)) {
    judge_of_guard = judge;
    static const bool kWorks = install_guard();
    return kWorks;
}

void on_guarded_call(const siginfo_t& info, void* context) {
    const int error_number = errno;
    greg_t* registers = static_cast<ucontext_t*>(context)->uc_mcontext.gregs;
    const std::array<long, 6> arguments{registers[REG_RDI], registers[REG_RSI], registers[REG_RDX],
                                        registers[REG_R10], registers[REG_R8],  kJudged};
    const GuardedCall& call = *std::ranges::find(
        kGuardedCalls, static_cast<uint32_t>(info.si_syscall), &GuardedCall::number);
    // The C library asks the system's log and the cache of names, and does without them.
    if (call.number == SYS_socket && static_cast<int>(arguments[0]) == AF_UNIX) {
        registers[REG_RAX] = -EAFNOSUPPORT;
        return;
    }
    const long path = call.path < 0 ? 0 : arguments[static_cast<std::size_t>(call.path)];
    // NOLINTNEXTLINE(performance-no-int-to-ptr): a register has it.
    judge_of_guard(call.number, reinterpret_cast<const char*>(path));
    registers[REG_RAX] = SystemCallTrap::pass(call.number, arguments);
    errno = error_number;
}
#else
bool guard_c_library(void (*)(long, const char*)) {
    return false;
}
void on_guarded_call(const siginfo_t&, void*) {}
#endif

}  // namespace wavetank
