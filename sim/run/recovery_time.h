// How long a cluster may take to serve its clients again after the last fault.
#pragma once

#include "core/base/time.h"
#include "sim/setup/setup.h"

namespace wavetank {

// The longest time for one exchange between any two servers: both messages, a write on both disks,
// and the wait in the queue of a slow link.
Duration slowest_exchange(const Setup& setup);

// An election needs a timeout (longer with a low priority) and three exchanges: pre-votes, votes,
// and the first commit. Votes can split, and then another random timeout follows. Five split votes
// in a row are very unlikely, so this allows for five. At the end, the lease of an earlier leader
// may still have to expire.
Duration recovery_time(const Setup& setup);

// The part of an exchange that the processors take.
Duration turns_of_exchange(const Setup& setup);

}  // namespace wavetank
