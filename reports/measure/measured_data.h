// The results of `wavetank measure` for other programs: all figures that have values, each with its
// least and largest value, mean, median, p90, p99 and the statistics that were asked for.
#pragma once

#include <string>

#include "reports/measure/measured.h"

namespace wavetank {

inline constexpr int kMeasuredDataVersion = 1;

// A line for each cell, figure and statistic. `low` and `high` are the ends of the interval.
std::string measured_csv(const Measured& measured);
// An object for each cell, also with its limits and remarks.
std::string measured_json(const Measured& measured);

}  // namespace wavetank
