#include "sim/hosting/host_process.h"

#include "sim/hosting/library/fork_at_stop.h"
#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/loader/library_copy.h"
#include "sim/hosting/loader/system_call_trap.h"

namespace wavetank {
namespace {

struct RestlessClock : wt_host {
    static constexpr Duration kStep{1'009'007'654'321};
    int64_t readings = 0;

    RestlessClock() : wt_host() {
        now = [](wt_host* host) {
            constexpr int64_t kCycle = 1'000'000;  // against an overflow
            const int64_t count = ++static_cast<RestlessClock*>(host)->readings % kCycle;
            return (kLibraryClockStart + kStep * count).nanos;
        };
    }
};

}  // namespace

void note_stops_in(StopsOfRun* stops) {
    ForkAtStop::stops = stops;
}

void end_simulated_calls() {
    SystemCallTrap::end();
}

uint64_t libraries_kept() {
    return LibraryCopy::libraries_added();
}

int64_t call_with_restless_clock(const std::function<void()>& what) {
    RestlessClock clock;
    redirect_own_clocks();
    const InsideServer inside(&clock);
    what();
    return clock.readings;
}

}  // namespace wavetank
