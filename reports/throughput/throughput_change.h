// The change from one session to a later one, cell by cell, and how sure it is. The sessions were
// not measured in turns, so the repeats of each are independent samples.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "reports/throughput/throughput.h"

namespace wavetank {

struct ThroughputChange {
    struct Interval {
        double least = 0, most = 0;
    };
    std::string system;
    ThroughputCell cell;
    // Of the geometric means, and above 1 for a gain: messages/s after to before; with a rate, p99
    // before to after. Nothing if a session has not measured the cell.
    std::optional<double> ratio;
    // Each holds the true ratio with 95 % confidence: for this cell, and for all cells at once.
    std::optional<Interval> alone, among_all;
    std::string doubt;  // why there is no interval `alone`
};

// For each row of `before` that was not simulated.
std::vector<ThroughputChange> changes_between(const ThroughputSession& before,
                                              const ThroughputSession& after);

// Whether the loss is above this share, from 0 to 1.
enum class Loss : uint8_t { Within, Uncertain, Beyond };
Loss loss_of(const ThroughputChange& change, double share_max);

}  // namespace wavetank
