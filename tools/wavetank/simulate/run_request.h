// The options of `wavetank run`, parsed and checked before anything starts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "tools/runner/run_plan.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/simulate/report_files.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {

// The maximum for one call. A larger number is probably a mistake.
inline constexpr uint64_t kRunsMax = 1'000'000'000;

struct RunRequest {
    Selection selection;
    SeedSet seeds = {1, 1};
    bool has_seeds = false;     // seeds were given; otherwise scenarios use their own
    bool only_one = false;      // --seed: the seeds that files name are not run
    bool fresh = false;         // the seeds were derived from the time
    bool one_of_seeds = false;  // --seeds has one number, which a user may take for a count
    bool is_shard = false;
    bool strict_known = false;
    bool strict_notes = false;
    bool print_scenario = false;
    bool stop_on_failure = false;
    bool coverage = false;
    bool details = false;
    bool quiet = false;
    // New runs are started until this time has passed. The range of `seeds` then has no end, unless
    // one was given.
    std::optional<Duration> budget;
    bool has_open_end = false;  // the budget alone decides how many of `seeds` are run
    // The results of other machines are taken from this folder, and no runs are made. Empty: none.
    std::string merged_directory;

    // Files to write; empty: not wanted.
    std::string out_directory;
    // Folders in it, of each cause; those of earlier commands are then put aside. Nothing: a folder
    // for each failure, and earlier ones stay.
    std::optional<uint64_t> keep;
    CiReports reports;
    std::string json_file;
    JsonOut json_out;  // if set, it gets the JSON in place of that file
    std::string trace_file;
    std::string digests_file;
};

Result<RunRequest> read_run_request(const Arguments& given);
ChosenSeeds chosen_seeds(const RunRequest& request);

}  // namespace wavetank
