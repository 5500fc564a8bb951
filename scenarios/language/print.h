// Converts a Setup back to a scenario file, so that people can edit random scenarios. The text is
// canonical: it contains only what differs from the defaults, and `repeat` is expanded. Parsing it
// gives the same setup, and printing that gives the same text. Some values have no form in a file
// and are lost: the id in `options`, the outgoing half of the members, and a cap for kinds of
// latency that are bounded anyway. Step labels of the form "line 12" are omitted, because they
// would be wrong in the new file.
#pragma once

#include <string>

#include "sim/setup/setup.h"

namespace wavetank {

std::string print_scenario(const Setup& setup);
// The same, without name, story, servers and steps.
std::string print_settings(const Setup& setup);

}  // namespace wavetank
