// The steps of a scenario file.
#pragma once

#include "core/config/block.h"
#include "core/config/tree.h"
#include "sim/setup/setup.h"

namespace wavetank {

// Reads all steps and expands `repeat`. Requires that the rest of `setup` has been read.
void read_timeline(const Block& file, Setup* setup);
// False if its label only names its line, so that printing leaves it out.
bool has_own_label(const Step& step);
TextTree print_step(const Step& step, const LinkQuality& network);

}  // namespace wavetank
