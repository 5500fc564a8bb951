// How much a leader lets wait for its commit. Work that waits for longer than its client is wasted,
// and the client then sends more. So a leader accepts about as much as it has committed in the last
// one or two election timeouts, whatever the speed of its links and disks is. It accepts a burst on
// top of that, so the limit grows with each round trip while the cluster keeps up.
#pragma once

#include <cstdint>

#include "core/base/time.h"

namespace wavetank {

// While the oldest uncommitted entry is older than the minimum election timeout, the burst is this
// many times smaller. It is not zero, so that a slow disk still gets many small commands at once.
inline constexpr uint64_t kBurstsOfOldBacklog = 16;

// The sum of the bytes that were added in the present period and in the one before.
class RecentBytes {
 public:
    void add(uint64_t bytes, Instant now, Duration period) {
        // Before the first period, a clock may be below zero.
        if (now < began_ || now - began_ >= period) {
            before_ = sum(now, period);
            present_ = 0;
            began_ = now;
        }
        present_ += bytes;
    }
    uint64_t sum(Instant now, Duration period) const {
        const Duration age = now - began_;
        return age < period ? before_ + present_ : age - period < period ? present_ : 0;
    }
    friend bool operator==(const RecentBytes&, const RecentBytes&) = default;

 private:
    Instant began_;  // the present period
    uint64_t present_ = 0;
    uint64_t before_ = 0;
};

}  // namespace wavetank
