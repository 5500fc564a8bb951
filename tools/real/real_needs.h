// What real servers can play of a scenario, and the file of their cluster.
#pragma once

#include <string>
#include <string_view>

#include "core/config/deployment.h"
#include "sim/setup/setup.h"

namespace wavetank {

// The first thing that this scenario needs and real servers do not have, with its line in `text`:
// "lost messages (line 4)". Empty if there is nothing. A run may take `time_max`.
std::string needs_simulator(const Setup& setup, std::string_view text, Duration time_max);

// The servers of the scenario on the loopback address, with the ports from `first_port` on.
Deployment deployment_of(const Setup& setup, uint16_t first_port);

}  // namespace wavetank
