// MembersGate: holds a ChangeMembers request until the application's guard has decided
// (members_guard.h). Like a change in the core, it goes on when its client has stopped waiting.
// One request waits at a time. Another change replaces it, so a waiting one never blocks operators.
#pragma once

#include <functional>
#include <optional>

#include "core/recording/recorded_replica.h"
#include "core/tcp/roster/members_guard.h"

namespace wavetank {

class MembersGate {
 public:
    // `guard` may be empty. `replica` must outlive the gate.
    MembersGate(RecordedReplica& replica, MembersGuard guard,
                std::function<void(ClientReply)> reply)
        : replica_(replica), guard_(std::move(guard)), reply_(std::move(reply)) {}

    // Requires a request of the kind ChangeMembers.
    void request(const ClientRequest& request);
    // True if a request for other members than these waits.
    bool holds_other_than(const Configuration& members) const {
        return held_ && held_->change.to != members;
    }
    // Asks the guard again. Call it in every turn of the loop, with the replica's local time.
    void turn(Instant now);

 private:
    struct Held {
        ClientRequest request;
        LogIndex expected;
        Term term;
        MembersChange change;
    };
    bool core_would_begin(LogIndex expected) const;
    void end(ReplyStatus status, std::string why);

    RecordedReplica& replica_;
    const MembersGuard guard_;
    const std::function<void(ClientReply)> reply_;
    std::optional<Held> held_;
    uint64_t changes_ = 0;
    Instant next_look_;
};

}  // namespace wavetank
