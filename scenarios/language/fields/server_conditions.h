// The conditions `server { ... }` and `key { ... }` of a scenario file.
#pragma once

#include <string>

#include "core/config/block.h"
#include "core/config/tree.h"
#include "sim/fault/fault.h"

namespace wavetank {

// The fields `min` and `max` of a number, also of a metric. `what` is its name in errors.
void read_limits(const Block& block, const std::string& what, Expect* expect);
void print_limits(const Expect& expect, TextTree* block);

// These read such a block, and set `expect->of`.
void read_server_condition(const Block& block, Expect* expect);
// `block` is the condition with the field `logs`.
void read_logs_condition(const Block& block, Expect* expect);
void read_key_condition(const Block& block, Expect* expect);

// Adds one of the two blocks to the condition. Requires expect.of.
void print_server_question(const Expect& expect, TextTree* condition);

}  // namespace wavetank
