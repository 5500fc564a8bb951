// A saved failure is a scenario with the block `origin`, which names the Raft and the checks that
// made it fail. Without them it would pass as if its bug were fixed. Failure folders, shrunk files
// and hunts all get the block here, and all commands apply it here.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "scenarios/language/parse.h"
#include "tools/runner/loaded_scenarios.h"
#include "tools/runner/runner.h"

namespace wavetank {

// The origin of a run that this runner has made with these servers.
ScenarioOrigin origin_of_run(const Runner& runner, const SystemSetup& system,
                             const RunRecord& record);

// The path of a library that the origin of this file names. It is looked for above the file,
// which may have moved with its project. The directory of the failed command counts only for a
// failure's folder, or if it is the current one.
Result<std::string> find_library(const std::string& library, const ScenarioOrigin& origin,
                                 const std::string& file);

// Switches the checks of this origin on. An error if it needs another program, or real servers.
std::optional<Error> apply_checks(Runner& runner, const ScenarioOrigin& origin,
                                  const std::string& file);

// The same origin, with the block `executable` of its --system file instead of that file.
ScenarioOrigin with_block_of_system(ScenarioOrigin origin, const std::string& file);

// For runs without a file, which could add to the options: makes the trial run of --exec.
std::optional<Error> apply_options(Runner& runner);

// Why a run of this system cannot show that the failure with this origin is cured; empty if it can.
std::string lost_need(const ScenarioOrigin& origin, const SystemSetup& system);

// Gives each file the servers of its origin, and parses it again. A library or command that the
// runner has replaces the saved one. With `for_all`, the runner takes the servers that all files
// agree on.
std::optional<Error> apply_libraries(Runner& runner, std::vector<LoadedScenario>* files,
                                     bool for_all);

}  // namespace wavetank
