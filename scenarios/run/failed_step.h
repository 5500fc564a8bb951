// Which step of a scenario has failed. The simulator begins the message of such a finding with the
// label of the step, so the labels of the setup tell it.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "sim/record/run_record.h"
#include "sim/setup/setup.h"

namespace wavetank {

// The places in the timeline of the steps with that label; several if they are on one line, or are
// repeated. Empty for other findings, and for a step without a label.
std::vector<std::size_t> failed_steps(const Setup& setup, const Finding& finding);

// The message without that label, whose line number means nothing in another file.
std::string message_without_label(const Setup& setup, const Finding& finding);

}  // namespace wavetank
