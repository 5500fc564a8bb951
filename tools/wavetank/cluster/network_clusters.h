// `wavetank cluster find` and `ping`.
#pragma once

#include <string>

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

bool is_network_verb(const std::string& word);
// The first word is the verb.
Result<int> run_network_verb(const Program& program, const Arguments& given);

}  // namespace wavetank
