// The file of --system: a shared library, or a text with the block `executable` of a scenario.
#pragma once

#include "sim/hosting/executable.h"
#include "tools/runner/load_system.h"

namespace wavetank {

// The block of this file; its command is empty if it has none.
Result<Executable> executable_in(const std::string& system_file);

// As load_system. `options` are those of the command line, as in saved_executable.h.
Result<SystemSetup> load_system_file(const LibraryPaths& paths, const Executable& options,
                                     Duration timeout = kRunTimeout);

// An error if an option describes an executable, although there is none.
std::optional<Error> refuse_options(const Executable& options);

}  // namespace wavetank
