// Requests of operators: status, membership changes, leadership transfer.
#include <algorithm>

#include "core/base/check.h"
#include "core/env/administration.h"
#include "core/server/replica.h"

namespace wavetank {
namespace {

// The reply to such a request. `why` is empty if it was carried out, or if `status` says enough.
struct Answer {
    ReplyStatus status;
    const char* why = "";
};

Answer answer_to(ChangeStatus status, bool adds_voters) {
    switch (status) {
        case ChangeStatus::Done:
            return {ReplyStatus::Ok};
        case ChangeStatus::NotLeader:
            return {ReplyStatus::NotLeader};
        case ChangeStatus::Busy:
            return {ReplyStatus::Busy};
        case ChangeStatus::Invalid:
            return {ReplyStatus::Refused, "these members are not valid"};
        case ChangeStatus::CatchUpFailed:
            return {ReplyStatus::Refused,
                    adds_voters ? "a new voter did not catch up in time; it stays a learner"
                                : "too few of the remaining voters answer and have a vote; start "
                                  "or replace the others first"};
        case ChangeStatus::Unknown:
            return {ReplyStatus::Unknown};
    }
    CHECK(false);
    return {ReplyStatus::Unknown};
}

Answer answer_to(TransferStatus status) {
    switch (status) {
        case TransferStatus::Done:
            return {ReplyStatus::Ok};
        case TransferStatus::NotLeader:
            return {ReplyStatus::NotLeader};
        case TransferStatus::Busy:
            return {ReplyStatus::Busy};
        case TransferStatus::Invalid:
            return {ReplyStatus::Refused,
                    "the target is already the leader, or it is not a voter that may lead"};
        case TransferStatus::TimedOut:
            return {ReplyStatus::Refused, "the target did not take over in time"};
        case TransferStatus::Unknown:
            return {ReplyStatus::Unknown};
    }
    CHECK(false);
    return {ReplyStatus::Unknown};
}

// True if the leader has these members, or is on the way to them.
bool is_repeated(const MembersRequest& wanted, const Raft& raft) {
    Configuration::Members goal = raft.configuration().members();
    goal.outgoing.clear();
    return Configuration(wanted.members).members() == raft.requested_members().value_or(goal);
}

}  // namespace

ServerStatus Replica::status() const {
    ServerStatus status;
    status.server = raft_.id();
    status.role = raft_.role();
    status.term = raft_.current_term();
    status.leader = raft_.leader();
    status.base = raft_.log().base().index;
    status.last = raft_.log().last_index();
    status.durable = raft_.durable_index();
    status.commit = raft_.commit_index();
    status.applied = applied_;
    if (raft_.snapshot()) status.snapshot = raft_.snapshot()->index();
    status.configured_at = raft_.configuration_index();
    status.commits = commits_;
    status.syncs = environment_.syncs();
    status.sessions = sessions().size();
    status.digest = machine_digest();
    status.joined = raft_.joined();
    status.arriving = raft_.arriving_snapshot();
    status.configuration = raft_.configuration();
    for (const ServerId id : raft_.configuration().all()) {
        const Progress* progress = id == raft_.id() ? nullptr : raft_.progress(id);
        if (progress != nullptr) {
            status.peers.push_back(
                {id, progress->match_index, progress->state, raft_.snapshot_sent_to(id)});
        }
    }
    return status;
}

void Replica::change_members(const ClientRequest& request) {
    const std::optional<MembersRequest> wanted = decode_members_request(request.body.bytes());
    if (!wanted) {
        reply(request, ReplyStatus::Refused, "these members are not valid");
        return;
    }
    // A client repeats its request after a change of leaders, or if a reply is lost. The core then
    // answers Busy until the change is done.
    const bool outdated = wanted->expected != raft_.configuration_index();
    if (raft_.role() == Role::Leader && outdated && !is_repeated(*wanted, raft_)) {
        reply(request, ReplyStatus::Refused,
              "the members have changed since the request was made, perhaps by its own first step; "
              "look at them, and ask again");
        return;
    }
    const uint64_t ticket = next_ticket_++;
    const bool adds_voters = std::ranges::any_of(
        wanted->members.voters, [&](ServerId id) { return !raft_.configuration().is_voter(id); });
    operator_requests_.begin(ticket, {request.client, request.request, adds_voters});
    handle(ChangeMembers{ticket, wanted->members, !wanted->checked});
}

void Replica::transfer(const ClientRequest& request) {
    const std::optional<TransferRequest> wanted = decode_transfer_request(request.body.bytes());
    if (!wanted) {
        reply(request, ReplyStatus::Refused, "the request names no target");
        return;
    }
    const uint64_t ticket = next_ticket_++;
    operator_requests_.begin(ticket, {request.client, request.request});
    handle(Transfer{ticket, wanted->target});
}

void Replica::answer_operators() {
    for (const ChangeDone& done : output_.changes) {
        const auto wanted = operator_requests_.take(done.ticket);
        const Answer answer = answer_to(done.status, wanted && wanted->adds_voters);
        if (wanted) reply(*wanted, answer.status, answer.why);
    }
    for (const TransferDone& done : output_.transfers) {
        const auto wanted = operator_requests_.take(done.ticket);
        const Answer answer = answer_to(done.status);
        if (wanted) reply(*wanted, answer.status, answer.why);
    }
}

}  // namespace wavetank
