// `wavetank run` in a program that also has real servers.
#pragma once

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// kRunCommand with the options --real, --hosts and --dir.
const Subcommand& run_in_both_worlds();

}  // namespace wavetank
