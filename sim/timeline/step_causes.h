// The causes of a run: the faults, repairs and requests that its checks can be about. This counts
// them, and knows whether the servers have had the time to react to the last one.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "sim/fault/ongoing_faults.h"
#include "sim/record/evidence.h"
#include "sim/timeline/questions.h"

namespace wavetank {

// Nothing if the action of the step is no cause. An independent step counts as a random fault.
std::optional<CauseKind> cause_kind_of(const Step& step);
bool begins_fault(const Step& step);

// Counts since the start of the run, or their differences.
struct Activity {
    std::array<uint64_t, kCauseKinds> causes = {};
    uint64_t elections = 0;
    uint64_t operations = 0;
    uint64_t writes = 0;

    uint64_t operator[](CauseKind kind) const { return causes[static_cast<std::size_t>(kind)]; }
    Activity operator-(const Activity& earlier) const;
    // Without random faults, and without the load of clients.
    uint64_t faults_and_requests() const;
};

class StepCauses {
 public:
    struct Times {
        Duration heartbeat;
        Duration notice;    // until all servers have noticed a fault
        Duration election;  // until they have a leader, in the worst case
    };
    // The first one is the start of the run, and has no step.
    struct Cause {
        uint64_t number = 1;  // repairs and requests of one instant have the same
        const Step* step = nullptr;
        Instant at = {};
        uint64_t commit = 0;
        Activity before = {};
        uint64_t disk_errors = 0;
        std::optional<Instant> first_round = {};  // of its step, if servers have noticed that one
    };

    // All must outlive this object.
    StepCauses(World& world, const Clients& clients, const Questions& cluster, Times times)
        : world_(world), clients_(clients), cluster_(cluster), times_(times) {}

    // To be called before the action. Requires cause_kind_of(step).
    void add(const Step& step);
    void add_independent() { ++counts_[static_cast<std::size_t>(CauseKind::RandomFault)]; }
    const Cause& last() const { return last_; }
    const Cause& last_fault() const { return fault_; }
    std::optional<Instant> first_at() const { return first_at_; }
    const Times& times() const { return times_; }

    Activity so_far() const;
    // The same without the steps of this instant, so that they count for what begins now.
    Activity before_now() const;

    // True while the cluster must still give up its leader or elect one, or while an outage may
    // still reach the bound of `question`.
    bool is_unsettled(const Expect& question) const;
    bool has_had_time(const Expect& question) const;
    // True if a fault or an operator's request came at this time, and may still make `question`
    // false.
    bool may_still_break(const Expect& question, Instant cause) const;

 private:
    World& world_;
    const Clients& clients_;
    const Questions& cluster_;
    const Times times_;
    Cause last_;
    Cause fault_;
    std::optional<Instant> first_at_;
    std::array<uint64_t, kCauseKinds> counts_ = {};
    std::map<uint32_t, Instant> first_rounds_;  // by WrittenStep::number
};

// What was in force at some moment of a period.
struct FaultsOfPeriod {
    InForceSet kinds = {};
    std::array<Duration, kInForceKinds> times = {};
    uint64_t most_down = 0;  // servers at the same time
};

// Remembers when each kind of fault was in force. The failure of a single disk call is in
// force only at the moment of that call.
class FaultsInForce {
 public:
    // Both must outlive this object.
    FaultsInForce(const World& world, const OngoingFaults& ongoing)
        : world_(world), ongoing_(ongoing) {}

    // To be called whenever a fault may have begun or ended.
    void look();
    // Those that were in force at some moment after `start`, or are now.
    FaultsOfPeriod since(Instant start) const;

 private:
    const World& world_;
    const OngoingFaults& ongoing_;
    struct Change {
        Instant at = {};
        InForceSet kinds = {};
        uint64_t down = 0;
    };
    std::vector<Change> changes_ = {Change{}};  // each lasts until the next
    uint64_t disk_errors_ = 0;
};

// The errors that all servers have got from their disks so far.
uint64_t disk_errors_of(const World& world);

}  // namespace wavetank
