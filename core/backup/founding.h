// A new cluster that begins with a saved state. Each of its first members starts from the same
// snapshot, which ends with one more entry than the state has: an entry of a new term that names
// the new members. Its digest depends on the state, the members and the number of the cluster. So
// servers that were given different ones never mix them: one with an older state has no vote until
// it has got the newer one, and one with another state of that age stops.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/backup/saved_state.h"
#include "core/env/administration.h"
#include "core/storage/store.h"

namespace wavetank {

struct NewCluster {
    uint64_t number = 0;
    Configuration members;
    Term after_term;       // its terms are above this one, and above that of the state
    Term first_term = {};  // this server begins at least with it; it may differ between servers
};

// Applications use terms as fencing tokens. The old cluster may have reached higher terms than its
// saved state shows, so a new cluster leaves out this many.
inline constexpr uint64_t kTermsLeftOut = 1'000'000;
// Other clusters may have begun with the same state, and only a clock can tell which is later. So a
// new cluster also begins with at least this term: the microseconds since 1970. No cluster elects
// as often, and a double holds the number exactly.
Term term_of_time(Instant since_1970);
// For how long a command must wait, so that the clock has passed the terms that it has left out.
Duration wait_after_founding(const NewCluster& cluster, Instant now);

// The cluster that `restore` makes of a backup, and the one that `recover` makes of a server.
NewCluster restored_cluster(uint64_t number, const Configuration& members, const SavedState& backup,
                            Instant now);
NewCluster recovered_cluster(uint64_t number, ServerId survivor, Term its_term, Instant now);

// What the other servers answer before a recovery.
struct OtherServers {
    uint64_t old_number = 0;
    std::vector<ServerStatus> of_old;
    uint64_t new_number = 0;
    std::vector<ServerStatus> of_new;
};
// An error if the old cluster needs no recovery, or if the new one exists already.
std::optional<Error> refuse_recovery(const OtherServers& others);

// What each of its first members has on its disk. `state.data` is the data of the snapshot.
Recovered founder_of(const NewCluster& cluster, const SavedState& state);

inline constexpr std::size_t kFoundingPieceBytes = std::size_t{256} << 10;
// Replaces everything in the store by that, and makes it the store of `server` in the new cluster.
// This is one step: after a crash or an error the store is the new one, or as it was. Requires that
// the store was recovered, and that its log does not go beyond `state`.
std::optional<Error> found(Store& store, ServerId server, const NewCluster& cluster,
                           const SavedState& state, std::size_t piece_bytes = kFoundingPieceBytes);

}  // namespace wavetank
