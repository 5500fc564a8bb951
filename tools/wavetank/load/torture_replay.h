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

// Ask this before the servers start. The recordings of such a cluster cannot be complete.
bool has_run_before(const LocalCluster& cluster);

struct TortureReplay {
    Verdict verdict = Verdict::Unknown;  // of the whole test
    std::string words;  // the result of the replay alone, such as "fail (vote truth)"
    int signal = 0;     // that has ended the replay
};
// Replays the recordings, prints the result, and lets the tally judge it together with the `run`.
// The recordings are kept unless that gives Pass. Requires that the servers have ended, and that no
// SignalGuard exists.
TortureReplay replay_torture(const Program& program, const LocalCluster& cluster, Verdict run,
                             bool has_past);

}  // namespace wavetank
