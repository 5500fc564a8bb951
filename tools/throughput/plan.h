// The plan of `wavetank bench`: tables of cells, the number of repeats, and the duration of a
// measurement. It comes from a text file (bench.proto documents every field) or from command-line
// options.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "reports/throughput/throughput.h"

namespace wavetank::bench {

struct PlanTable {
    std::string title;
    std::vector<uint64_t> servers = {3};
    std::vector<uint64_t> payload_bytes;
    std::vector<uint64_t> concurrency;
    std::vector<uint64_t> rate;      // empty: a closed loop
    std::vector<uint64_t> messages;  // empty: measured for Plan::duration; otherwise without a rate
    std::optional<Duration> warmup;  // instead of that of the plan
};

struct Plan {
    uint32_t repeats = 3;
    Duration warmup = seconds(1);
    Duration duration = seconds(10);
    std::vector<PlanTable> tables;
    std::vector<ThroughputReference> references;
    std::vector<ThroughputBar> bars;
    // For tables with numbers of messages; see Load.
    std::optional<uint64_t> warmup_messages = 1'000;
    Duration time_limit = seconds(60);
    uint32_t reads_percent = 0;  // see Load
    // For the user, a line each: what the file may not mean as it is read.
    std::vector<std::string> notices;
};

struct PlanLimits {
    static constexpr uint32_t kRepeats = 100;
    static constexpr uint64_t kServers = 99;
    static constexpr uint64_t kPayloadBytes = 1 << 20;
    static constexpr uint64_t kConcurrency = 4'096;
    static constexpr uint64_t kRate = 10'000'000;
    static constexpr uint64_t kMessages = 1'000'000'000;
    static constexpr uint64_t kCells = 10'000;
};

// Parses the text of a file. The error has a line "file:line:column: error: ..." for each mistake.
Result<Plan> parse_plan(std::string_view text, std::string_view file_name);

// Reads the file and parses it; "-" is standard input.
Result<Plan> load_plan(const std::string& path);

// True if the plan has a table with numbers of messages, or one that is measured for a time.
bool has_counted_table(const Plan& plan);
bool has_timed_table(const Plan& plan);

// Returns all cells, table by table. Servers vary slowest, then messages, payload,
// concurrency and rate.
std::vector<ThroughputCell> cells_of(const Plan& plan);

}  // namespace wavetank::bench
