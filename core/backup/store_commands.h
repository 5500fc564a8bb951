// What `restore` and `recover` do with the open store of a server. They have no files and no clock,
// so the simulator runs them, too. Both can be repeated after an interruption.
#pragma once

#include <functional>
#include <optional>

#include "core/backup/founding.h"

namespace wavetank {

struct StoppedServer {
    ServerId id;
    Store& store;
    const Recovered& disk;  // what the store has recovered
    std::size_t piece_bytes = kFoundingPieceBytes;
};

// Makes it a first member of `cluster`. Returns false, and changes nothing, if it has other data.
// `prepare` is called before an empty store gets the state.
Result<bool> restore_store(const StoppedServer& server, const NewCluster& cluster,
                           const SavedState& backup, const Machine& machine,
                           const std::function<std::optional<Error>()>& prepare = {});

// `replay`, with the snapshot of the store. Changes nothing.
Result<SavedState> replay_store(const StoppedServer& server, ReplicatedState& state,
                                const Replayed& replayed = {});

// Makes it the only member of the cluster `number`. `saved` is the result of replay_store.
Result<NewCluster> recover_store(const StoppedServer& server, uint64_t number,
                                 const SavedState& saved, const Machine& machine, Instant now);

}  // namespace wavetank
