// Asks a server for its status while it is under load.
#pragma once

#include <optional>

#include "core/env/administration.h"
#include "tools/throughput/load/load.h"

namespace wavetank {

// Returns nothing if there is no answer within `patience`. Uses its own connection and thread, so a
// lane of a load may call it. The thread of that lane waits.
std::optional<ServerStatus> ask_status(const LoadTarget& target, ServerId server,
                                       Duration patience);

}  // namespace wavetank
