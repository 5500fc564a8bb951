// The cards of a page. Each has a mark of its own, and they are in the order of these marks.
#pragma once

#include <vector>

#include "sim/explain/shown_steps.h"

namespace wavetank {

// Like shown_steps, but a remark that only becomes true after its card is replaced.
std::vector<ShownStep> cards_of(const Recording& recording, const std::vector<StoryStep>& story,
                                const Finding* finding);

}  // namespace wavetank
