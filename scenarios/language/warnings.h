// Settings that are allowed, but cannot work together: an election timeout below the round trip,
// for example. A run would show only that the cluster makes no progress. The times of links and
// disks are their medians, and faults do not count.
#pragma once

#include <string>
#include <vector>

#include "sim/setup/setup.h"

namespace wavetank {

// Each is a sentence without a full stop: what happens, and why.
std::vector<std::string> setup_warnings(const Setup& setup);
// The same for steps that cannot work, or that test less than they seem to. Each begins with its
// line.
std::vector<std::string> step_warnings(const Setup& setup);
struct StepWarning {
    std::string place;
    std::string words;
};
std::vector<StepWarning> warnings_by_step(const Setup& setup);

}  // namespace wavetank
