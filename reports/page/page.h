// The page of a run: one HTML file that needs no network. It shows the few deciding events of a
// failure with the servers' logs, and on request all events. web/ has its sources.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "reports/session.h"
#include "sim/explain/recording.h"
#include "sim/explain/story.h"
#include "sim/record/history.h"

namespace wavetank {

// `steps` and `recording` are of the same run as the entry, up to its main finding.
std::string page_of(const Session& session, const RunEntry& entry, const Recording& recording,
                    const std::vector<StoryStep>& steps,
                    const std::vector<Operation>& history = {});

// One page with two of these side by side, both open at this event.
std::string pages_side_by_side(const std::string& old_page, const std::string& new_page,
                               uint64_t event);

}  // namespace wavetank
