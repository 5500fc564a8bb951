// How a failure came about, in a few sentences: the events that decided it, out of thousands. A
// chain of messages does not choose them, because heartbeats connect everything with everything.
// Every story has the general sources of teller.h. What the finding is about adds to them: an
// entry, a term, a read, a command of a client, who waits for whom. story.cc has the table of all
// kinds. The story ends with the input that made the server do the wrong thing, and with what it
// did. It names only faults that can explain this kind of finding, that had an effect on its
// servers, and that are not older than the rest of the story.
#pragma once

#include <optional>
#include <vector>

#include "sim/explain/moments.h"
#include "sim/record/run_record.h"
#include "sim/setup/setup.h"

namespace wavetank {

// In the order of time; at most kStoryMax. Makes the run again up to the finding. Empty if the
// finding names no event.
inline constexpr std::size_t kStoryMax = 9;
std::vector<Fact> story_of(const Setup& setup, uint64_t seed, const Finding& finding);

// What one event did at one server; a fault of the network has no server.
struct ServerEvent {
    uint64_t event = 0;
    ServerId server;
};
struct StoryStep {
    Fact fact;
    std::vector<ServerEvent> places;  // all that it tells of, for example each vote
    // What it tells of, or the first of them.
    std::optional<Moment> moment = {};
    std::optional<Said> said = {};
    // If the fact is a change, and names the message that caused it: only the change.
    std::string without_message = {};
};
// The same story, from the course of the run. Without a finding: who led, and the first faults.
// `of_application`: the servers run a user's application, so wrong states and replies are its own.
std::vector<StoryStep> steps_of(const Course& course, const Finding* finding,
                                bool of_application = false);
bool runs_application(const Setup& setup);

}  // namespace wavetank
