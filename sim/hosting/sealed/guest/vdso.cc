// Takes the place of the kernel's vDSO, so that a program reads the simulated clock without a trap.
#include <sys/time.h>

#include <ctime>

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {
namespace {

timespec read_clock(bool is_wall_clock) {
    if (++channel().clock_reads > kClockReadsMax) system_call(SYS_sched_yield);
    channel().now += kNanosPerClockRead;
    const int64_t nanos = channel().now + (is_wall_clock ? channel().wall_ahead : 0);
    return {nanos / kNanosPerSecond, nanos % kNanosPerSecond};
}

}  // namespace

// NOLINTBEGIN(bugprone-reserved-identifier): Linux has chosen these names.
#pragma GCC visibility push(default)
extern "C" {

long __vdso_clock_gettime(int id, timespec* value) {
    const bool is_wall_clock = id == CLOCK_REALTIME || id == CLOCK_REALTIME_COARSE;
    const bool is_steady = id == CLOCK_MONOTONIC || id == CLOCK_MONOTONIC_COARSE ||
                           id == CLOCK_MONOTONIC_RAW || id == CLOCK_BOOTTIME;
    if (!is_wall_clock && !is_steady) return system_call(SYS_clock_gettime, id, value);
    *value = read_clock(is_wall_clock);
    return 0;
}

long __vdso_gettimeofday(timeval* value, struct timezone* zone) {
    const timespec now = read_clock(true);
    if (value != nullptr) *value = {now.tv_sec, now.tv_nsec / 1000};
    if (zone != nullptr) *zone = {};
    return 0;
}

time_t __vdso_time(time_t* value) {
    const time_t now = read_clock(true).tv_sec;
    if (value != nullptr) *value = now;
    return now;
}
}
#pragma GCC visibility pop
// NOLINTEND(bugprone-reserved-identifier)

}  // namespace wavetank::sealed
