// The figures that the steps of a scenario add, and its limits as values.
#pragma once

#include <string>
#include <vector>

#include "sim/figures/figures.h"
#include "sim/setup/setup.h"

namespace wavetank {

StepFigure figure_of(const MeasureFigure& measure);
// Each once, in the order of the timeline.
StepFigures figures_of_steps(const Setup& setup);
// Requires that they are valid, as those of a file that was read are.
std::vector<FigureLimit> figure_limits_of(const Setup& setup);
// True if the limits are those of variants, and this setup is none of them.
bool limits_are_for_variants(const Setup& setup);

// Why the latencies cannot show that this limit holds: operations were given up before they could
// break it. Otherwise empty.
std::string doubt_about_latency(const FigureLimit& limit, const FigureValues& values,
                                Duration operation_timeout);

}  // namespace wavetank
