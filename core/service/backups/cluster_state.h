// Gets the state of a running cluster: from its leader, or else from the memory of servers that
// have lost their disks (core/tcp/last_copy.h).
#pragma once

#include "core/backup/continuity.h"

namespace wavetank {

struct Deployed;

// The state, with every command that was answered before this call. Each request may take
// `patience`. Blocks.
Result<SavedState> download_state(const Deployed& cluster, Duration patience);

struct ClusterState {
    SavedState state;
    ServerId rescued_from = {};  // zero: the cluster has a leader
    bool is_complete = true;     // false: other servers may have answered later commands
    std::vector<ServerHistory> servers = {};
};
// The same with its origin, and also without a leader. `earlier` is the last entry of the
// backup with which the state will be compared.
Result<ClusterState> state_for_backup(const Deployed& cluster, Duration patience,
                                      LogIndex earlier = {});

}  // namespace wavetank
