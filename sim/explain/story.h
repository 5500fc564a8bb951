// How a failure came about, in a few steps: the events that decided it, out of thousands. The
// terminal, the page and a shrunk file all show these steps. What the finding is about chooses
// them: an entry, a term, a read, a command of a client, who waits for whom. story.cc has the table
// of all kinds. Each step has a weight (teller.h), and the heaviest ones are kept.
#pragma once

#include <vector>

#include "sim/explain/moments.h"
#include "sim/record/run_record.h"
#include "sim/setup/setup.h"

namespace wavetank {

// On a terminal of 100 columns, the steps and the reason of a wrong step fit into kStoryLinesMax.
inline constexpr std::size_t kStoryMax = 8;
inline constexpr std::size_t kStoryLinesMax = 11;
// Repeats the run up to the finding. Empty if the finding names no event.
std::vector<Fact> story_of(const Setup& setup, uint64_t seed, const Finding& finding);

// What one event did at one server; a fault of the network has no server.
struct ServerEvent {
    uint64_t event = 0;
    ServerId server;
};
struct StoryStep {
    Fact fact;
    std::vector<ServerEvent> places;  // all that it tells of, for example each vote
    std::string wrong = {};  // why a correct Raft would not have taken it; in at most one step
    bool is_needed = false;  // the run does not fail without this fault
};
// In the order of time. Without a finding: who led, and the first faults.
// `of_application`: the servers run a user's application, so wrong states and replies are its own.
std::vector<StoryStep> steps_of(const Course& course, const Finding* finding,
                                bool of_application = false);
// For a record. The reason of a wrong step is a row of its own, after that step.
std::vector<Fact> rows_of(const std::vector<StoryStep>& steps);
bool runs_application(const Setup& setup);

}  // namespace wavetank
