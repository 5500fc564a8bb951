// How long a round trip may take, and how long a cluster may take to serve its clients again after
// the last fault.
#pragma once

#include "core/base/time.h"
#include "sim/setup/setup.h"

namespace wavetank {

// The longest times of the parts of an exchange between two servers, if no message is lost.
struct RoundTrip {
    Duration link;    // one way
    Duration queue;   // one way, in a link of limited bandwidth
    Duration disk;    // one write
    Duration turns;   // of both processors
    Duration client;  // one way between a client and a server

    // Both messages and a write on both disks, while no queue is full.
    Duration unloaded() const { return (link + disk) * 2 + turns; }
    Duration total() const { return unloaded() + queue * 2; }
    Duration with_client() const { return total() + client * 2; }
    // From a client's request to its answer, in a healthy cluster. Both disks write at once.
    Duration command() const { return unloaded() - disk + client * 2; }
};
// Between servers that have no links or disk of their own.
RoundTrip usual_round_trip(const Setup& setup);
// Between any two servers.
RoundTrip slowest_round_trip(const Setup& setup);

// An election needs a timeout (longer with a low priority) and three exchanges: pre-votes, votes,
// and the first commit. Votes can split, and then another random timeout follows. Five split votes
// in a row are very unlikely, so this allows for five. At the end, the lease of an earlier leader
// may still have to expire.
Duration recovery_time(const Setup& setup);

}  // namespace wavetank
