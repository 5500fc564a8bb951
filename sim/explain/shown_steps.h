// The story of a run as marks of its recording: which events a picture of the run has to show, and
// the messages between them.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/explain/recording.h"
#include "sim/explain/story.h"

namespace wavetank {

struct ShownStep {
    std::string title;  // "servers 1, 3"
    std::string text;   // what they did
    std::string why;    // it matters; see reasons.h. Of a finding: what it contradicts
    uint32_t mark = 0;  // the last event of the step
    // All its events, and those in which their messages were sent.
    std::set<uint32_t> marks;
};

// In the order of time. Steps before the recording began are left out. With a finding, the last
// step is the finding itself.
std::vector<ShownStep> shown_steps(const Recording& recording, const std::vector<StoryStep>& story,
                                   const Finding* finding);

// The finding as a step: the fact that contradicts the others.
StoryStep step_of(const Finding& finding);

}  // namespace wavetank
