// A server as it is shipped, in the words of its user (docs/executables.md). These are the options
// --exec, --client and so on, or the block `executable` of a scenario.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace wavetank {

struct Executable {
    std::string command = {};  // with placeholders; empty: the system is no executable
    std::string client = {};   // "PROTOCOL:PORT"; empty: the default
    std::string client_command = {};
    std::vector<std::string> http = {};     // "NAME=TEMPLATE"
    std::vector<std::string> status = {};   // patterns of log lines
    std::vector<std::string> folders = {};  // real ones, besides the current directory
    // The user's own commands (docs/workloads.md).
    std::vector<std::string> setups = {};
    std::vector<std::string> workloads = {};
    std::vector<std::string> faults = {};
    std::vector<std::string> checks = {};

    friend bool operator==(const Executable&, const Executable&) = default;
};

// With the names of their options and fields.
inline constexpr std::pair<const char*, std::vector<std::string> Executable::*> kOwnCommands[] = {
    {"setup", &Executable::setups},
    {"workload", &Executable::workloads},
    {"fault", &Executable::faults},
    {"check", &Executable::checks}};

// Wavetank's own clients stay away.
inline constexpr std::string_view kNoClient = "none";

// The client of a Maelstrom node. ":n0" or ":n1" may follow, as the name of the first one.
inline constexpr std::string_view kMaelstromClient = "maelstrom";

// False for a Maelstrom node whose command has no {dir}. A crash would erase all that it knows.
inline bool has_disk(const Executable& executable) {
    return !executable.client.starts_with(kMaelstromClient) ||
           executable.command.find("{dir}") != std::string::npos;
}

// The values of the placeholders with these names.
struct TimeoutPlaceholders {
    int64_t election_ms;
    int64_t heartbeat_ms;
};
inline TimeoutPlaceholders placeholders_for(Duration election_timeout, Duration heartbeat) {
    // Some servers refuse an election timeout of fewer heartbeats.
    constexpr int64_t kHeartbeatsMin = 5;
    const int64_t milli = milliseconds(1).nanos;
    const int64_t election_ms = std::max(election_timeout.nanos / milli, kHeartbeatsMin);
    return {election_ms,
            std::clamp<int64_t>(heartbeat.nanos / milli, 1, election_ms / kHeartbeatsMin)};
}

// How long the servers have needed in the trial run, rounded up. Zero: the timeouts of a scenario
// explain it.
struct ServerTimes {
    Duration start = {};     // until the first answer
    Duration failover = {};  // until the next answer, when the leader is gone

    friend bool operator==(const ServerTimes&, const ServerTimes&) = default;
};

// Digests of what a run depends on besides its seed. Empty: not known.
struct RealInputs {
    std::string files = {};
    std::string processor = {};

    friend bool operator==(const RealInputs&, const RealInputs&) = default;
};

}  // namespace wavetank
