// Why a step of a story matters: what else was true then, or what became of it. It is taken from
// the recorded states and messages, so it says only what has happened.
#pragma once

#include <string>

#include "sim/explain/recording.h"
#include "sim/explain/story.h"

namespace wavetank {

// Half a sentence, for example "it does not have entry 5 of term 1". `mark` is the last one of the
// step.
std::string reason_of(const Recording& recording, const Finding& finding, const StoryStep& step,
                      uint32_t mark);

}  // namespace wavetank
