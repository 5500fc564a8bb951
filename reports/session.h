// A session: all runs of one call of `wavetank run`. Each run has a file and a seed. The reports
// are different ways to write a session down. Runs are sorted by (scenario, file, seed) and not by
// the time when they ended, so that two sessions over the same seeds can be compared.
#pragma once

#include <cstdint>
#include <functional>
#include <iosfwd>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "core/base/build_info.h"
#include "core/base/time.h"
#include "reports/known_failures.h"
#include "reports/packed_runs.h"
#include "reports/requirement.h"
#include "reports/run_entry.h"
#include "reports/tally.h"
#include "sim/record/run_record.h"

namespace wavetank {

// The real time of one run, unless the user gives another.
inline constexpr Duration kRunTimeout = seconds(120);

struct Session {
    std::string program = "wavetank";  // the name of the program, for the reproduction commands
    std::string system;                // the option --system and its value; empty: our own core
    std::string selection;             // the arguments that select all of its scenarios
    std::string story;                 // the description of the scenario, if there is only one
    // Empty, unless the servers are real. Then no run repeats, and each one that did not pass has
    // a folder here with their logs and recordings.
    std::string real_runs;
    BuildInfo build;
    // What the runs are results of, besides the build. Only results of the same may be merged.
    uint64_t tested = 0;  // a digest of the application and of the libraries of --system
    uint64_t program_digest = 0;
    uint64_t source_folder = 0;  // a digest of its path, on which the bytes of the program depend
    std::map<std::string, uint64_t> scenario_texts;  // digests, by the name of the scenario
    std::string started;                             // UTC, YYYY-MM-DDThh:mm:ss
    std::string host;
    Duration wall;
    Duration timeout;  // of one run, in real time
    bool check_determinism = false;
    bool without_conformance = false;
    bool traps_system_calls = false;  // with SIGSYS, at which a debugger would stop
    bool is_merged = false;           // from the results of other commands
    std::string failures;             // where runs that did not pass have a folder; empty: nowhere
    // Scenario and seed of the runs that have one; nothing: all of them.
    std::optional<std::set<std::pair<std::string, uint64_t>>> kept_failures;
    KnownFailures known;
    std::vector<Requirement> requirements;
    uint64_t planned = 0;
    // The seeds outside of the range that were run because scenario files name them.
    std::set<uint64_t> extra_seeds;
    // The N of `--seeds N`. It is one seed, but a user may take it for a count. Zero: not given.
    uint64_t only_seed = 0;
    bool interrupted = false;
    bool stopped_by_signal = false;  // perhaps after the last run
    // The first runs, and all that did not pass. Use run_count and for_each_run to get all.
    std::vector<RunEntry> runs;
    PackedRuns further_runs;
    std::map<std::string, uint64_t> sometimes_reached;  // coverage probes, by number of runs
    ReachedPairs pairs;
    std::set<std::string> sometimes_not_reached;  // coverage probes that no run reached
};

// Adds a run. The session counts the coverage probes that it reached. Only runs that did not pass
// keep their own list, which limits the memory of a session with many runs.
void add_run(Session& session, RunEntry entry);

// Sorts the runs, and finds the coverage probes that no run reached. Must be called once, after the
// last run was added.
void complete(Session& session, std::span<const std::string> all_marks);

std::size_t run_count(const Session& session);
// In their order. An entry is valid only during its call. Requires complete().
void for_each_run(const Session& session, const std::function<void(const RunEntry&)>& visit);

VerdictCounts count_verdicts(std::span<const RunEntry> runs);
VerdictCounts count_verdicts(const Session& session);

// The sums of the runs with the same scenario and file.
struct Suite {
    std::string scenario;
    std::string file;
    uint64_t runs = 0;
    VerdictCounts counts = {};
    Duration wall = {};
    uint64_t events = 0;
    Duration longest_outage = {};
    uint64_t seed_of_outage = 0;
    uint64_t known = 0;  // runs that passed with a known failure
};
// In the order of the runs. Requires complete().
std::vector<Suite> suites_of(const Session& session);

// Of all runs and requirements.
Judgement judgement_of(const Session& session);
inline Verdict verdict_of(const Session& session) {
    return judgement_of(session).verdict;
}
// The exit code for a verdict: 0 for pass, 1 for fail, 2 for unknown.
inline constexpr int kExitCodeOfUnknown = 2;
int exit_code(Verdict verdict);
// For example "interrupted after 66 of 17400 runs". Empty if all runs were made. In a session with
// a time limit, only the started runs count as planned.
std::string missing_runs(const Session& session);

// A digest of the scenario, seed and digest of all runs. Requires complete().
uint64_t digest_of(const Session& session);

// For example "39 passed, 1 failed". Lists only verdicts that occurred; "0 runs" if there are none.
std::string to_string(const VerdictCounts& counts);

// A line "scenario seed digest" per run, sorted, to compare two builds with diff.
void write_digest_list(std::ostream& out, const Session& session);
std::string digest_list(const Session& session);

}  // namespace wavetank
