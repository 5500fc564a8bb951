// Judges a real run by its recordings, for the commands that have started the servers.
#pragma once

#include <string>
#include <vector>

#include "core/application/machine.h"
#include "core/base/build_info.h"
#include "core/base/result.h"
#include "sim/record/run_record.h"

namespace wavetank {

struct RecordingsReplay {
    std::string program = "wavetank";  // its name in commands
    BuildInfo build = {};              // of this program; without it, all recordings count as ours
    std::string page = {};             // the file for the page of a failure; empty: none
    int* signal = nullptr;             // receives SIGINT or SIGTERM, if one has ended the replay
};

// Replays the recordings under the oracles of safety, in a worker process. The verdict is Fail for
// a finding, a crash or a turn that differs, and Unknown if the recordings are not complete. A
// failure has its story. An error if a folder has no recording, or one of another application.
// Requires the same as run_in_workers, and that no SignalGuard exists.
Result<RunRecord> replay_recordings(const std::vector<std::string>& folders,
                                    const MakeMachine& machine, const RecordingsReplay& how = {});

}  // namespace wavetank
