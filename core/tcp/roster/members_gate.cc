// Passes on what the core would not begin anyway, and polls the guard for the rest.
#include "core/tcp/roster/members_gate.h"

namespace wavetank {
namespace {

constexpr Duration kLookInterval = milliseconds(10);

std::set<ServerId> running_members(const Raft& raft, Instant now) {
    std::set<ServerId> running = {raft.id()};
    for (const ServerId id : raft.configuration().all()) {
        const Progress* peer = id == raft.id() ? nullptr : raft.progress(id);
        if (peer != nullptr && now < peer->last_contact + raft.options().election_timeout_max * 2) {
            running.insert(id);
        }
    }
    return running;
}

}  // namespace

// False if the replica answers such a request without starting a change.
bool MembersGate::core_would_begin(LogIndex expected) const {
    const Raft& raft = replica_.replica().raft();
    return raft.role() == Role::Leader && expected == raft.configuration_index() &&
           !raft.configuration().joint() && !raft.requested_members();
}

void MembersGate::request(const ClientRequest& request) {
    const std::optional<MembersRequest> wanted = decode_members_request(request.body.bytes());
    if (!guard_ || !wanted || !core_would_begin(wanted->expected)) return replica_.request(request);
    const Raft& raft = replica_.replica().raft();
    const Configuration to(wanted->members);
    const char* why = "";
    if (to.joint() || !to.valid(&why)) return replica_.request(request);

    if (held_ && held_->change.to == to && held_->expected == wanted->expected) {
        held_->request = request;  // an earlier client has given up, or repeats its request
        return;
    }
    if (held_) end(ReplyStatus::Refused, "another change was requested while this one waited");
    held_ = Held{.request = request,
                 .expected = wanted->expected,
                 .term = raft.current_term(),
                 .change = {.number = ++changes_, .from = raft.configuration(), .to = to}};
}

void MembersGate::turn(Instant now) {
    if (!held_ || now < next_look_) return;
    next_look_ = now + kLookInterval;
    const Raft& raft = replica_.replica().raft();
    if (raft.current_term() != held_->term || !core_would_begin(held_->expected)) {
        return end(ReplyStatus::Busy, "");
    }
    held_->change.running = running_members(raft, now);
    GuardVerdict verdict = guard_(held_->change);
    if (verdict.kind == GuardVerdict::Kind::Refuse) {
        end(ReplyStatus::Refused, std::move(verdict.why));
    } else if (verdict.kind == GuardVerdict::Kind::Allow) {
        const ClientRequest allowed = std::move(held_->request);
        held_.reset();
        replica_.request(allowed);
    }
}

void MembersGate::end(ReplyStatus status, std::string why) {
    reply_({.client = held_->request.client,
            .request = held_->request.request,
            .status = status,
            .leader = replica_.replica().raft().leader(),
            .body = std::move(why)});
    held_.reset();
}

}  // namespace wavetank
