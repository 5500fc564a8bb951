// Fits a scenario to the servers of a library (core/system), which cannot take part in everything.
#pragma once

#include "sim/setup/setup.h"

namespace wavetank {

// Removes the random faults that the system cannot have, and notes them as left out.
void leave_out_impossible_faults(Setup* setup);
// The same for all of a random setup: afterwards it needs nothing that such servers do not have.
void leave_out_impossible_parts(Setup* setup);
// The first step that needs a leadership transfer; null if there is none.
const Step* step_with_transfers(const Setup& setup);
// If servers lose their disks, adds others that can take their places (sim/fault/replacements.h).
void add_waiting_servers(Setup* setup);
// If the system is a whole key-value store, clients use only the operations that it has. Those
// that the file has asked for are noted as left out. Their default timeout outlasts a failover.
void fit_clients_to_store(Setup* setup);

}  // namespace wavetank
