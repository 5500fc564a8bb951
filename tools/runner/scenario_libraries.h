// The possible places of the scenario library: in the source tree, or where it was installed.
#pragma once

#include <string>
#include <vector>

namespace wavetank {

// These folders may not exist. They are searched in this order.
std::vector<std::string> scenario_libraries();

}  // namespace wavetank
