// Keeps a load out of the user's data. The key-value store gets keys of its own. But the examples
// of an application can do anything, such as reserve and delete the jobs of a queue.
#pragma once

#include <optional>
#include <string>

#include "core/service/deployed.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// An error if the program has examples, and the running cluster may have data.
std::optional<Error> refuse_examples(const Program& program, const Deployed& cluster);
// The same for the folder of `wavetank cluster`. What was there at the last mark_as_test_data does
// not count.
std::optional<Error> refuse_examples(const Program& program, const std::string& directory);
std::optional<Error> mark_as_test_data(const std::string& directory);

}  // namespace wavetank
