// Slow is not stuck. A time limit that the user has not written starts again whenever the cluster
// is seen at work, whatever its Raft is:
//
//   - a server that is behind has stored, committed or applied more than ever before;
//   - a link of limited bandwidth delayed messages for much of the time, or its queue overflowed;
//   - a disk of limited bandwidth was busy.
//
// A cluster that is stuck shows none of these, even if it repeats the same work for ever.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sim/network/storm_watch.h"
#include "sim/record/history.h"
#include "sim/setup/setup.h"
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
    // The most that a server has reached since its start.
    struct Reached {
        uint64_t starts = 0;
        Term cut_in;  // the term in which its log last became shorter
        LogIndex last;
        LogIndex commit;
        LogIndex applied;
        std::pair<Term, LogIndex> transfer;  // of a snapshot that is arriving
        uint64_t snapshot_bytes = 0;
    };
    WAVETANK_RARE void look(const World& world);
    bool is_congested(const World& world);
    bool catches_up(const World& world);
    bool catches_up(const Node& node, Reached& most) const;

    const Duration period_;
    Instant next_look_;
    std::optional<Instant> seen_at_;
    // At the previous look:
    Network::Congestion congestion_;
    std::vector<Reached> reached_;  // by position
    LogIndex wanted_;               // the end of the log that every server should get
};

// An estimate of the size of a log or a snapshot that has all writes.
uint64_t written_bytes(const History& history);

// True if the time stands still, but the servers have so many pieces of data that copying them can
// take these events. Then a loop cannot be told from work that ends.
bool data_explains(const StormWatch::Alarm& alarm, const World& world, const History& history);

// Another Raft shows no progress while a snapshot arrives. True if one of its servers is behind,
// and so much was written that a snapshot in small pieces can take longer than the default
// stuck_time.
bool may_hide_transfer(const Setup& setup, const World& world, const History& history);

}  // namespace wavetank
