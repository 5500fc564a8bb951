// The data of a page as JSON. web/data.ts describes each field.
#pragma once

#include <string>
#include <vector>

#include "reports/session.h"
#include "sim/explain/recording.h"
#include "sim/explain/story.h"
#include "sim/record/history.h"

namespace wavetank {

std::string data_of_page(const Session& session, const RunEntry& entry, const Recording& recording,
                         const std::vector<StoryStep>& steps,
                         const std::vector<Operation>& history = {});

}  // namespace wavetank
