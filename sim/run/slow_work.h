// Slow is not stuck. The time limits of the service and of the recovery do not grow with the data
// that a scenario moves. So this notes when the cluster was last seen waiting for data:
//
//   - a link of limited bandwidth delayed messages for much of the time, or its queue overflowed;
//   - a disk of limited bandwidth was busy;
//   - a server stored more of the log or of a snapshot, but still lacks older entries.
//
// The last case counts only for our own core, whose oracles check that it sends as fast as it may.
// A cluster that is stuck shows none of these.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/network/storm_watch.h"
#include "sim/record/history.h"
#include "sim/world/world.h"

namespace wavetank {

class SlowWork {
 public:
    // It looks at most once in each `period`.
    explicit SlowWork(Duration period) : period_(period) {}

    // To be called often. It changes nothing in the world.
    void follow(const World& world, Instant now) {
        if (now >= next_look_) look(world);
    }
    // Until when a wait with this limit is explained; the beginning of the run if it never was.
    Instant explains_until(Duration limit) const {
        return seen_at_ ? *seen_at_ + limit : Instant();
    }

 private:
    struct Stored {
        LogIndex last;
        uint64_t snapshot_bytes = 0;  // of one that is arriving
    };
    WAVETANK_RARE void look(const World& world);
    bool is_congested(const World& world);
    bool catches_up(const World& world);

    const Duration period_;
    Instant next_look_;
    std::optional<Instant> seen_at_;
    // At the previous look:
    Network::Congestion congestion_;
    std::vector<Stored> stored_;  // by position
    LogIndex wanted_;             // the end of the log that every server should get
};

// True if the time stands still, but the servers have so many pieces of data that copying them can
// take these events. Then a loop cannot be told from work that ends.
bool data_explains(const StormWatch::Alarm& alarm, const World& world, const History& history);

}  // namespace wavetank
