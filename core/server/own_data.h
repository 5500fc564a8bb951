// Decides whether stored data belongs to the application of this program. Another application would
// refuse its commands, and then destroy its state with the next snapshot.
#pragma once

#include "core/application/machine.h"
#include "core/raft/durable.h"

namespace wavetank {

// For data without the name of an application, as earlier releases wrote it. True if there is no
// snapshot, and the log has commands, but none that `machine` knows: it refuses them all, and none
// begins like one of its examples. A snapshot shows this by itself, when it cannot be loaded.
// `machine` must be in its first state, and is in it afterwards.
bool has_only_foreign_commands(const Recovered& data, Machine& machine);

}  // namespace wavetank
