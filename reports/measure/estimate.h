// A statistic of the values of some seeds, and the interval in which that of all seeds lies with a
// confidence of 95 %.
#pragma once

#include <optional>
#include <string>

#include "sim/figures/figures.h"

namespace wavetank {

// In the unit of the figure.
struct Estimate {
    double value = 0;
    struct Interval {
        double low = 0;
        double high = 0;
    };
    // Nothing if there are too few values, or if they depend on each other. The least and the
    // largest value never have one.
    std::optional<Interval> interval;
};

double in_units(uint64_t millionths);

// Requires values.count() > 0.
Estimate estimate(const FigureHistogram& values, const FigureFacts& figure,
                  const Statistic& statistic);

}  // namespace wavetank
