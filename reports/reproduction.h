// The commands that reproduce a run. The reader copies them from a report into a shell.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "reports/session.h"

namespace wavetank {

// A path as a word of a command: quoted for a shell, and not to be taken for an option.
std::string path_word(const std::string& path);

// The folder to which the paths of these commands are relative, on one line. A file that has
// commands must name it.
std::string folder_of_commands();

// A command that runs the same scenario and seed again, with the same verdict. For example
// "wavetank run scenarios/x.textproto --seed 7".
std::string reproduction_command(const Session& session, const RunEntry& entry);

// The beginning of every command that replays the run, for example "wavetank replay 7
// scenarios/x.textproto".
std::string replay_command_line(const Session& session, const RunEntry& entry);

// A command that may be useful to the reader of a result, and its purpose.
struct NextCommand {
    std::string_view label;    // for a result, for example "events"
    std::string purpose = {};  // for example "what led to it"
    std::string command;
};
inline constexpr std::string_view kPageLabel = "page";
inline constexpr std::string_view kAgainLabel = "again";
// The commands for a run that did not pass, the most useful one first.
std::vector<NextCommand> explaining_commands(const Session& session, const RunEntry& entry);

// For --details: those commands for the first cause, or the one for new seeds.
std::string next_commands(const Session& session);

// Text for the file next to the record: the same commands, and one that compares the digest.
std::string reproduction_guide(const Session& session, const RunEntry& entry);

}  // namespace wavetank
