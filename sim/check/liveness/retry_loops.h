// Finds two servers of a library that repeat one exchange during the recovery, while the one that
// is behind gets no further. On fast links, such a loop can take most events of a whole search.
//
// A loop alone proves nothing: a correct Raft may poll until one of its own timers ends. So it does
// not fail the run. Its link gets a small delay instead, until something
// changes, and the run reaches the same deadline in a small part of the events. The loop may be
// real work, such as a snapshot in many pieces. So at the deadline it gets a trial without the
// delay. If it then takes more messages than such work can need, neither timers nor work end it.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/setup/setup.h"
#include "sim/world/world.h"

namespace wavetank {

class RetryLoops {
 public:
    // `world` must outlive this object.
    RetryLoops(const Setup& setup, World& world);

    // The cluster has made progress, so no earlier message counts.
    void start_again();
    // To be called often. Without `may_delay` it changes nothing in the world.
    void follow(bool may_delay);
    // Since `start_again`.
    bool has_delayed() const { return has_delayed_; }
    // Ends all delays. There are no new loops with a delay until `start_again`. `data_bytes` is the
    // most that a server may have to fetch.
    void begin_trial(uint64_t data_bytes);
    // If all loops have just outlasted their trial: since when they go on. They are delayed again.
    std::optional<Instant> end_trial();
    // True if a loop costs so much in spite of its delay that no deadline can be reached.
    bool outgrows_delay() const;
    // The longest loop with a server that may be behind; empty if there is none.
    std::string words() const;

 private:
    using Progress = std::array<uint64_t, 4>;
    struct Pair {
        Network::Direction link;
        Progress progress = {};
        // Messages on the link, in both directions:
        uint64_t at_change = 0;
        uint64_t at_look = 0;
        std::optional<uint64_t> end_of_trial = {};
        uint64_t bytes_at_loop = 0;  // of all links
        Instant changed = {};
        Instant looked = {};
        std::set<std::string> seen = {};  // descriptions of the last few messages
        bool is_loop = false;
        Duration delay = {};
        Instant delayed = {};  // when that was set
    };
    uint64_t messages(const Pair& pair) const;
    Progress progress_of(const Pair& pair) const;
    bool has_new_message(Pair& pair) const;
    void start_again(Pair& pair);
    void set_delay(Pair& pair, Duration delay);

    World& world_;
    Duration first_delay_;  // zero: the links are slow enough
    const Duration heartbeat_interval_;
    std::vector<Pair> pairs_;
    uint64_t bytes_at_end_of_trial_ = 0;  // of all links
    bool has_delayed_ = false;
    bool has_stopped_ = false;
};

}  // namespace wavetank
