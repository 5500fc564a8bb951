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
    std::string wrong;  // see StoryStep
    uint32_t mark = 0;  // the first event of the step
    // All its events, and those in which their messages were sent.
    std::set<uint32_t> marks;
    bool is_needed = false;
    uint32_t pin = mark;  // at the server that the step is about, if that is a single one
};

// The steps of the story, except those before the recording began. With a finding, one more step is
// the finding itself.
std::vector<ShownStep> shown_steps(const Recording& recording, const std::vector<StoryStep>& story,
                                   const Finding* finding);

// The finding as a step: the fact that contradicts the others.
StoryStep step_of(const Finding& finding);

}  // namespace wavetank
