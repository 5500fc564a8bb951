// Makes a failing scenario as small as possible: it tries simpler scenarios, and keeps each one
// that still fails in the same way (delta debugging: A. Zeller and R. Hildebrandt, Simplifying and
// Isolating Failure-Inducing Input, 2002). This works well here because chance is keyed: if one
// fault is left out, the others stay as they were.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace wavetank {

// A scenario file and the seed with which it fails.
struct FailingScenario {
    std::string text;
    uint64_t seed = 0;
};

struct Attempt {
    std::string text;
    std::vector<uint64_t> seeds;
};
// For each attempt the first seed with which it fails in the same way; nothing if there is none, or
// if the text is not a valid scenario.
using Trial = std::function<std::vector<std::optional<uint64_t>>(const std::vector<Attempt>&)>;

// Returns the smallest scenario found. Requires a text in canonical form (scenarios/language/
// print.h). `time_is_over` ends the search early. What it returns was tried alone, and not
// only together with other attempts.
FailingScenario reduce(FailingScenario start, const Trial& trial,
                       const std::function<bool()>& time_is_over);

// Only takes out servers, until three are left. This works best while the faults are still random,
// because each seed then gives other faults.
FailingScenario with_few_servers(FailingScenario start, const Trial& trial,
                                 const std::function<bool()>& time_is_over);

// Only leaves out what the failure does not need. The rest stays as it was, with its times.
FailingScenario leave_out_needless(FailingScenario start, const Trial& trial,
                                   const std::function<bool()>& time_is_over);

}  // namespace wavetank
