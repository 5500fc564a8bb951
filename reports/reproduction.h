// The commands that reproduce a run. The reader copies them from a report into a shell.
#pragma once

#include <string>
#include <vector>

#include "reports/session.h"

namespace wavetank {

// A path as a word of a command: quoted for a shell, and not to be taken for an option.
std::string path_word(const std::string& path);

// A command that runs the same scenario and seed again, with the same verdict. For example
// "wavetank run scenarios/x.textproto --seed 7".
std::string reproduction_command(const Session& session, const RunEntry& entry);

// The beginning of every command that replays the run, for example "wavetank replay 7
// scenarios/x.textproto".
std::string replay_command_line(const Session& session, const RunEntry& entry);

// A command that may be useful to the reader of a result, and its purpose.
struct NextCommand {
    std::string purpose;  // for example "what led to it"
    std::string command;
};
inline constexpr char kExplain[] = "the faults that it needs, and a page with all logs";
// The commands for a run that did not pass, the most useful one first.
std::vector<NextCommand> explaining_commands(const Session& session, const RunEntry& entry);

// Text for the file next to the record: the same commands, and one that compares the digest.
std::string reproduction_guide(const Session& session, const RunEntry& entry);

// True if the process died or hung. Then there is no digest, and a replay would die or hang, too.
bool died(const RunRecord& record);
// The finding that says so; null if there is none.
const Finding* death_in(const RunRecord& record);

// The finding of a run that a limit of the tool or of the machine has ended; null if there is none.
const Finding* limit_in(const RunRecord& record);
// False if the run did not come to its end in one of these ways.
bool has_digest(const RunRecord& record);

// The oracle name and the sites of such limits.
inline constexpr const char* kLimitOracle = "judgement";
inline constexpr const char* kTimeoutSite = "timeout";
inline constexpr const char* kMemorySite = "memory";
inline constexpr const char* kStoppedSite = "stopped";  // from outside, or it could not start
// The oracle name in the finding for a step of a scenario that failed.
inline constexpr const char* kTimelineOracle = "timeline";
// The oracle names in the findings for a worker process that died or hung.
inline constexpr const char* kCrashOracle = "crash";
inline constexpr const char* kHangOracle = "hang";
// The oracle name in the finding for two runs that should be equal but are not.
inline constexpr const char* kDeterminismOracle = "determinism";

}  // namespace wavetank
