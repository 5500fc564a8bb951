// The clock of a node. It has an offset and a drift against true time. Both may change, and the
// clock may stand still for some time. It uses only integers. The server sees local time, and the
// simulator uses true time.
#pragma once

#include "core/base/time.h"

namespace wavetank {

class NodeClock {
 public:
    NodeClock() = default;
    // At true time zero, the local time is `offset`. From there the clock runs at 1 + drift_ppm /
    // 10^6 of true time. Requires drift_ppm > -1'000'000.
    NodeClock(Duration offset, int64_t drift_ppm);

    Instant local(Instant true_time) const {
        const int64_t passed = (true_time - anchor_true_).nanos;
        if (pace_ppm_ == 0) return anchor_local_ + Duration{passed};
        return anchor_local_ + Duration{ran(passed)};
    }
    // Returns the first true time, not before `now`, at which the local clock shows `local_time` or
    // later. Returns `never` if the clock does not get there at its present rate.
    Instant true_time_of(Instant local_time, Instant now) const {
        if (pace_ppm_ != 0 || local_time == Instant::never()) {
            return true_time_of_drifting(local_time, now);
        }
        const Instant at = anchor_true_ + (local_time - anchor_local_);
        return at < now ? now : at;
    }

    // Sets the clock forward by `by` at the time `now`, or back if `by` is negative.
    void step(Instant now, Duration by);
    // The sum of these steps. A server can tell them from time that has passed, by a steady clock.
    Duration steps() const { return steps_; }
    // Requires drift_ppm > -1'000'000. A frozen clock stays frozen.
    void set_drift(Instant now, int64_t drift_ppm);
    int64_t drift_ppm() const { return drift_ppm_; }

    // The clock stands still from `now` on. `go_on` lets it continue from the same local time.
    void freeze(Instant now);
    void go_on(Instant now);
    bool frozen() const { return pace_ppm_ == kStandsStill; }

 private:
    static constexpr int64_t kStandsStill = -1'000'000;
    // Returns the local time that passes in `passed` nanoseconds of true time.
    int64_t ran(int64_t passed) const;
    Instant true_time_of_drifting(Instant local_time, Instant now) const;

    Instant anchor_true_;
    Instant anchor_local_;
    Duration steps_;
    int64_t drift_ppm_ = 0;
    int64_t pace_ppm_ = 0;  // the present rate: drift_ppm_, or kStandsStill
};

}  // namespace wavetank
