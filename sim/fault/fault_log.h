// What random faults did in a run, as steps of a timeline. A scenario with these steps instead of
// the nemesis usually gives the same run, because chance is keyed: no draw depends on another one.
// Each step can then be removed alone, to find out which faults a failure needs.
//
// The run may differ if an operator has replaced a server, or if a fault began inside an event.
#pragma once

#include <optional>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/fault/ongoing_faults.h"

namespace wavetank {

// These servers, by position. It is no mistake if the action has no effect on them.
Target target_of(const std::vector<uint32_t>& positions);

class FaultLog {
 public:
    // `number` identifies a fault that lasts until `end` is called; zero: it does not last.
    void begin(Instant at, Action action, uint64_t number = 0) {
        faults_.push_back({at, std::move(action), number, {}});
    }
    void begin(Instant at, const OngoingFaults::Place& place, const OngoingFaults::Effect& effect,
               uint64_t number);
    // Does nothing if there is no such fault.
    void end(Instant at, uint64_t number);

    // Steps happen between events. So faults that began inside the present event are logged a
    // nanosecond later. `first` is the size() before them.
    void move_behind_event(std::size_t first);
    std::size_t size() const { return faults_.size(); }

    // In the order in which they began.
    std::vector<Step> steps() const;

 private:
    struct Fault {
        Instant at;
        Action action;
        uint64_t number;
        std::optional<Duration> lasts;
    };
    std::vector<Fault> faults_;
};

}  // namespace wavetank
