// What one run can say about the limits of its scenario. A limit on each value, such as
// "outage.max < 1s", is a rule like any other, so its failure can be explained and shrunk. For the
// other limits the run only gives its values (reports/limits.h).
#pragma once

#include "sim/observe/checks.h"
#include "sim/observe/findings.h"
#include "sim/setup/timing.h"
#include "sim/timeline/meter.h"

namespace wavetank {

struct MeasuredRun {
    const Setup& setup;
    const Meter& meter;
    const FigureValues& figures;
    const Timing& timing;
};
// Requires that the faults of the run have ended. Returns RunRecord::figures.
FigureValues judge_limits(const MeasuredRun& run, Findings& findings, Checks& checks);

}  // namespace wavetank
