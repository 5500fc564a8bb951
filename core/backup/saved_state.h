// The replicated state after one entry, apart from any server: what a backup holds, and what a new
// cluster begins with.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/backup/origin.h"
#include "core/base/result.h"
#include "core/raft/durable.h"
#include "core/server/replicated_state.h"

namespace wavetank {

struct SavedState {
    std::string application;            // Machine::chosen_name
    LogBase last;                       // the last entry whose effects it contains
    std::string data;                   // as in a snapshot (core/server/replicated_state.h)
    std::optional<Origin> origin = {};  // unknown up to release 0.3.0
};

// Loads it into `state`. An error if it is of another application, or of a newer release of it.
std::optional<Error> load_saved(const SavedState& saved, ReplicatedState& state);

// Called for each entry after it was applied.
using Replayed = std::function<void(LogIndex index, const Entry& entry, bool executed)>;

// The state after the last entry of a stopped server, committed or not: nobody can tell any more.
// `snapshot` is the data of its snapshot, and `state` is new. An error if the server has nothing.
Result<SavedState> replay(const Recovered& disk, std::string_view snapshot, ReplicatedState& state,
                          const Replayed& replayed = {});

}  // namespace wavetank
