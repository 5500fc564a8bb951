// What `run` would start, load and let a server read, because a scenario file says so. It is found
// by reading only, so that a user can look at a stranger's file before any of its code runs.
#pragma once

#include <string>
#include <vector>

#include "tools/runner/loaded_scenarios.h"

namespace wavetank {

struct Reach {
    std::string what;   // "command", "library", "folder" or "system"
    std::string words;  // "each server runs"
    std::string text;   // as the file has it
    friend bool operator==(const Reach&, const Reach&) = default;
};
// With what its variants add. Empty for a scenario of Wavetank's own Raft.
std::vector<Reach> reach_of(const LoadedScenario& scenario,
                            const std::vector<LoadedScenario>& variants);

// One line for each, whole, and without characters that could hide a part of it.
std::string reach_text(const std::vector<Reach>& all);

}  // namespace wavetank
