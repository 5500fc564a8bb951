// The main events of a run that passed: the steps of its file, elections, faults and overwritten
// entries. All that happens in one event is one step. The end of the faults is the last one, unless
// entries are overwritten later.
#pragma once

#include <vector>

#include "sim/explain/recording.h"
#include "sim/explain/story.h"

namespace wavetank {

class StepRecorder : public Recorder {
 public:
    using Recorder::on_event;
    // Unless the story `is_wanted`, this is a plain Recorder. Steps may come before the first
    // event.
    StepRecorder(bool is_wanted, uint64_t from, std::set<uint64_t> also)
        : Recorder(is_wanted && from == 1 ? 0 : from, std::move(also)), is_wanted_(is_wanted) {}
    void on_event(const TraceEvent& event) override;
    void on_awaited(const std::string& condition) override;

    // In the order of time. `recording` is the result of take(). If there are too many steps, the
    // last one says how many are left out.
    std::vector<StoryStep> passing_story(const Recording& recording) const;

 private:
    const bool is_wanted_;
    std::vector<TraceEvent> lines_;            // steps, checks and faults before the recovery
    std::map<uint64_t, std::string> awaited_;  // by event, the first condition that came true
    uint64_t recovery_ = UINT64_MAX;           // its first event
};

}  // namespace wavetank
