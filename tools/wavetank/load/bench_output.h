// What `wavetank bench` prints and draws.
#pragma once

#include <string>

#include "core/base/result.h"
#include "reports/throughput/throughput.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct BenchOutput {
    std::string (*render)(const ThroughputSession&) = nullptr;
    std::string plot;  // the file to draw; empty: none
};

// Reads --format and --plot. An error if the plot could not be drawn, so that nobody learns this
// after a long measurement.
Result<BenchOutput> bench_output(const Arguments& arguments);

// Prints and draws the results. Returns the exit code: 1 if something could not be measured.
Result<int> report_bench(const Program& program, const ThroughputSession& session,
                         const BenchOutput& output);

}  // namespace wavetank
