// What a server asks about its process and its machine. The answers are the same everywhere, so
// that a seed repeats on another machine.
#include <fmt/format.h>
#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <cstring>

#include "core/base/check.h"
#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {
namespace {

template <class Answer>
long give_answer(const SystemCall& call, std::size_t argument, const Answer& answer) {
    if (call.arguments[argument] != 0) *call.pointer<Answer>(argument) = answer;
    return 0;
}

utsname names_of_server(uint32_t server) {
    utsname names{"Linux", "", "6.1.0", "#1", "x86_64", "(none)"};
    host_name_of(server).copy(names.nodename, sizeof names.nodename - 1);
    return names;
}

// The server has no competitors, no terminal and no signals, and its memory is never swapped out.
bool has_no_effect(long number) {
    constexpr long kCalls[] = {SYS_sched_setaffinity, SYS_sched_setscheduler,
                               SYS_ioprio_set,        SYS_setsid,
                               SYS_setpgid,           SYS_mlock,
                               SYS_munlock,           SYS_mlockall,
                               SYS_munlockall,        SYS_membarrier,
                               SYS_rt_sigaction,      SYS_rt_sigprocmask,
                               SYS_sigaltstack};
    return std::ranges::contains(kCalls, number);
}

// The harmless ones concern only debuggers, children and speed.
long on_prctl(SystemCall& call) {
    constexpr int kHarmless[] = {PR_SET_NAME,         PR_SET_PDEATHSIG,   PR_SET_DUMPABLE,
                                 PR_GET_DUMPABLE,     PR_SET_KEEPCAPS,    PR_SET_TIMERSLACK,
                                 PR_SET_NO_NEW_PRIVS, PR_SET_THP_DISABLE, PR_GET_THP_DISABLE,
                                 PR_SET_PTRACER,      PR_SET_VMA,         PR_CAPBSET_READ};
    if (call.integer(0) == PR_GET_NAME) return give_answer(call, 1, std::array<char, 16>{"server"});
    if (std::ranges::contains(kHarmless, call.integer(0))) return 0;
    return call.refuse(fmt::format("the option {} of prctl", call.integer(0)), EINVAL);
}

long give_capabilities(const SystemCall& call) {
    const bool is_old = *call.pointer<uint32_t>(0) == _LINUX_CAPABILITY_VERSION_1;
    return is_old ? give_answer(call, 1, __user_cap_data_struct{})
                  : give_answer(call, 1, std::array<__user_cap_data_struct, 2>{});
}

long give_machine(const SystemCall& call, Instant now) {
    struct sysinfo machine {};
    machine.uptime = now.nanos / seconds(1).nanos;
    machine.totalram = uint64_t{16} << 30;
    machine.freeram = machine.totalram / 2;
    machine.mem_unit = 1;
    return give_answer(call, 0, machine);
}

}  // namespace

long SimLinux::on_limit(SystemCall& call) {
    const int what = call.integer(1);
    if (what < 0 || what >= RLIM_NLIMITS) return -EINVAL;
    const rlim_t usual = what == RLIMIT_NOFILE  ? kDescriptorsMax
                         : what == RLIMIT_STACK ? 8 << 20
                                                : RLIM_INFINITY;
    rlimit& limit = limits_.try_emplace({call.process, what}, usual, usual).first->second;
    const rlimit wanted = call.arguments[2] != 0 ? *call.pointer<rlimit>(2) : limit;
    if (wanted.rlim_cur > wanted.rlim_max) return -EINVAL;
    if (wanted.rlim_max > limit.rlim_max && what == RLIMIT_NOFILE)
        return call.refuse("the right to raise the hard limit of open files", EPERM);
    return give_answer(call, 3, std::exchange(limit, wanted));
}

long SimLinux::carry_out_for_process(SystemCall& call) {
    switch (call.number) {
        case SYS_getuid:
        case SYS_geteuid:
        case SYS_getgid:
        case SYS_getegid:
            return kSimulatedUser;
        case SYS_getresuid:
        case SYS_getresgid:
            return give_answer(call, 0, kSimulatedUser) + give_answer(call, 1, kSimulatedUser) +
                   give_answer(call, 2, kSimulatedUser);
        case SYS_getppid:
            return 1;
        case SYS_getpgid:
        case SYS_getsid:
            return options_.process();
        case SYS_umask:
            return std::exchange(umask_, static_cast<mode_t>(call.size(0)) & 0777);
        case SYS_uname:
            return give_answer(call, 0, names_of_server(options_.server));
        case SYS_prlimit64:
            return on_limit(call);
        case SYS_prctl:
            return on_prctl(call);
        case SYS_capget:
            return give_capabilities(call);
        case SYS_sched_getaffinity:  // four processors
            return call.size(1) < sizeof(uint64_t)
                       ? -EINVAL
                       : give_answer(call, 2, uint64_t{0xf}) + long{sizeof(uint64_t)};
        case SYS_getrusage:
            return give_answer(call, 1, rusage{});
        case SYS_times:
            return give_answer(call, 0, tms{}) + host_.now().nanos / milliseconds(10).nanos;
        case SYS_sysinfo:
            return give_machine(call, host_.now());
        case SYS_getpriority:
        case SYS_setpriority: {
            int& niceness = niceness_[{
                call.process, call.integer(1) == options_.process() ? 0 : call.integer(1)}];
            if (call.number == SYS_getpriority) return 20 - niceness;
            return niceness = std::clamp(call.integer(2), -20, 19), 0;
        }
        case SYS_getcpu:
            return give_answer(call, 0, 0U) + give_answer(call, 1, 0U);
        case SYS_clock_getres:
            return give_answer(call, 1, timespec{0, 1});
        case SYS_kill:  // signal 0 only asks whether a process exists
            if (call.integer(1) != 0) return call.not_simulated("sends a signal");
            return call.integer(0) == options_.process() ? 0 : -ESRCH;
        case SYS_getxattr:
        case SYS_lgetxattr:
        case SYS_fgetxattr:
            return -ENODATA;
        case SYS_listxattr:
        case SYS_llistxattr:
        case SYS_flistxattr:
        case SYS_getgroups:
            return 0;
        default:
            CHECK(has_no_effect(call.number));
            return 0;
    }
}

}  // namespace wavetank
