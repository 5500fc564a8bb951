// What became of each step of a timeline, as rows for the steps of the scenario's file. The
// timeline has a step for each round of a repeat. The file has it once, so its row shows the round
// that the run has come to.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/record/run_record.h"

namespace wavetank {

class StepLog {
 public:
    // A long file gets rows for this many steps on each side of a failed step, and of the last one
    // that was reached.
    static constexpr uint32_t kRowsAround = 100;

    // `steps` must outlive this object.
    explicit StepLog(const std::vector<Step>& steps) : steps_(steps) {}

    struct Moment {
        Instant at;
        uint64_t event = 0;
    };
    // The step has begun to wait. Further calls do nothing.
    void begin(std::size_t position);
    void set_done(std::size_t position, Moment moment);
    void set_failed(std::size_t position, Moment moment);
    // A role or a name has selected these servers.
    void add_selection(std::size_t position, const Target& target, std::vector<uint32_t> servers);

    // Sets `steps` and `steps_in_file`. Steps that are not from a file are left out.
    void fill(FailedTimeline* timeline) const;

 private:
    struct Entry {
        StepState state = StepState::NotReached;
        Moment moment;
        Instant began;  // differs from `moment` if it has failed later
        std::string note;
        std::vector<ServerId> servers;
        bool after_failure = false;  // it has begun in the event in which an earlier step failed
    };
    void enter(std::size_t position, std::vector<StepRecord>* rows,
               std::vector<uint32_t>* rounds) const;
    void copy(std::size_t position, StepRecord* row) const;

    const std::vector<Step>& steps_;
    std::vector<Entry> entries_{steps_.size()};
    bool has_failed_ = false;
};

}  // namespace wavetank
