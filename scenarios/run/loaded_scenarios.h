// Scenarios named on a command line.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "scenarios/run/engine.h"
#include "sim/setup.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// The first line of a scenario that was made from a failure. The seed follows.
inline constexpr std::string_view kFailsWithSeed = "# Fails with seed ";

struct LoadedScenario {
    std::string file;  // as given on the command line, or found in a folder given there
    std::string text;
    Setup setup;
    // The seed that failed, if the file says so, or is in a folder written by `run --out`.
    std::optional<uint64_t> seed;
};
// Loads all scenarios at these paths. The error lists the mistakes of all files. If several
// scenarios have the same name, the file's path is added, so that reports can tell them apart.
// Writes the notices about the files to standard error.
Result<std::vector<LoadedScenario>> load_scenarios(const Engine& engine,
                                                   const std::vector<std::string>& paths);

}  // namespace wavetank
