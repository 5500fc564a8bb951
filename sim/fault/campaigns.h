// Makes chosen servers the first ones whose election timers fire. The core has no input for that,
// so this works with clocks alone, and pre-vote and leader stickiness (thesis 4.2.3) still apply:
// - The clock of a chosen server jumps beyond its election timeout.
// - A follower whose leader cannot reach it any more would refuse its vote for a while. Its clock
//   skips that time, and then stops for as long, so that its own timer fires no earlier.
// - If the pre-vote only tells a chosen server of a newer term, its timer fires again.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "sim/fault/ongoing_faults.h"
#include "sim/world/agenda.h"

namespace wavetank {

class Campaigns {
 public:
    // All must outlive this object. Its functions require Capabilities::shows_core.
    Campaigns(World& world, Agenda& agenda, OngoingFaults& ongoing)
        : world_(world), agenda_(agenda), ongoing_(ongoing) {}

    // Null if this server can campaign.
    const char* why_not(uint32_t position) const;
    void begin(const std::vector<uint32_t>& positions);
    // To be called after each event while under_way() is true.
    void look();
    bool under_way() const { return !pre_votes_.empty(); }

 private:
    struct PreVoteRound {
        Term term;
        Instant until;
    };
    struct StoppedClock {
        OngoingFaults::Fault freeze;
        Instant until;
        Instant deadline;  // of the server; each message of a leader changes it
    };
    void fire_timer(uint32_t position);
    bool has_lost_leader(const Node& node) const;
    void skip_stickiness(uint32_t position);

    World& world_;
    Agenda& agenda_;
    OngoingFaults& ongoing_;
    std::map<uint32_t, PreVoteRound> pre_votes_;  // both by position
    std::map<uint32_t, StoppedClock> stopped_;
};

}  // namespace wavetank
