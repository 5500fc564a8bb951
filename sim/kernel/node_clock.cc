// Converts between a node's time and true time.
#include "sim/kernel/node_clock.h"

#include <algorithm>
#include <limits>

#include "core/base/check.h"

namespace wavetank {
namespace {

__extension__ using Wide = __int128;
constexpr int64_t kMillion = 1'000'000;

// Rounds down.
int64_t divided_by_million(int64_t number) {
    return number / kMillion - (number % kMillion < 0 ? 1 : 0);
}

}  // namespace

NodeClock::NodeClock(Duration offset, int64_t drift_ppm)
    : anchor_local_(Instant{} + offset), drift_ppm_(drift_ppm), pace_ppm_(drift_ppm) {
    CHECK(drift_ppm > -kMillion);
}

int64_t NodeClock::ran(int64_t passed) const {
    // passed * (1 + pace / million). Whole millions are multiplied on their own, so the products
    // fit into 64 bits. Rounds down, also for times before the anchor. So the rounding up in
    // true_time_of_drifting is exact.
    const int64_t millions = divided_by_million(passed);
    const int64_t rest = passed - millions * kMillion;
    return passed + millions * pace_ppm_ + divided_by_million(rest * pace_ppm_);
}

Instant NodeClock::true_time_of_drifting(Instant local_time, Instant now) const {
    if (local_time == Instant::never()) return Instant::never();
    const Wide wanted = (local_time - anchor_local_).nanos;
    if (wanted <= 0) return now;
    if (frozen()) return Instant::never();
    const Wide rate = kMillion + pace_ppm_;
    const Wide passed = (wanted * kMillion + rate - 1) / rate;
    if (passed > std::numeric_limits<int64_t>::max() - anchor_true_.nanos) return Instant::never();
    return std::max(now, anchor_true_ + Duration{static_cast<int64_t>(passed)});
}

void NodeClock::step(Instant now, Duration by) {
    anchor_local_ = local(now) + by;
    anchor_true_ = now;
    steps_ = steps_ + by;
}

void NodeClock::set_drift(Instant now, int64_t drift_ppm) {
    CHECK(drift_ppm > -kMillion);
    step(now, Duration{});
    drift_ppm_ = drift_ppm;
    if (!frozen()) pace_ppm_ = drift_ppm;
}

void NodeClock::freeze(Instant now) {
    step(now, Duration{});
    pace_ppm_ = kStandsStill;
}

void NodeClock::go_on(Instant now) {
    step(now, Duration{});
    pace_ppm_ = drift_ppm_;
}

}  // namespace wavetank
