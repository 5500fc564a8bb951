// A run that has recordings of real servers in the place of a scenario and a seed.
#pragma once

#include <string>
#include <vector>

#include "reports/session.h"

namespace wavetank {

// Adds the replay of these folders to a session without runs, and completes it.
Session recorded_session(Session session, const std::vector<std::string>& folders,
                         RunRecord record);
// True for such a run. Only `replay` can repeat it.
bool is_recorded(const RunEntry& entry);

}  // namespace wavetank
