// Everything in a scenario file except its story and its steps.
#pragma once

#include "core/base/result.h"
#include "core/config/block.h"
#include "core/config/tree.h"
#include "sim/setup/setup.h"

namespace wavetank {

void read_setup_fields(const Block& file, Setup* setup);
// Print what differs from the defaults: the part before the steps, and the part after them.
void print_conditions(const Setup& setup, TextTree* tree);
void print_end(const Setup& setup, TextTree* tree);

// Why this cannot be a known failure; nothing if it can.
std::optional<Error> mistake_in(const KnownFailure& failure);
// As lines of a scenario file.
std::string text_of(const std::vector<KnownFailure>& failures);

}  // namespace wavetank
