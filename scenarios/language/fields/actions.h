// The actions in the steps of a timeline.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/config/block.h"
#include "core/config/tree.h"
#include "sim/setup/setup.h"

namespace wavetank {

// Reads the action of a step. Returns nothing for `wait` and for a step without action. Not for
// `repeat`. Requires that servers, disks and networks in `setup` have been read.
std::optional<Action> read_action(const Block& step, const Setup& setup);

struct PrintedAction {
    const char* name;
    // A description for people: "crash {target}". The names in braces are fields that contain
    // targets.
    const char* words;
    TextTree block;
};
// `network` must be the one with which the action was read.
PrintedAction print_action(const Action& action, const LinkQuality& network);

// The storage that a fault of disks needs.
struct NeededStorage {
    StorageKind kind;
    const char* name;   // in scenario files
    const char* words;  // for people
};
inline constexpr NeededStorage kNeedsSqlite{StorageKind::Sqlite, "SQLITE", "SQLite"};
inline constexpr NeededStorage kNeedsLogFiles{StorageKind::LogFiles, "LOG_FILES", "log files"};
// An error: no server has what this fault needs.
std::string no_server_with(const NeededStorage& needed, std::string_view fault);
// Servers with log files have SQLite, too.
std::set<ServerId> servers_with(const NeededStorage& needed, const Setup& setup);

}  // namespace wavetank
