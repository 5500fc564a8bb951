// A new cluster that begins with a saved state. Each of its first members starts from the same
// snapshot, which ends with one more entry than the state has: an entry of a new term that names
// the new members. Its digest depends on the state, the members and the number of the cluster. So
// servers that were given different ones find two histories, and stop.
#pragma once

#include <cstdint>
#include <optional>

#include "core/backup/saved_state.h"
#include "core/storage/store.h"

namespace wavetank {

struct NewCluster {
    uint64_t number = 0;
    Configuration members;
    Term after_term;  // its terms are above this one, and above that of the state
};

// What each of its first members has on its disk. `state.data` is the data of the snapshot.
Recovered founder_of(const NewCluster& cluster, const SavedState& state);

// Replaces everything in the store by that, and makes it the store of `server` in the new cluster.
// This is one step: after a crash or an error the store is the new one, or as it was. Requires that
// the store was recovered, and that its log does not go beyond `state`.
std::optional<Error> found(Store& store, ServerId server, const NewCluster& cluster,
                           const SavedState& state);

}  // namespace wavetank
