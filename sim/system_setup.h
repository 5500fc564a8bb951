// Servers of a shared library (core/system) instead of our own core.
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

    bool empty() const { return library.empty(); }
};

}  // namespace wavetank
