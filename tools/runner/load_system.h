// What the shared libraries of --system and --upgrade can do (core/system/wavetank_system.h).
#pragma once

#include <optional>
#include <string>

#include "core/base/result.h"
#include "reports/session.h"
#include "sim/setup/system_setup.h"

namespace wavetank {

struct LibraryPaths {
    std::string library;
    std::optional<std::string> upgrade;
};

// Loads each library in another process. Both must have a capability, so that a scenario can use it
// during the whole run. The error begins with the option whose library cannot be used.
// `timeout` is for its trial (library_trial.h).
Result<SystemSetup> load_system(const LibraryPaths& paths, Duration timeout = kRunTimeout);

}  // namespace wavetank
