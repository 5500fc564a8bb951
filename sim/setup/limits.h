// The figures that the steps of a scenario add, and its limits as values.
#pragma once

#include <vector>

#include "sim/figures/figures.h"
#include "sim/setup/setup.h"

namespace wavetank {

StepFigure figure_of(const MeasureFigure& measure);
// Each once, in the order of the timeline.
StepFigures figures_of_steps(const Setup& setup);
// Requires that they are valid, as those of a file that was read are.
std::vector<FigureLimit> figure_limits_of(const Setup& setup);

}  // namespace wavetank
