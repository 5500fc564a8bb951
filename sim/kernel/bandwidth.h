// How long it takes to send bytes through a link or write them to a disk with a limited rate.
// Integers only.
#pragma once

#include <cstdint>

#include "core/base/time.h"

namespace wavetank {

// Rounded down to nanoseconds, and never more than 1,000 hours. Requires bytes_per_second > 0.
Duration transfer_time(uint64_t bytes, uint64_t bytes_per_second);

}  // namespace wavetank
