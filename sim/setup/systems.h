// What servers of a library (core/system) can take part in. Some faults, and logs from before the
// run, are only for our own core.
#pragma once

#include <string>

#include "sim/setup/setup.h"

namespace wavetank {

// What this scenario needs and such servers do not have, in words; empty if there is nothing.
// Random faults count only if without_own_faults() has left out all of them.
std::string needs_own_core(const Setup& setup);
// What its questions about single servers and keys need, and its servers or its application do not
// have; empty if there is nothing. Such a scenario cannot be judged.
std::string needs_for_single_servers(const Setup& setup);
// Removes the random faults that are only for our own core, and notes their names.
void without_own_faults(Setup* setup);
// The same for all of a random setup: afterwards it needs nothing that such servers do not have.
void without_own_parts(Setup* setup);
// The first step that needs a leadership transfer; null if there is none.
const Step* step_with_transfers(const Setup& setup);
// If servers lose their disks, adds others that can take their places (sim/fault/replacements.h).
void add_waiting_servers(Setup* setup);
// If the system is a whole key-value store, clients use only the operations that it has.
void fit_clients_to_store(Setup* setup);

}  // namespace wavetank
