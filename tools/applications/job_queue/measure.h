// `job_queue measure`: the speed of the queue with real servers.
#pragma once

#include <wavetank/commands.h>

namespace wavetank {

extern const CommandTable kMeasureCommand;

}  // namespace wavetank
