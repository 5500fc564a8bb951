// The selected scenarios: files and folders, the rows of an option matrix for them, or a random
// scenario for each seed (the swarm). `run` and `replay` have the same options for this.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "reports/session.h"
#include "scenarios/run/loaded_scenarios.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct Selection {
    std::vector<std::string> paths;  // empty with `swarm`
    bool swarm = false;
    bool matrix = false;
    std::optional<uint32_t> row;  // row of the matrix; nothing: all rows
};
// The options that select the same scenarios, quoted for a shell.
std::string words_of(const Selection& selection);
// `paths`: the scenarios given on the command line.
Result<Selection> read_selection(const Arguments& given, std::vector<std::string> paths);

// One scenario to run: the same for every seed, or derived from the seed.
struct Selected {
    std::string name;                 // in reports
    std::string file;                 // empty if it was not read from a file
    std::string words;                // the options that select it, quoted for a shell
    std::optional<std::string> text;  // the text of its file; nothing if it has none
    std::optional<Setup> setup;       // nothing: the swarm creates it
    std::optional<uint64_t> seed;     // the seed that failed; see LoadedScenario
};
struct SelectedScenarios {
    std::vector<Selected> scenarios;  // at least one
    std::string head;                 // describes the selection
    std::string left_out;             // how many scenarios were left out; usually empty
};
// The error lists the mistakes of all files.
Result<SelectedScenarios> load_selection(const Engine& engine, const Selection& selection);

// One run: "SEED SCENARIO", "SEED --swarm", or a folder that `run --out` wrote.
struct ChosenRun {
    Selection selection;
    std::optional<uint64_t> seed;  // nothing: the one of the folder
};
Result<ChosenRun> read_chosen_run(const Arguments& given);
// The only scenario of these. Sets the seed, if the command line does not give it.
Result<Selected> the_scenario(const SelectedScenarios& selected, ChosenRun* run);

// The options that select it, for commands that a person reads: the path of a library scenario is
// replaced by its name.
std::string short_words_of(const Engine& engine, const Selected& selected);

// A session of this run only.
Session session_of(const Program& program, const Selected& scenario, const Setup& setup,
                   const RunRecord& record);

Setup setup_of(const Engine& engine, const Selected& selected, uint64_t seed);
// The text of the scenario file: as it was read, or printed from the setup.
std::string text_of(const Engine& engine, const Selected& selected, uint64_t seed);

}  // namespace wavetank
