// Runs a plan: measures every cell with every system. At each cell the systems take turns, so that
// changes of the machine's load affect all of them. For the same reason there is much time between
// the repeats of a cell. Each measurement begins with new servers and empty disks.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "reports/throughput/throughput.h"
#include "tools/throughput/plan.h"
#include "tools/throughput/system.h"

namespace wavetank::bench {

// The next measurement, and the progress so far.
struct BenchStep {
    ThroughputCell cell;
    std::string system;
    uint32_t repeat = 1;
    uint64_t done = 0;   // finished measurements
    uint64_t total = 0;  // measurements in the whole plan
    Duration elapsed;
    // The estimated time for the rest. A measurement is expected to take as long as that of the
    // same cell in an earlier repeat, or otherwise as long as the average. Nothing before the first
    // measurement.
    std::optional<Duration> remaining;
};

struct BenchCallbacks {
    std::function<void(const BenchStep&)> before;
    // Returns an error if the run must stop, because the results cannot be written.
    std::function<std::optional<Error>(const ThroughputSample&)> after;
};

// Measures everything. If a system fails at a cell, its sample says so, and the run continues.
// Returns the error of a callback, if there is one. Requires at least one system.
std::optional<Error> run_plan(const Plan& plan, const std::vector<SystemUnderLoad*>& systems,
                              const BenchCallbacks& callbacks);

}  // namespace wavetank::bench
