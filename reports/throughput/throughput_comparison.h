// Compares the first system of a session with each of the others, cell by cell. The result is a
// ratio, and whether the goals of the plan are reached. The systems of a session are measured in
// turns, so they had the same conditions. So the ratios are more reliable than the absolute
// numbers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/throughput/throughput.h"

namespace wavetank {

struct ThroughputComparison {
    ThroughputCell cell;
    std::string against;
    double own = 0, other = 0;  // messages/s
    double ratio = 0;           // own / other
    Duration own_p99, other_p99;
    ThroughputRow::Range own_p99_range, other_p99_range;  // of all repeats
    std::optional<double> bar;  // the required ratio; the p99 must also be lower than the other's
    bool met = true;            // always true if there is no goal
    std::string doubt = {};     // why the goal cannot be judged; then `met` means nothing
};

// Leaves out cells in which one of the systems measured nothing. If there is a goal for such a
// cell, it is included, and the goal is missed.
std::vector<ThroughputComparison> comparisons_of(const ThroughputSession& session);

// Met if every goal of the session has cells, and is reached in all of them. Unknown if none is
// missed, but a measurement was disturbed.
enum class Goals : uint8_t { Met, Missed, Unknown };
Goals judge_bars(const ThroughputSession& session);

struct NamedThroughput {
    std::string name;
    ThroughputSession session;
};
// Several sessions as one, to compare them. Their systems get the names of the sessions. Goals and
// published results are left out.
ThroughputSession side_by_side(const std::vector<NamedThroughput>& sessions);

}  // namespace wavetank
