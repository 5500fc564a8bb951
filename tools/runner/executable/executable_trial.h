// A short run of an executable before the first seed, with faults only at its end. It finds out
// what the servers show and can do, and whether the user's command and client fit them at all.
#pragma once

#include "core/base/result.h"
#include "reports/session.h"
#include "sim/setup/system_setup.h"

namespace wavetank {

// `upgrade` is the command of --upgrade, or empty. The error begins with the option that is wrong.
// What does not prevent runs gets a warning on stderr. `timeout` is for each trial.
// Unless `keeps_date` is set, the commands of the result may begin with a date (trial_date.h).
Result<SystemSetup> load_executable(const Executable& executable, const std::string& upgrade,
                                    Duration timeout = kRunTimeout, bool keeps_date = false);

}  // namespace wavetank
