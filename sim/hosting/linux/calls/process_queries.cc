// What a server asks about its process and its machine. The answers are the same everywhere, so
// that a seed repeats on another machine.
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <cstring>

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

// The server has no competitors, no terminal, no signals and no limits that it could change.
bool has_no_effect(long number) {
    constexpr long kCalls[] = {
        SYS_setrlimit,  SYS_setpriority,  SYS_sched_setaffinity, SYS_sched_setscheduler,
        SYS_ioprio_set, SYS_setsid,       SYS_setpgid,           SYS_prctl,
        SYS_mlock,      SYS_munlock,      SYS_mlockall,          SYS_munlockall,
        SYS_membarrier, SYS_rt_sigaction, SYS_rt_sigprocmask,    SYS_sigaltstack};
    return std::ranges::count(kCalls, number) > 0;
}

}  // namespace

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
        case SYS_getrlimit:
        case SYS_prlimit64: {
            const bool is_old = call.number == SYS_getrlimit;
            const int what = call.integer(is_old ? 0 : 1);
            const rlim_t limit = what == RLIMIT_NOFILE  ? kDescriptorsMax
                                 : what == RLIMIT_STACK ? 8 << 20
                                                        : RLIM_INFINITY;
            return give_answer(call, is_old ? 1 : 3, rlimit{limit, limit});
        }
        case SYS_getrusage:
            return give_answer(call, 1, rusage{});
        case SYS_times:
            return give_answer(call, 0, tms{}) + host_.now().nanos / milliseconds(10).nanos;
        case SYS_sysinfo: {
            struct sysinfo machine {};
            machine.uptime = host_.now().nanos / seconds(1).nanos;
            machine.totalram = uint64_t{16} << 30;
            machine.freeram = machine.totalram / 2;
            machine.mem_unit = 1;
            return give_answer(call, 0, machine);
        }
        case SYS_getpriority:
            return 20;  // stands for the priority zero
        case SYS_getcpu:
            return give_answer(call, 0, 0U) + give_answer(call, 1, 0U);
        case SYS_clock_getres:
            return give_answer(call, 1, timespec{0, 1});
        case SYS_madvise:
            return ::madvise(call.pointer(0), call.size(1), call.integer(2)) == 0 ? 0 : -errno;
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
            return has_no_effect(call.number) ? 0 : call.not_simulated();
    }
}

}  // namespace wavetank
