// Scenarios named on a command line.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "sim/setup/setup.h"
#include "tools/runner/engine.h"

namespace wavetank {

// The seeds that a file names, each once. Other commands than `run` take the first one.
std::vector<uint64_t> own_seeds(const Setup& setup, const std::string& text);

struct LoadedScenario {
    std::string file;  // as given on the command line, or found in a folder given there
    std::string text;
    Setup setup;
    std::vector<uint64_t> seeds;  // those that the file names, each once
    std::optional<uint64_t>
        recorded_seed;  // that failed, if the file is in a folder of `run --out`
    // See varied_scenarios.h: the options that make this scenario of the file, each after a blank,
    // and the name and value of everything that was varied.
    std::string options;
    std::vector<std::pair<std::string, std::string>> coordinates;
    std::vector<std::string> settings = {};  // of these options
    // The limits that these options give.
    std::vector<std::string> given_limits = {};
    // The other variants that the file's limits are for. Their settings leave only these limits.
    std::vector<MeasureSetup::Variant> variants_with_limits = {};
};
// --filter and --exclude. A pattern fits if it occurs, in any letter case, in the name of a
// scenario or in its path below the folder that all files share. It may have the wildcards of a
// shell.
struct NameFilter {
    std::vector<std::string> wanted = {};  // one of them must fit, if there are any
    std::vector<std::string> unwanted = {};
};
struct LoadedScenarios {
    std::vector<LoadedScenario> scenarios;
    std::vector<std::string> other_files;  // in the same folders, sorted; no hidden ones
    std::size_t filtered_out = 0;
};
// Loads all scenarios at these paths. The error lists the mistakes of all files. If several
// scenarios have the same name, the file's path is added, so that reports can tell them apart.
// Writes the notices about the files to standard error. A pattern of `filter.wanted` that fits
// nothing is an error.
Result<LoadedScenarios> load_scenarios(const Engine& engine, const std::vector<std::string>& paths,
                                       const NameFilter& filter = {});

}  // namespace wavetank
