// A program may start with closed standard streams. Then its next file or socket gets the number of
// such a stream, and all that the program prints goes there.
#pragma once

#include <optional>

#include "core/base/result.h"

namespace wavetank {

// Puts /dev/null in the place of each closed one. Input and output stay unusable, so that nothing
// is taken for read or for shown. Each entry point for programs calls this before it opens a file.
std::optional<Error> fill_closed_streams();

}  // namespace wavetank
