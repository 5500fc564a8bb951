// The executable that a scenario file names. The file may come from a stranger. Its command is
// sealed, so the only harm that it could do is to read real files and print them. Therefore it gets
// no folder that the user has not allowed.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"
#include "scenarios/language/parse.h"
#include "sim/setup/system_setup.h"

namespace wavetank {

// Loads the executable of this origin. `allowed` are the folders of --read. The error is a sentence
// that follows the file's name.
Result<SystemSetup> load_saved_executable(const ScenarioOrigin& origin,
                                          const std::vector<std::string>& allowed);

// Warns on stderr if the run that was saved in `file` had other real inputs than this system.
void warn_of_other_inputs(const ScenarioOrigin& origin, const SystemSetup& system,
                          const std::string& file);

}  // namespace wavetank
