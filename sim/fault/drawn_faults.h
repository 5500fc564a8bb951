// How the nemesis acts: it makes the Action that a step would have, with the servers that it has
// drawn, and Faults carries that out. The list of these actions is the written form of the run. A
// scenario with them as steps, and without the nemesis, has the same events, because chance is
// keyed. Each step can then be removed alone, to find out which faults a failure needs.
//
// A step has only a time, and no place among the events of that nanosecond. So the run can differ
// if a fault shares its nanosecond with an event of a server, as one at a write does. A step cannot
// be an admin request that is out of date either; `write_down` lists one that changes nothing.
#pragma once

#include <functional>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/world/world.h"

namespace wavetank {

class Faults;

// Ends what an action has begun. Returns false if nothing of it was left.
using EndOfFault = std::function<bool()>;
// Calls each of them, in this order.
EndOfFault end_of_all(std::vector<EndOfFault> ends);

// These servers, by position. It is no mistake if the action has no effect on them.
Target target_of(const std::vector<uint32_t>& positions);

class DrawnFaults {
 public:
    // For the time of a freeze or a strobe, which an action must have: longer than any run.
    static constexpr Duration kForEver = seconds(100'000);

    // Both must outlive this object.
    DrawnFaults(World& world, Faults& faults) : world_(world), faults_(faults) {}

    // Carries out the action. It lasts until the result is called, and its step gets that time.
    // Requires that it has only targets from target_of, so that nothing is left to draw.
    EndOfFault inject(const Action& action);
    // Draws the sides, and injects a partition with these servers, or else its cuts.
    EndOfFault inject_partition(const Partition& partition);
    // Injects as few actions as change exactly these links. `quality_of` gets the standing quality
    // of a link; only LinkChange::Quality needs it.
    using QualityOf = std::function<LinkQuality(LinkQuality)>;
    EndOfFault inject_on_links(LinkChange change, std::vector<Network::Direction> links,
                               const QualityOf& quality_of = {});
    // Crashes the server and restarts it, unless another crash keeps it down.
    void restart_at_once(uint32_t position);
    // Faults::try_disk, with injected actions.
    void try_disk(uint32_t position);

    // Calls `draw` inside an event. The steps of what it injects come a nanosecond later.
    bool in_event(const std::function<bool()>& draw);
    // Lists an action without carrying it out.
    void write_down(const Action& action);

    bool any() const { return any_; }
    // Without this, no action is listed.
    void keep_steps() { keeps_steps_ = true; }
    // In the order of their times.
    std::vector<Step> steps() const;

 private:
    World& world_;
    Faults& faults_;
    std::vector<Step> steps_;
    bool keeps_steps_ = false;
    bool any_ = false;
    bool is_in_event_ = false;
};

}  // namespace wavetank
