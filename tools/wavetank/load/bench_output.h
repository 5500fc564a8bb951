// What `wavetank bench` prints and draws.
#pragma once

#include <string>

#include "core/base/result.h"
#include "reports/throughput/throughput_change.h"
#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/simulate/baseline_options.h"

namespace wavetank {

struct BenchOutput {
    std::string format;
    std::string plot;  // the file to draw; empty: none
    bool by_servers = false;
    BaselineOptions baseline;
    std::string* json = nullptr;  // gets the results as JSON; see run_with_json
};

// Reads the options for these. An error if the plot could not be drawn, so that nobody learns this
// after a long measurement.
Result<BenchOutput> bench_output(const Arguments& arguments, std::string* json);

// Prints and draws the results. Returns the exit code: 1 if something could not be measured.
// With a limit for losses it is the verdict on the changes.
Result<int> report_bench(const Program& program, const ThroughputSession& session,
                         const BenchOutput& output, const ThroughputChanges& changes);

}  // namespace wavetank
