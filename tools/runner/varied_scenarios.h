// Scenarios with other settings than their files have: those of --set, and one scenario for each
// combination of the values of --vary (scenarios/language/settings.h).
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"
#include "tools/runner/loaded_scenarios.h"

namespace wavetank {

// The name of the coordinate that the variants of a file have.
inline constexpr const char* kVariantCoordinate = "variant";

struct ScenarioChanges {
    std::vector<std::string> settings = {};    // PATH=VALUE, or @FILE with one in each line
    std::vector<std::string> variations = {};  // the first one changes most slowly
    // The variants of a file's block `measure` are varied, too. Their settings come first.
    bool with_variants = false;

    bool empty() const { return settings.empty() && variations.empty() && !with_variants; }
};
// The options that ask for these changes, each after a blank, quoted for a shell.
std::string words_of(const ScenarioChanges& changes);

// The factors of the matrix that would undo one of the scenario's settings.
std::vector<std::string> factors_against_settings(const Engine& engine,
                                                  const LoadedScenario& scenario);

// The error names the settings, and has the parser's messages.
Result<std::vector<LoadedScenario>> varied(const Engine& engine,
                                           std::vector<LoadedScenario> scenarios,
                                           const ScenarioChanges& changes);

}  // namespace wavetank
