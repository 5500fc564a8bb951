// Describes a scenario as text. `wavetank check FILE` prints it, so that a person can see whether
// the file means what was intended. Steps are described in sentences. Settings that differ from the
// defaults are shown as in a scenario file.
#pragma once

#include <cstddef>
#include <string>

#include "sim/setup/setup.h"

namespace wavetank {

// Several lines, each with a newline.
std::string explain(const Setup& setup);
// The action of this step in a few words, without its time: "crash server 1 for 800 ms".
std::string explain_action(const Setup& setup, std::size_t number);

}  // namespace wavetank
