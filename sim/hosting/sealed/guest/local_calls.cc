#include "sim/hosting/sealed/guest/local_calls.h"

#include <sched.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/times.h>

#include "sim/hosting/sealed/guest/children.h"
#include "sim/hosting/sealed/guest/host_calls.h"
#include "sim/hosting/sealed/guest/host_link.h"
#include "sim/hosting/sealed/guest/memory.h"
#include "sim/hosting/sealed/guest/signals.h"
#include "sim/hosting/sealed/guest/timers.h"

namespace wavetank::sealed {
namespace {

// In place of a result: the call is for somebody else.
constexpr long kNotHere = -6001;

int64_t process_cpu_nanos = 0;

long clear_answer(const TrappedCall& call, int argument, std::size_t size) {
    if (call.arguments[argument] != 0) clear_bytes(call.pointer(argument), size);
    return 0;
}

// --- Clocks ---

bool is_wall_clock(int id) {
    return id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE || id == CLOCK_TAI;
}

timespec reading_of(int id) {
    const int64_t nanos = id == CLOCK_PROCESS_CPUTIME_ID            ? process_cpu_nanos
                          : id < 0 || id == CLOCK_THREAD_CPUTIME_ID ? me().cpu_nanos
                          : is_wall_clock(id) ? channel().now + channel().wall_ahead
                                              : channel().now;
    return timespec_of_nanos(nanos);
}

long begin_sleep(int id, bool is_absolute, const timespec& value, timespec* rest) {
    if (!is_valid(&value) || id > CLOCK_TAI) return -EINVAL;
    block(Thread::State::Asleep,
          is_absolute ? WaitLimit::at(&value, is_wall_clock(id)) : WaitLimit::after(&value), 0);
    me().rest_of_sleep = is_absolute ? nullptr : rest;
    return kBlocked;
}

long on_clock_call(const TrappedCall& call) {
    switch (call.number) {
        case SYS_nanosleep:
            return begin_sleep(CLOCK_MONOTONIC, false, *call.pointer<timespec>(0),
                               call.pointer<timespec>(1));
        case SYS_clock_nanosleep:
            return begin_sleep(call.integer(0), (call.integer(1) & TIMER_ABSTIME) != 0,
                               *call.pointer<timespec>(2), call.pointer<timespec>(3));
        case SYS_clock_gettime:
            if (call.integer(0) > CLOCK_TAI) return -EINVAL;
            *call.pointer<timespec>(1) = reading_of(call.integer(0));
            return 0;
        case SYS_clock_getres:
            if (call.integer(0) > CLOCK_TAI) return -EINVAL;
            if (auto* resolution = call.pointer<timespec>(1)) *resolution = {0, 1};
            return 0;
        case SYS_gettimeofday: {
            const timespec now = reading_of(CLOCK_REALTIME);
            if (auto* value = call.pointer<timeval>(0)) *value = {now.tv_sec, now.tv_nsec / 1000};
            return clear_answer(call, 1, 2 * sizeof(int));
        }
        case SYS_time:
            if (auto* value = call.pointer<time_t>(0)) *value = reading_of(CLOCK_REALTIME).tv_sec;
            return reading_of(CLOCK_REALTIME).tv_sec;
        case SYS_times:
            return clear_answer(call, 0, sizeof(tms)) + channel().now / (kNanosPerSecond / 100);
        case SYS_getrusage:
            return clear_answer(call, 1, sizeof(rusage));
        default:
            return kNotHere;
    }
}

// --- Memory ---

long on_memory_call(const TrappedCall& call) {
    const auto is_of_shared_file = [&] {
        return shared_part_of(call.word(0), call.word(1)).at_host != 0;
    };
    switch (call.number) {
        case SYS_mmap:
            return (call.integer(3) & MAP_ANONYMOUS) != 0 ? map_memory(call, nullptr, 0) : kNotHere;
        case SYS_munmap:
            return unmap_memory(call.word(0), call.word(1));
        case SYS_mremap:
            return is_of_shared_file() ? kNotHere : remap_memory(call, 0);
        case SYS_mprotect:
            return is_of_shared_file() ? kNotHere : protect_memory(call);
        case SYS_msync:
            if (call.word(0) % kPageBytes != 0) return -EINVAL;
            return is_of_shared_file() ? kNotHere : 0;
        case SYS_madvise:
            return advise_memory(call);
        case SYS_mincore:
            return report_resident_memory(call);
        case SYS_brk:
            return move_heap_end(call.word(0));
        default:
            return kNotHere;
    }
}

// --- Threads and the process ---

long fill_with_chance(char* to, long size) {
    for (long at = 0; at < size; at += 8) {
        const uint64_t bits = draw();
        copy_bytes(to + at, &bits, least(8L, size - at));
    }
    return size;
}

long on_prctl(const TrappedCall& call) {
    auto& name = shown_of_me().name;
    switch (call.integer(0)) {
        case PR_SET_NAME:
            clear_bytes(name, sizeof name);
            copy_bytes(name, call.pointer(1),
                       least(size_of_text(call.pointer(1)), as_word(sizeof name) - 1));
            return 0;
        case PR_GET_NAME:
            copy_bytes(call.pointer(1), name, sizeof name);
            return 0;
        case PR_SET_DUMPABLE:
        case PR_SET_KEEPCAPS:
        case PR_SET_TIMERSLACK:
        case PR_SET_NO_NEW_PRIVS:
        case PR_SET_THP_DISABLE:
        case PR_SET_PTRACER:
        case PR_SET_VMA:
        case PR_GET_DUMPABLE:
        case PR_GET_THP_DISABLE:
        case PR_CAPBSET_READ:
            return 0;
        default:
            return kNotHere;
    }
}

long on_thread_call(const TrappedCall& call) {
    switch (call.number) {
        case SYS_futex:
            return on_futex(call);
        case SYS_sched_yield:
            return yield_thread(0);
        case SYS_clone:
            return (call.word(0) & CLONE_THREAD) != 0 ? start_thread(call) : begin_child(call);
        case SYS_fork:
            return begin_child({SYS_clone, {SIGCHLD}});
        case SYS_vfork:
            return begin_child({SYS_clone, {CLONE_VM | CLONE_VFORK | SIGCHLD}});
        case SYS_exit:
            return exit_thread(call.integer(0) & 0xff);
        case SYS_exit_group:
            end_process(GuestState::Exited, call.integer(0) & 0xff);
        case SYS_set_tid_address:
            me().cleared_at_exit = call.pointer<uint32_t>(0);
            return me().id;
        case SYS_gettid:
            return me().id;
        case SYS_arch_prctl:
            return on_arch_prctl(call);
        case SYS_prctl:
            return on_prctl(call);
        case SYS_getrandom:
            return fill_with_chance(call.pointer(0), call.arguments[1]);
        default:
            return kNotHere;
    }
}

// There is one processor, and one policy for it. Policies for real time need privileges.
long on_scheduler_call(const TrappedCall& call) {
    const auto is_real_time = [](int policy) { return policy == SCHED_FIFO || policy == SCHED_RR; };
    const int first = call.integer(0);
    switch (call.number) {
        case SYS_sched_getaffinity:
            if (first < 0 || call.word(1) < sizeof(uint64_t)) return first < 0 ? -ESRCH : -EINVAL;
            *call.pointer<uint64_t>(2) = 1;
            return sizeof(uint64_t);
        case SYS_sched_setaffinity:
            return first < 0                                         ? -ESRCH
                   : call.word(1) > 0 && (*call.pointer(2) & 1) != 0 ? 0
                                                                     : -EINVAL;
        case SYS_sched_getparam:
            return first < 0 ? -EINVAL : clear_answer(call, 1, sizeof(int));
        case SYS_sched_setparam:
            return first < 0 || *call.pointer<int>(1) != 0 ? -EINVAL : 0;
        case SYS_sched_getscheduler:
            return first < 0 ? -EINVAL : SCHED_OTHER;
        case SYS_sched_setscheduler:
            return first < 0 ? -EINVAL : is_real_time(call.integer(1)) ? -EPERM : 0;
        case SYS_sched_get_priority_min:
        case SYS_sched_get_priority_max:
            if (first < 0 || first > SCHED_DEADLINE) return -EINVAL;
            return !is_real_time(first) ? 0 : call.number == SYS_sched_get_priority_min ? 1 : 99;
        case SYS_sched_rr_get_interval:
            return clear_answer(call, 1, sizeof(timespec));
        default:
            return kNotHere;
    }
}

// The process has no competitors and no privileges.
long on_harmless_call(const TrappedCall& call) {
    // clang-format off
    switch (call.number) {
        case SYS_getpid: return channel().id;
        case SYS_getppid: return channel().parent_id;
        case SYS_getuid: case SYS_geteuid: case SYS_getgid: case SYS_getegid: return kUser;
        case SYS_getresuid: case SYS_getresgid:
            *call.pointer<int>(0) = *call.pointer<int>(1) = *call.pointer<int>(2) = kUser;
            return 0;
        case SYS_capget: return clear_answer(call, 1, 6 * sizeof(uint32_t));
        case SYS_getcpu: return clear_answer(call, 0, sizeof(int)) + clear_answer(call, 1, sizeof(int));
        case SYS_io_cancel: return -EINVAL;  // as for each request on a file
        case SYS_fgetxattr: return -ENODATA;
        case SYS_flistxattr: case SYS_getgroups:
        case SYS_set_robust_list: case SYS_ioprio_set: case SYS_ioprio_get: case SYS_mlock:
        case SYS_mlock2: case SYS_munlock:
        case SYS_mlockall: case SYS_munlockall: case SYS_membarrier:
            return 0;
        // Older kernels and those without NUMA answer so, and runtimes then take another way.
        case SYS_clone3: case SYS_rseq: case SYS_statx: case SYS_openat2: case SYS_pkey_alloc:
        case SYS_pidfd_open: case SYS_pidfd_send_signal: case SYS_get_mempolicy:
        case SYS_set_mempolicy: case SYS_mbind:
            return -ENOSYS;
        default: return kNotHere;
    }
    // clang-format on
}

}  // namespace

long carry_out(TrappedCall call) {
    process_cpu_nanos += charge_call();
    if (call.number != SYS_sched_yield) me().yields = 0;
    long result = on_thread_call(call);
    if (result == kNotHere) result = on_clock_call(call);
    if (result == kNotHere) result = on_memory_call(call);
    if (result == kNotHere) result = on_scheduler_call(call);
    if (result == kNotHere) result = on_harmless_call(call);
    if (result != kNotHere || on_signal_call(call, result) || on_timer_call(call, result))
        return result;
    return begin_host_call(call);
}

}  // namespace wavetank::sealed
