// Slack: the time that a server adds to its timeouts while elections are slow. It measures how long
// its vote waits for an answer, which includes turns, disks and links, whichever is slow. A split
// vote on quick machines is answered at once, and so adds nothing.
#pragma once

#include <cstdint>

#include "core/base/inlining.h"
#include "core/base/time.h"
#include "core/raft/options.h"

namespace wavetank {

// A slack is at most so many maximum election timeouts. This bounds the first failover after the
// machines have become quick again.
inline constexpr int64_t kTimeoutsOfSlackMax = 4;
// An election timeout gets less than so many slacks: one, and more by the server's turn.
inline constexpr int64_t kSlacksPerTimeoutMax = 3;

class Slack {
 public:
    Duration time() const { return time_; }
    bool is_idle() const { return voted_at_ == Instant::never() && time_ == Duration{}; }
    // The server has a new term or vote. Never: it has not voted in this term.
    void voted(Instant at) { voted_at_ = at; }
    // A voter or the leader of this term is heard. Returns false if that was not the first time
    // since the vote.
    WAVETANK_RARE bool answered(Instant now, const Options& options);
    // A leader and its followers have kept in touch for `passed`, last with a pause of `gap`. The
    // slack shrinks, but stays large enough for such pauses.
    struct Contact {
        Duration passed;
        Duration gap;
    };
    WAVETANK_RARE void wear_off(const Contact& contact, const Options& options);
    // For the election timeout of the server that is number `turn` of `servers`. Random timeouts
    // would split the votes, so the servers take turns.
    Duration before_campaign(uint64_t turn, uint64_t servers) const {
        const Duration share = time_ * (kSlacksPerTimeoutMax - 1) / static_cast<int64_t>(servers);
        return time_ + share * static_cast<int64_t>(turn % servers);
    }
    friend bool operator==(const Slack&, const Slack&) = default;

 private:
    Duration time_;
    Instant voted_at_ = Instant::never();  // never: no vote waits for its answer
};

}  // namespace wavetank
