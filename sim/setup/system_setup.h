// Servers of a shared library (core/system), or real processes, instead of our simulated core.
#pragma once

#include <string>
#include <vector>

namespace wavetank {

struct SystemSetup {
    std::string library;  // empty: our own core
    std::string upgrade;  // what a server runs after a restart; empty: the same
    // What it has of the optional functions.
    bool takes_orders = false;  // membership changes, leadership transfers and snapshots
    bool shows_log = false;
    bool is_store = false;  // with a state machine of its own
    bool handles_disk_errors = false;
    bool handles_disk_damage = false;
    // The names of the scenario's random faults that it cannot have (without_own_faults).
    std::vector<std::string> faults_left_out = {};

    // Our own core in real processes (sim/setup/real_servers.h), on these hosts or else on this
    // machine.
    bool real = false;
    std::vector<std::string> hosts = {};
    // What the scenario needs and real servers do not have, with its line; empty: nothing.
    std::string not_real = {};

    // True if there is no library.
    bool empty() const { return library.empty(); }
};

}  // namespace wavetank
