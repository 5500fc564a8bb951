// The calls that read a clock, or sleep until it shows a time.
#include <sys/syscall.h>
#include <sys/time.h>

#include <ctime>

#include "sim/hosting/linux/sim_linux.h"

namespace wavetank {

// Nothing for a clock that is not simulated.
std::optional<Instant> SimLinux::time_on(int clock) {
    switch (clock) {
        case CLOCK_REALTIME:
        case CLOCK_REALTIME_COARSE:
        case CLOCK_TAI:
            return host_.now() + options_.wall_ahead + host_.wall_step();
        case CLOCK_MONOTONIC:
        case CLOCK_MONOTONIC_COARSE:
        case CLOCK_MONOTONIC_RAW:
        case CLOCK_BOOTTIME:
            return host_.now();
        default:
            return std::nullopt;
    }
}

long SimLinux::carry_out_clock(SystemCall& call) {
    const bool sleeps = call.number == SYS_clock_nanosleep;
    const std::optional<Instant> time =
        time_on(call.number == SYS_gettimeofday ? CLOCK_REALTIME : call.integer(0));
    if (!time && call.integer(0) > CLOCK_TAI) return -EINVAL;
    if (!time) return call.not_simulated("uses a clock of processor time");
    if (sleeps) {
        if (!is_valid(*call.pointer<timespec>(2))) return -EINVAL;
        const Duration value = duration_of(*call.pointer<timespec>(2));
        if ((call.integer(1) & TIMER_ABSTIME) == 0) return wait_at_most(call, nullptr, value);
        const Duration left = Instant{} + value - *time;
        call.deadline = host_.now() + left;
        return left > Duration() ? call.wait_for(&wall_step_) : 0;
    }
    const timespec shown = timespec_of(*time - Instant{});
    if (call.number == SYS_clock_gettime) {
        *call.pointer<timespec>(1) = shown;
        return 0;
    }
    if (auto* value = call.pointer<timeval>(0)) *value = {shown.tv_sec, shown.tv_nsec / 1000};
    if (auto* zone = call.pointer<struct timezone>(1)) *zone = {};
    return 0;
}

}  // namespace wavetank
