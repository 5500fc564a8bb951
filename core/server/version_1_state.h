// The replicated state of release 82b04be. Its limits for sessions came from the options of each
// server, not from the log, and it had no limit for the bytes of replies. Its time was the highest
// Entry::time so far. SessionTable::advance_as_version_1 applies its entries by these rules.
//
// Its snapshots: u64 time, then as in sessions.h from the number of sessions on.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/server/session_limits.h"

namespace wavetank {

// The limits that make a table behave like one of that release with these options.
SessionLimits limits_of_version_1(const SessionLimits& options);

// The same state in today's format. Nothing if its sessions are invalid, or exceed the options.
std::optional<std::string> convert_snapshot_of_version_1(std::string_view data,
                                                         const SessionLimits& options);

}  // namespace wavetank
