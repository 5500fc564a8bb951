// The recordings of `torture`: its servers record in the folders of LocalCluster::recording_of. At
// the end these are replayed, and then removed, or moved to a new folder "recording-N" beside them.
#pragma once

#include <optional>
#include <string>

#include "sim/record/run_record.h"
#include "tools/cluster/local_cluster.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// Servers record from their next start on, with room for a test of this length. Older recordings
// are moved away.
std::optional<Error> begin_recordings(const Program& program, LocalCluster& cluster, Duration span);
// Those of servers that do not run.
void remove_recordings(const LocalCluster& cluster);

struct TortureReplay {
    Verdict verdict = Verdict::Unknown;
    std::string words;  // the verdict, and the oracle of a failure: "fail (vote truth)"
    int signal = 0;     // that has ended the replay
};
// Replays the recordings, and prints the result. They are kept if `history` is not Pass, or if the
// replay fails. Requires that the servers have ended, and that no SignalGuard exists.
TortureReplay replay_torture(const Program& program, const LocalCluster& cluster, Verdict history);

}  // namespace wavetank
