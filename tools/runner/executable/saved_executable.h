// The executable that a file names. The file may come from a stranger. Its command is sealed, so
// the only harm that it could do is to read real files and print them. Therefore it gets no folder
// that the command line has not allowed, by whatever route it arrives.
#pragma once

#include <string>

#include "core/base/result.h"
#include "reports/session.h"
#include "scenarios/language/parse.h"
#include "sim/setup/system_setup.h"

namespace wavetank {

// The executable of this origin, before its trial run, with what the options in `given` say. Each
// option replaces only its own field, --http the lines of its name, and patterns of --status are
// added. The error is a sentence that follows the file's name.
Result<SystemSetup> with_options(const ScenarioOrigin& origin, const SystemSetup& given);

// The same after its trial run.
Result<SystemSetup> load_saved_executable(const ScenarioOrigin& origin, const SystemSetup& given,
                                          Duration timeout = kRunTimeout);

// Warns on stderr if the run that was saved in `file` had other real inputs than this system.
void warn_of_other_inputs(const ScenarioOrigin& origin, const SystemSetup& system,
                          const std::string& file);

}  // namespace wavetank
