// Prepares the results of `bench` for the comparison of change.h. It compares the geometric means
// of the messages/s, or with a rate those of the p99.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "reports/throughput/change.h"
#include "reports/throughput/throughput.h"

namespace wavetank {

// In a session that has measured two builds in turns, the systems of the baseline have this prefix.
inline constexpr std::string_view kBaselineSystem = "baseline ";

struct ThroughputChanges : Comparison {
    std::vector<ThroughputRow> rows;  // the system and the cell of each change
};

// For each row of any session that was not simulated. Both sides need a session. The repeats of one
// session share the state of the machine, so of several sessions each counts as one value.
ThroughputChanges changes_between(const std::vector<ThroughputSession>& before,
                                  const std::vector<ThroughputSession>& after,
                                  std::optional<double> loss_max);

// Between the two builds of one session; nothing is compared if it has only one. Each repeat is
// divided by that of the baseline, so that a drift of the machine cancels out.
ThroughputChanges changes_within(const ThroughputSession& session, std::optional<double> loss_max);

}  // namespace wavetank
