// Connects selected scenarios with the tally (reports/tally.h), and makes the further runs that it
// wants.
#pragma once

#include <optional>
#include <vector>

#include "reports/tally.h"
#include "tools/runner/selection.h"

namespace wavetank {

// As the tally numbers them: the scenarios, and then the variants that their limits are for.
std::vector<const Selected*> with_variants(const std::vector<Selected>& scenarios);

Tally tally_of_one_run(const Selected& scenario);
Tally tally_of(const std::vector<Selected>& scenarios, const Tally::Options& options);

// Ends early after a signal. `show` gets a line about the progress from time to time.
std::optional<Error> make_wanted_runs(Runner& runner, const std::vector<Selected>& scenarios,
                                      Tally* tally,
                                      const std::function<void(const std::string&)>& show = {});

// The command that repeats a run of this scenario.
std::string command_of(const Runner& runner, const Selected& scenario, uint64_t seed);

}  // namespace wavetank
