// Somebody else's Raft for one run, as the simulator sees it: it makes servers, and says what it
// has checked by itself. Only this folder knows how a library differs from an executable.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/system/wavetank_system.h"
#include "sim/hosting/executable.h"
#include "sim/world/capabilities.h"
#include "sim/world/command_runner.h"
#include "sim/world/node.h"

namespace wavetank {

class Agenda;
struct ExecutableFacts;  // trial.h

class HostedSystem {
 public:
    struct Source {
        const std::string& library;    // its file; only used if there is no executable
        const Executable& executable;  // with an empty command: none
        const std::string& upgrade;    // the file or command for later starts; empty: the same
        const LibraryExports& exports;
        const std::optional<ExecutableTraits>& traits;
        // May be null. It is complete when the system is destroyed.
        ExecutableFacts* facts = nullptr;
    };
    // Null if `source` names no system. Requires that a trial has accepted it (trial.h); if it has
    // changed since, the process ends. The constructors of a library's globals draw from `seed`.
    static std::unique_ptr<HostedSystem> open(const Source& source, uint64_t seed);

    HostedSystem() = default;
    virtual ~HostedSystem() = default;
    HostedSystem(const HostedSystem&) = delete;
    HostedSystem& operator=(const HostedSystem&) = delete;

    // For Node::Setup::server: the servers of one world. This object must outlive them.
    virtual Node::MakeServer servers() const = 0;
    // Call it before the servers start, and destroy the result before them. Null for a library.
    virtual std::unique_ptr<CommandRunner> commands(World&, Agenda&) { return nullptr; }
    // As wavetank_checks, for the end of the run. This object owns the texts.
    virtual std::vector<wt_check> checks() = 0;
    // Why nothing in this run or in the trial has proved that it has this capability; or null.
    virtual const char* doubt_about(bool Capabilities::* /*capability*/) const { return nullptr; }
};

}  // namespace wavetank
