// The options of `wavetank run`, parsed and checked before anything starts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "reports/junit.h"
#include "scenarios/run/selection.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// The maximum for one call. A larger number is probably a mistake.
inline constexpr uint64_t kRunsMax = 1'000'000'000;

struct RunRequest {
    Selection selection;
    SeedRange seeds;
    bool has_seeds = false;     // seeds were given; otherwise recorded failures use their own
    bool fresh = false;         // the seeds were derived from the time
    bool one_of_seeds = false;  // --seeds has one number, which a user may take for a count
    bool print_scenario = false;
    uint32_t jobs = 1;
    Duration timeout = seconds(120);
    bool stop_on_failure = false;
    bool check_determinism = false;
    bool coverage = false;
    bool details = false;
    bool quiet = false;
    // New runs are started until this time has passed. The range of `seeds` then has no end, unless
    // one was given.
    std::optional<Duration> budget;
    // The results of other machines are taken from this folder, and no runs are made. Empty: none.
    std::string merged_directory;

    // Files to write; empty: not wanted.
    std::string out_directory;
    std::string junit_file;
    JunitFlavor junit_flavor = JunitFlavor::Strict;
    std::string json_file;
    std::string trace_file;
    std::string digests_file;
};

Result<RunRequest> read_run_request(const Arguments& given);

// The options that are not on the first screen of the help, with the factors of the matrix.
std::string more_run_help();

}  // namespace wavetank
