// The user's own story and steps, for a run in which a step has failed: each step with its line and
// its time, and the failed one marked.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "sim/record/run_record.h"

namespace wavetank {

// Null unless the main finding of the record is a failed step.
const FailedTimeline* failed_timeline(const RunRecord& record);

// These three are empty for other records.

// "failed story: ...", without a newline.
std::string failed_story(const RunRecord& record);
struct StepsRoom {
    std::size_t columns = 96;
    std::size_t lines = SIZE_MAX;  // the failed step is shown even if it needs more
};
// The lines that a text takes on a terminal, which continues a longer line on the next one.
std::size_t screen_lines(std::string_view text, std::size_t columns);
// If not all steps fit, those are shown that led to the failure, and the others are counted. A
// step stays on one line, even if that is too long, so that the reader can copy it or search for
// it.
std::string steps_table(const RunRecord& record, StepsRoom room = {});
// Both, each line with a newline.
std::string story_and_steps(const RunRecord& record);

// "step 2 at 0.287 s; the leader: server 3", "step 4 FAILS at 2.387 s".
std::string outcome_in_words(const StepRecord& step);

}  // namespace wavetank
