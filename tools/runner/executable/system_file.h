// The file of --system: a shared library, or a text with the block `executable` of a scenario.
#pragma once

#include "tools/runner/load_system.h"

namespace wavetank {

// As load_system. A text may name any folder to read, because a library could read it, too.
Result<SystemSetup> load_system_file(const LibraryPaths& paths, Duration timeout = kRunTimeout);

}  // namespace wavetank
