// Servers that are real processes (tools/real), as a run sees them. The run is the usual
// one: the same timeline, faults, clients and checks of their history. Only its events wait for the
// real clock, its links between servers are mirrored to real ones, and what it knows of a server is
// that server's last status.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/backup/saved_state.h"
#include "sim/observe/findings.h"
#include "sim/record/history.h"
#include "sim/setup/timing.h"
#include "sim/world/node.h"

namespace wavetank {

inline constexpr const char* kMachineMayBeSlow = "this machine may be too slow or too busy";

class RealServers : public Timing {
 public:
    // For Node::Setup::server.
    virtual std::unique_ptr<HostedServer> make(Node& node) = 0;

    // --- A new cluster; all servers must be down, and stay so. Nothing if there is a problem() ---
    struct Founding {
        SavedState source;                 // what it must begin with
        Instant complete_until;            // `source` must have all that was answered before
        std::vector<SavedState> on_disks;  // of its first members
    };
    // Replaces all data by this backup, which was begun at this time.
    virtual std::optional<Founding> restore(const SavedState& backup, Instant began) = 0;
    // Makes this server the only member, and removes the data of the others.
    virtual std::optional<Founding> recover_from(uint32_t position) = 0;

    // For Setup::judged_by_log: judges the history by the log of a server. Returns why it cannot;
    // usually that is empty.
    virtual std::string judge_by_log(const History& history, Findings& findings) = 0;
};

}  // namespace wavetank
