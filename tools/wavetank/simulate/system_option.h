// The options --system and --upgrade: the servers are those of a shared library
// (core/system/wavetank_system.h).
#pragma once

#include <string>

#include "sim/setup.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// Runs a command. With --system, all scenarios get servers of that library.
using CommandFunction = Result<int> (*)(const Program& program, const Arguments& arguments);
Result<int> run_with_system(const Program& program, const Arguments& arguments,
                            CommandFunction command);

// An error if the arguments name a failure of a library, but not that library.
std::optional<Error> missing_system(const Arguments& arguments);

// The options that give this system, for a shell; empty for our own core.
std::string words_of(const SystemSetup& system);
// What is checked in such runs, for people.
std::string system_note(const SystemSetup& system);

}  // namespace wavetank
