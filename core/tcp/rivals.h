// Finds a second cluster with our number, as two recoveries make it. Raft cannot: a leader speaks
// only to its members. So each leader also tells the other servers of its file that it leads.
//
// A leader that was deposed, and has not noticed it, makes such a claim too. But it steps down
// within an election timeout. So claims prove a split if they go on for longer, while we lead all
// the time. The leader with fewer voters then stops; of equal ones, that with the later term.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

struct LeaderClaim {
    ServerId server;
    Term term;
    uint8_t voters = 0;
};

class Rivals {
 public:
    // `timeout`: the longest election timeout.
    explicit Rivals(Duration timeout) : timeout_(timeout) {}

    struct Split {
        bool we_stop = false;
        std::string words;
    };
    // We lead as `ours` says. Returns a split when it is proven; once for a pair of terms.
    // `always_alone`: we have founded the cluster, and are its only member; no other server can
    // lead it without us, so the first claim is a proof.
    std::optional<Split> hear(const LeaderClaim& theirs, const LeaderClaim& ours, bool always_alone,
                              Instant now);

 private:
    struct Series {
        Term theirs;
        Term ours;
        Instant first;
        Instant last;
        bool told = false;
    };
    const Duration timeout_;
    std::map<ServerId, Series> series_;
};

}  // namespace wavetank
