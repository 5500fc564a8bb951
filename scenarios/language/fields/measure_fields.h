// Reads and prints the block `measure`, and the step of that name.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/config/fields.h"
#include "sim/setup/limits.h"

namespace wavetank {

// An error unless `figure` is one of these, or one of kFigures.
std::optional<Error> check_figure(const std::string& figure, const StepFigures& of_steps);

void read_fields(const Block& block, MeasureFigure* measure);
TextTree print_fields(const MeasureFigure& measure, const MeasureFigure& usual,
                      const Schema& schema);

// Requires that the timeline of `setup` is read.
void read_measure(const Block& block, Setup* setup);
void print_measure(const MeasureSetup& measure, TextTree* tree);

}  // namespace wavetank
