// The text of each step as its author wrote it, for the report of a failed step.
#pragma once

#include <string_view>
#include <vector>

#include "sim/fault/fault.h"

namespace wavetank {

// Sets the text and the line of each Step::written. Requires that `timeline` was read from `file`
// without a mistake.
void quote_steps(std::string_view file, const std::vector<Step>& timeline);

}  // namespace wavetank
