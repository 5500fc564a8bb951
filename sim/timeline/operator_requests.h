// Requests of a simulated operator. During the whole run it sometimes asks a server for its status.
// When the cluster has healed, it asks for a leadership transfer, a membership change that changes
// nothing, the demotion of a voter to a learner, and its promotion. All of these must succeed,
// because a cluster must also be operable and not only serve clients. At last it repeats each kind
// of request at each server that has not answered the last one.
//
// A library gets only the transfer, the demotion and the promotion, as far as it supports them.
// Without learners, the voter is removed and added again.
#pragma once

#include <optional>
#include <string>

#include "sim/fault/faults.h"
#include "sim/world/world.h"

namespace wavetank {

class OperatorRequests {
 public:
    // Both arguments must outlive this object.
    OperatorRequests(World& world, Faults& faults) : world_(world), faults_(faults) {}

    // To be called after every event. Sometimes it asks a server for its status. This changes
    // nothing in its state; the oracles compare the answer with what they know.
    void look() {
        if (world_.counts().deliveries >= next_look_) ask_for_status();
    }
    // Checks the result of the last request, and repeats it or makes the next one. Returns true
    // when all requests have succeeded.
    bool done();
    // Describes what has not succeeded yet, as text for people.
    std::string missing() const;

 private:
    enum class Stage : uint8_t { Transfer, SameMembers, Demotion, Promotion, Answers };

    using Asked = AdminRequests::Last::key_type;
    std::optional<Asked> unanswered() const;
    bool get_answers(uint32_t leader);
    void ask_for_status();
    void advance(Stage next);
    Duration patience() const;
    // True if the last request was at least its `pause` ago; the next one comes after this `pause`.
    bool may_ask_again(Duration pause);
    void transfer(uint32_t leader, const Configuration& members);
    bool transfer_is_late() const;
    void change_library_role(uint32_t leader, const Configuration& members, bool to_voter);
    void keep_members(const Configuration& members);
    void change_role(uint32_t leader, const Configuration& members, bool to_voter);

    World& world_;
    Faults& faults_;
    const Capabilities can_ = world_.node(0).capabilities();
    Stage stage_ = can_.transfers ? Stage::Transfer : Stage::Demotion;
    ServerId subject_;  // the voter that is the target of the requests
    Instant ask_at_;
    Instant asked_at_;
    std::optional<Asked> repeated_;
    uint64_t looks_ = 0;
    // In deliveries, not in events: a request ends a turn, and must come at the same moment when
    // shrink has replaced random faults by steps.
    uint64_t next_look_ = 500;
};

}  // namespace wavetank
