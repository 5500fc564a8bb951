// The selected scenarios: files and folders, the rows of an option matrix for them, or a random
// scenario for each seed (the swarm). `run` and `replay` have the same options for this.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "reports/session.h"
#include "tools/runner/loaded_scenarios.h"
#include "tools/runner/runner.h"
#include "tools/runner/varied_scenarios.h"

namespace wavetank {

// --known-failure and --end-at-known. They act like fields that are added to each scenario.
struct KnownOptions {
    std::vector<KnownFailure> failures = {};
    bool end_runs = false;  // also those that files declare
    bool empty() const { return failures.empty() && !end_runs; }
};
// These options for a shell, each after a blank.
std::string words_of(const KnownOptions& known);
// Adds them to the file, and declares its own known failures in `all`.
void add_known(const KnownOptions& options, LoadedScenario* file, KnownFailures* all);

struct Selection {
    std::vector<std::string> paths;  // empty with `swarm`
    bool swarm = false;
    bool matrix = false;
    std::optional<uint32_t> row;  // row of the matrix; nothing: all rows
    ScenarioChanges changes = {};
    NameFilter filter = {};
    KnownOptions known = {};
    bool is_for_other_builds = false;  // nothing runs here, so no origin is applied
    bool strict_skipped = false;       // what is left out of a folder is required, too
};
// The options that select the same scenarios, quoted for a shell.
std::string words_of(const Selection& selection);

// The name of all scenarios of the swarm in reports.
inline constexpr const char* kSwarmName = "swarm";

// One scenario to run: the same for every seed, or derived from the seed.
struct Selected {
    std::string name;                  // in reports
    std::string file;                  // empty if it was not read from a file
    std::string words;                 // the options that select it, quoted for a shell
    std::optional<std::string> text;   // the text of its file; nothing if it has none
    std::optional<Setup> setup;        // nothing: the swarm creates it
    std::vector<uint64_t> seeds = {};  // these two: see LoadedScenario
    std::optional<uint64_t> recorded_seed = {};
    std::vector<KnownFailure> known = {};  // of its file and of the options
    bool is_named = true;                  // otherwise it is one of a folder
    std::vector<Selected> variants = {};   // those that its limits are for
};
struct SelectedScenarios {
    std::vector<Selected> scenarios;  // at least one
    std::string head;                 // describes the selection
    std::string left_out;             // lines on other files, and on what --filter has left out
    std::size_t unfit = 0;            // scenarios that the system cannot run
    std::string unfit_words = {};     // "12 of 24 scenarios are left out"
    KnownFailures known = {};
    std::vector<Requirement> skipped = {};
};
// The error lists the mistakes of all files. The runner gets the servers and checks of saved
// failures (saved_failures.h), so take its engine only afterwards.
Result<SelectedScenarios> load_selection(Runner& runner, const Selection& selection);

// The same scenario with only this limit.
Selected with_limit(Selected scenario, const std::string& limit);

// The seeds to run if the user gives none; empty if the scenario has none.
std::vector<uint64_t> default_seeds(const Selected& selected);

// The options that select it, for commands that a person reads: the path of a library scenario is
// replaced by its name.
std::string short_words_of(const Engine& engine, const Selected& selected);

// A session of this run only.
Session session_of(const Runner& runner, const Selected& scenario, const Setup& setup,
                   const RunRecord& record);

Setup setup_of(const Engine& engine, const Selected& selected, uint64_t seed);
// The text of the scenario file: as it was read, or printed from the setup.
std::string text_of(const Engine& engine, const Selected& selected, uint64_t seed);
// That text, or a smaller scenario, as it is saved for a run that did not pass.
std::string saved_text(const Runner& runner, const Selected& selected, const RunRecord& record,
                       std::string text);
// The text without the fields `seed`, `sample` and `origin`, which earlier releases refuse.
std::string text_for_other_builds(const Engine& engine, const Selected& selected, uint64_t seed);

// Notes in the session what its runs are results of, so that they can be merged with others.
void stamp(const Runner& runner, const std::vector<Selected>& scenarios, Session* session);

}  // namespace wavetank
