// Makes one request after another. A request is repeated if it was refused, or if another leader
// was elected meanwhile.
#include "sim/timeline/operator_requests.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/hash.h"
#include "core/client/members_change.h"
#include "core/env/backup_messages.h"
#include "sim/observe/words.h"
#include "sim/world/members.h"

namespace wavetank {

// Requests become rarer during a run, so a long run has only a few more than a short one. About
// half of them go to the leader, whose status has the most content.
void OperatorRequests::ask_for_status() {
    const auto draw = [&](uint64_t what, uint64_t bound) {
        return below(world_.chance().draw(ChanceKind::StatusRequest, what, looks_), bound);
    };
    const uint64_t deliveries = world_.counts().deliveries;
    next_look_ = deliveries + 1 + draw(0, 500 + deliveries / 8);
    const auto leader = current_leader(world_);
    const bool at_leader = leader && draw(1, 2) == 0;
    const auto position = at_leader ? *leader : static_cast<uint32_t>(draw(2, world_.servers()));
    ++looks_;
    // A server that is marked for crash would crash at this request instead of at its next event.
    if (!world_.node(position).marked_for_crash()) world_.ask(position, RequestKind::Status, "");
}

void OperatorRequests::advance(Stage next) {
    stage_ = next;
    ask_at_ = world_.now();
}

// By the end of this time, a leader has given up a request.
Duration OperatorRequests::patience() const {
    Duration patience;
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        patience = std::max(patience, world_.node(i).options().election_timeout_max);
    }
    return patience * 2;
}

bool OperatorRequests::may_ask_again(Duration pause) {
    if (world_.now() < ask_at_) return false;
    asked_at_ = world_.now();
    ask_at_ = asked_at_ + pause;
    return true;
}

// The last heartbeat has started the followers' election timeouts. When one of them can have ended,
// the target may have won by chance. Other rules see that in our own core.
bool OperatorRequests::transfer_is_late() const {
    const Options& options = world_.node(0).options();
    const Duration timeout = options.election_timeout_min;
    return !can_.shows_core &&
           world_.now() > asked_at_ + std::max(timeout - options.heartbeat_interval, timeout / 2);
}

void OperatorRequests::transfer(uint32_t leader, const Configuration& members) {
    const ServerId own = world_.node(leader).id();
    const Stage next = can_.guards_admin_requests ? Stage::SameMembers : Stage::Demotion;
    if (own == subject_ && !transfer_is_late()) return advance(next);
    // A change that was in progress may have removed the server meanwhile.
    if (own == subject_ || !members.is_voter(subject_)) subject_ = ServerId();
    for (const ServerId id : members.voters()) {
        const Node& node = world_.node(id.value() - 1);
        if (!subject_ && id != own && node.running() && node.may_lead()) subject_ = id;
    }
    if (!subject_) {
        advance(next);
    } else if (may_ask_again(patience())) {
        faults_.carry_out(TransferLeadership{Target{TargetKind::Servers, {subject_}, 1}});
    }
}

// A leader refuses changes until it has committed an entry of its term, so it is asked again soon.
void OperatorRequests::keep_members(const Configuration& members) {
    if (!may_ask_again(milliseconds(50))) return;
    const uint64_t before = world_.counts().changes_done;
    faults_.ask_for(members.members());
    if (world_.counts().changes_done > before) advance(Stage::Demotion);
}

// Makes the voter a learner, or makes the learner a voter again.
void OperatorRequests::change_role(uint32_t leader, const Configuration& members, bool to_voter) {
    const Configuration& committed = world_.committed_configuration().configuration;
    const auto& role = to_voter ? committed.voters() : committed.learners();
    if (members == committed && std::binary_search(role.begin(), role.end(), subject_)) {
        advance(to_voter ? Stage::Answers : Stage::Promotion);
        return;
    }
    if (!may_ask_again(patience())) return;
    const Result<MembersRequest> wanted =
        members_with(world_.node(leader).replica().status(), subject_,
                     to_voter ? MemberRole::Voter : MemberRole::Learner);
    if (!wanted.ok() || world_.node(leader).replica().raft().configuration().joint()) return;
    if (wanted.value().members.voters.empty()) {
        advance(Stage::Answers);
    } else {
        faults_.ask_for(wanted.value());
    }
}

// The subject is a follower, because not every leader can remove itself.
void OperatorRequests::change_library_role(uint32_t leader, const Configuration& members,
                                           bool to_voter) {
    const ServerId own = world_.node(leader).id();
    if (!to_voter && (!subject_ || (subject_ == own && members.is_voter(own)))) {
        const auto other =
            std::ranges::find_if(members.voters(), [&](ServerId id) { return id != own; });
        subject_ = other == members.voters().end() ? ServerId() : *other;
    }
    if (!subject_) return advance(Stage::Answers);
    const bool may_return = may_be_added(world_, subject_.value() - 1);
    if (to_voter && !may_return) return advance(Stage::Answers);
    if (members.is_voter(subject_) == to_voter) {
        if (members == world_.committed_configuration().configuration)
            advance(to_voter ? Stage::Answers : Stage::Promotion);
        return;
    }
    if (!may_ask_again(patience())) return;
    Configuration::Members wanted = members.members();
    std::erase(to_voter ? wanted.learners : wanted.voters, subject_);
    if (to_voter || (can_.demotion && may_return))
        (to_voter ? wanted.voters : wanted.learners).push_back(subject_);
    faults_.ask_for(wanted);
}

// A server is busy with a snapshot only for a while.
std::optional<OperatorRequests::Asked> OperatorRequests::unanswered() const {
    for (const auto& [asked, number] : world_.admin_requests().last()) {
        if (!world_.node(asked.second).running()) continue;
        const ClientReply* answer = world_.admin_requests().answer_to(number);
        if (answer == nullptr) return asked;
        if (asked.first == RequestKind::TakeSnapshot && answer->status == ReplyStatus::Busy)
            return asked;
    }
    return std::nullopt;
}

// Returns true if none is left. These requests change neither the members nor the leader.
bool OperatorRequests::get_answers(uint32_t leader) {
    const std::optional<Asked> asked = unanswered();
    if (!asked) return true;
    if (std::exchange(repeated_, asked) != asked) ask_at_ = world_.now();
    if (!may_ask_again(patience())) return false;
    const auto [kind, position] = *asked;
    const ServerFacts facts = world_.node(leader).facts();
    std::string body;
    if (kind == RequestKind::ChangeMembers)
        body = encode(MembersRequest{facts.members_index, facts.members.members()});
    if (kind == RequestKind::Transfer) body = encode(TransferRequest{world_.node(position).id()});
    if (kind == RequestKind::ReadSnapshot) body = encode(SnapshotPieceRequest{});
    world_.ask(position, kind, body);
    return false;
}

bool OperatorRequests::done() {
    const auto leader = current_leader(world_);
    if (!leader) return false;
    const Configuration& members = world_.node(*leader).facts().members;
    if (members.joint()) return false;
    switch (stage_) {
        case Stage::Transfer:
            transfer(*leader, members);
            break;
        case Stage::SameMembers:
            keep_members(members);
            break;
        case Stage::Demotion:
        case Stage::Promotion:
            if (!can_.shows_core) {
                change_library_role(*leader, members, stage_ == Stage::Promotion);
            } else if (!subject_) {
                advance(Stage::Answers);
            } else {
                change_role(*leader, members, stage_ == Stage::Promotion);
            }
            break;
        case Stage::Answers:
            break;
    }
    return stage_ == Stage::Answers && (!can_.guards_admin_requests || get_answers(*leader));
}

std::string OperatorRequests::missing() const {
    const uint32_t subject = subject_.value();
    switch (stage_) {
        case Stage::Transfer:
            return fmt::format("the leadership is not transferred to server {}{}", subject,
                               can_.shows_core ? "" : " before an election timeout");
        case Stage::SameMembers:
            return "a membership change that changes nothing is not done";
        case Stage::Demotion:
            return fmt::format("server {} {}", subject,
                               can_.demotion ? "does not become a learner" : "is not removed");
        case Stage::Promotion:
            return fmt::format("server {} does not become a voter again", subject);
        case Stage::Answers:
            break;
    }
    const std::optional<Asked> asked = unanswered();
    if (!asked) return "there is no leader";
    return fmt::format("server {} does not answer the request \"{}\"", asked->second + 1,
                       words_of_wish({.kind = asked->first}));
}

}  // namespace wavetank
