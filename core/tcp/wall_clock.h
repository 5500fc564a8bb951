// WallClock: the system's time when the process started, continued by the steady clock. It never
// jumps while the process runs. Its difference from the clocks of other machines is the one that
// the system's clock had at the start.
#pragma once

#include <chrono>

#include "core/base/time.h"

namespace wavetank {

class WallClock {
 public:
    // `error` is the known error bound of the system's clock; negative: unknown.
    explicit WallClock(Duration error) : error_(error) {}

    ClockReading now() const {
        const Instant local{nanos(std::chrono::steady_clock::now()) + ahead_};
        return error_.nanos >= 0 ? ClockReading(local, error_) : ClockReading(local);
    }
    // How far it is ahead of the steady clock, which all processes of a host share.
    Duration ahead() const { return {ahead_}; }
    // For timers. A time that is too far in the future is replaced by the latest possible one.
    std::chrono::steady_clock::time_point steady(Instant when) const {
        const int64_t latest = INT64_MAX - (ahead_ < 0 ? -ahead_ : 0);
        const int64_t at = when.nanos > latest ? INT64_MAX : when.nanos - ahead_;
        return std::chrono::steady_clock::time_point(std::chrono::nanoseconds(at));
    }

 private:
    template <class Point>
    static int64_t nanos(Point point) {
        return std::chrono::duration_cast<std::chrono::nanoseconds>(point.time_since_epoch())
            .count();
    }

    const Duration error_;
    const int64_t ahead_ =
        nanos(std::chrono::system_clock::now()) - nanos(std::chrono::steady_clock::now());
};

}  // namespace wavetank
