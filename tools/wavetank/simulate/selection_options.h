// The words and options of a command line that select scenarios, or one run.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/runner/selection.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// --set and --vary.
ScenarioChanges read_changes(const Arguments& given);
// --known-failure and --end-at-known.
Result<KnownOptions> read_known(const Arguments& given);

// --filter and --exclude.
Result<NameFilter> read_filter(const Arguments& given);

// `paths`: the scenarios given on the command line.
Result<Selection> read_selection(const Arguments& given, std::vector<std::string> paths);

// One run: a scenario or --swarm, with --seed or after a seed; or a folder that `run --out` wrote.
struct ChosenRun {
    Selection selection;
    std::optional<uint64_t> seed;  // nothing: that of the folder, or the first one of the file
};
Result<ChosenRun> read_chosen_run(const Arguments& given);
// The only scenario of these. Sets the seed, if the command line does not give it.
Result<Selected> the_scenario(const SelectedScenarios& selected, ChosenRun* run);

}  // namespace wavetank
