// Servers of a shared library (core/system) or an executable (sim/hosting/exec), or real processes,
// instead of our simulated core.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/hosting/executable.h"
#include "sim/record/run_record.h"
#include "sim/world/capabilities.h"

namespace wavetank {

struct SystemSetup {
    std::string library;  // the file of --system, which may also describe the executable
    // The library or the command that a server runs after a restart; empty: the same.
    std::string upgrade;
    LibraryExports exports = {};
    // What was removed from the scenario, because the library cannot do it (systems.h).
    std::vector<Unmet> left_out = {};

    // Our own core in real processes (sim/setup/real_servers.h), on these hosts or else on this
    // machine.
    bool real = false;
    std::vector<std::string> hosts = {};
    // What the scenario needs and real servers do not have, with its line; empty: nothing.
    std::string not_real = {};

    Executable executable = {};
    std::optional<ExecutableTraits> traits = {};  // nothing before its trial run, which runs need
    RealInputs inputs = {};                       // these two: of the executable
    ServerTimes times = {};

    bool is_executable() const { return !executable.command.empty(); }
    // True for our own core.
    bool empty() const { return library.empty() && !is_executable(); }
    Capabilities can() const {
        if (real) return capabilities_of_real_servers(hosts.empty());
        if (is_executable()) return capabilities_of_executable(traits.value_or(ExecutableTraits()));
        return empty() ? capabilities_of_own_core() : capabilities_of_library(exports);
    }
};

}  // namespace wavetank
