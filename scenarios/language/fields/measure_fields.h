// Reads and prints the block `measure`, and knows which figures a scenario has.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/config/block.h"
#include "sim/setup/setup.h"

namespace wavetank {

// The figures that steps measure, each once, in the order of the timeline.
std::vector<std::string> figures_of_steps(const Setup& setup);
// An error unless `figure` is one of those, or one of kFigures.
std::optional<Error> check_figure(const std::string& figure, std::vector<std::string> of_steps);

// Requires that the timeline of `setup` is read.
void read_measure(const Block& block, Setup* setup);
void print_measure(const MeasureSetup& measure, TextTree* tree);

}  // namespace wavetank
