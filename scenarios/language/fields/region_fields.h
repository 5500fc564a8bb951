// Reads, prints and explains the blocks `region` and `round_trip`.
#pragma once

#include <string>

#include "core/config/block.h"
#include "sim/setup/setup.h"

namespace wavetank {

// Requires that the servers and clients of `setup` are read.
void read_regions(const Block& file, Setup* setup);
void print_regions(const Regions& regions, TextTree* tree);
// A line for each region: who stands there.
std::string words_of_regions(const Setup& setup);

}  // namespace wavetank
