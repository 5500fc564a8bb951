// The requests of a simulated operator: membership changes, leadership transfers and snapshots.
// They go to the present leader, which may refuse them.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/fault/faults.h"

namespace wavetank {
namespace {

bool holds(const std::vector<ServerId>& ids, ServerId id) {
    return std::find(ids.begin(), ids.end(), id) != ids.end();
}

void take_out(Configuration::Members& members, ServerId id) {
    std::erase(members.voters, id);
    std::erase(members.learners, id);
}

}  // namespace

Configuration::Members Faults::members_after(const ChangeMembership& change,
                                             const Configuration& now) {
    if (change.set) return *change.set;
    Configuration::Members members = now.members();
    members.outgoing.clear();
    for (const uint32_t position : resolve(change.add)) {
        const ServerId id = world_.node(position).id();
        const auto& learners = now.learners();
        const bool learner = std::find(learners.begin(), learners.end(), id) != learners.end();
        const bool promoted =
            change.as == MemberKind::Voter ||
            (change.as == MemberKind::Witness && world_.node(position).is_witness());
        if (now.contains(id) && !(learner && promoted)) continue;
        std::erase(members.learners, id);
        (change.as == MemberKind::Learner ? members.learners : members.voters).push_back(id);
    }
    for (const uint32_t position : resolve(change.remove)) {
        take_out(members, world_.node(position).id());
    }
    return members;
}

std::vector<ServerId> Faults::witnesses_among(const Configuration::Members& members) const {
    std::vector<ServerId> witnesses = members.voters;
    std::erase_if(witnesses, [this](ServerId id) {
        return id.value() > world_.servers() || !world_.node(id.value() - 1).is_witness();
    });
    return witnesses;
}

std::vector<ServerId> Faults::witnesses_after(const ChangeMembership& change,
                                              const Configuration& now,
                                              const Configuration::Members& next) const {
    if (change.set) return change.witnesses;
    const std::vector<ServerId> present = witnesses_among(next);
    std::vector<ServerId> witnesses = next.voters;
    std::erase_if(witnesses, [&](ServerId id) {
        return now.contains(id) ? !holds(present, id) : change.as != MemberKind::Witness;
    });
    return witnesses;
}

// Why the operator does not request these members; empty if it does. The leader knows nothing of
// witnesses, so it cannot refuse them itself.
std::string Faults::wrong_witnesses(const Configuration& now, const Configuration::Members& next,
                                    const std::vector<ServerId>& witnesses) const {
    if (witnesses.size() > next.voters.size() / 2) return "most voters would be witnesses";
    const std::vector<ServerId> present = witnesses_among(next);
    for (const ServerId id : next.voters) {
        if (!now.contains(id) || holds(present, id) == holds(witnesses, id)) continue;
        return fmt::format("server {} is a member, and must be removed before it {} a witness",
                           id.value(), holds(present, id) ? "stops being" : "becomes");
    }
    return "";
}

void Faults::refuse_change(const std::string& why) {
    requests_.add_unsent_change(acting_step(), why);
    tell(FaultKind::Request, "no membership change is requested: " + why, {});
}

void Faults::act(const ChangeMembership& change) {
    is_change_accepted_ = false;
    const auto leader = current_leader(world_);
    if (!leader) {
        trace({FaultEvent::NobodyChangesMembers}, "no leader could change the members");
        report_no_leader(change.may_be_nobody);
        return;
    }
    const Configuration now = world_.node(*leader).facts().members;
    const Configuration::Members next = members_after(change, now);
    if (const std::string what = unsupported_in(next); !what.empty()) {
        if (!change.may_be_nobody) return note_unsupported(what);
        return report(true, "the system does not support " + what);
    }
    const std::vector<ServerId> witnesses = witnesses_after(change, now, next);
    if (const std::string why = wrong_witnesses(now, next, witnesses); !why.empty()) {
        return refuse_change(why);
    }
    for (const auto* ids : {&next.voters, &next.learners}) {
        for (const ServerId id : *ids) {
            if (now.contains(id)) continue;
            set_witness(id.value() - 1, holds(witnesses, id));
            set_up(id.value() - 1);
        }
    }
    // The leader may not know yet that a disk was swapped, so it cannot refuse this itself.
    const auto awaits_vote = [&](ServerId id) {
        const bool must_vote = now.is_voter(id) || holds(next.voters, id);
        return must_vote && id.value() <= world_.servers() &&
               health_.has_incomplete_swap(id.value() - 1);
    };
    if (std::ranges::any_of(now.all(), awaits_vote) && !health_.may_ask_for(Configuration(next))) {
        report(change.may_be_nobody,
               "this change needs a server that has no vote yet after swap_disk");
        return;
    }
    is_change_accepted_ = ask_for(next);
}

// A server without an intact disk starts with an empty one, if it can.
void Faults::set_up(uint32_t position) {
    if (position >= world_.servers() || health_.sound(position)) return;
    if (!world_.node(position).capabilities().starts_empty) return;
    if (world_.node(position).running()) world_.crash(position);
    world_.wipe(position);
    world_.start(position);
}

void Faults::set_witness(uint32_t position, bool witness) {
    if (position >= world_.servers() || world_.node(position).is_witness() == witness) return;
    const bool ran = world_.node(position).running();
    world_.crash(position);
    world_.node(position).set_witness(witness);
    if (ran) world_.start(position);
}

std::string Faults::unsupported_in(const Configuration::Members& members) const {
    const Node& leader = world_.node(*current_leader(world_));
    const Configuration& now = leader.facts().members;
    const Configuration wanted(members);
    for (const ServerId id : wanted.all()) {
        // A server whose removal is under way is still a member, but must not get another role.
        const bool stays = now.contains(id) && now.is_voter(id) == holds(members.voters, id);
        if (stays || id.value() > world_.servers()) continue;
        if (may_be_added(world_, id.value() - 1)) continue;
        return fmt::format("adding server {} again after its removal", id.value());
    }
    for (const ServerId id : members.learners) {
        if (now.is_voter(id) && leader.capabilities().learners && !leader.capabilities().demotion)
            return fmt::format("the demotion of server {} to a learner", id.value());
    }
    const bool leaves = now.is_voter(leader.id()) && !holds(members.voters, leader.id());
    if (!leaves || leader.capabilities().own_removal) return "";
    return fmt::format("the removal of the leader, which is server {}", leader.id().value());
}

bool Faults::ask_for(const Configuration::Members& members) {
    const auto leader = current_leader(world_);
    if (!leader) return false;
    const bool checked = std::ranges::all_of(members.voters, [this](ServerId id) {
        const uint32_t position = id.value() - 1;
        return position < world_.servers() && world_.node(position).running() &&
               health_.sound(position) && world_.node(position).facts().term;
    });
    return ask_for({world_.node(*leader).facts().members_index, members, checked});
}

bool Faults::ask_for(const MembersRequest& wanted) {
    const auto leader = current_leader(world_);
    if (!leader || !unsupported_in(wanted.members).empty()) return false;
    const std::vector<ServerId>& voters = wanted.members.voters;
    if (!voters.empty() && world_.member_history().staying(voters).empty()) {
        refuse_change("with the requests that are still open, it would leave no voter");
        return false;
    }
    trace({FaultEvent::ChangeMembers}, "membership change requested from", {*leader});
    const Term term = world_.node(*leader).facts().term;  // it may crash during the request
    const uint64_t request =
        requests_.ask(*leader, RequestKind::ChangeMembers, encode(wanted), acting_step());
    if (request == 0) return false;
    const ClientReply* answer = world_.admin_requests().answer_to(request);
    const bool accepted = answer == nullptr || answer->status == ReplyStatus::Ok;
    if (accepted) health_.asked_for(*leader, term, Configuration(wanted.members));
    return accepted;
}

void Faults::act(const TransferLeadership& transfer) {
    early_transfer_.reset();
    const auto leader = current_leader(world_);
    if (!leader) {
        trace({FaultEvent::NobodyTransfers}, "no leader could transfer the leadership");
        report_no_leader(transfer.may_be_nobody);
        return;
    }
    trace({FaultEvent::Transfer}, "leadership transfer requested from", {*leader});
    const auto targets = resolve(transfer.to);
    const bool to_itself = transfer.to.kind == TargetKind::Leader ||
                           transfer.to.kind == TargetKind::MinorityWithLeader;
    if (to_itself) report(transfer.to, "the leader cannot take over from itself");
    const ServerId to = targets.empty() ? ServerId() : world_.node(targets.front()).id();
    const bool early = world_.node(*leader).is_new_leader();
    const uint64_t request =
        requests_.ask(*leader, RequestKind::Transfer, encode(TransferRequest{to}), acting_step());
    const ClientReply* answer = request == 0 ? nullptr : world_.admin_requests().answer_to(request);
    if (early && answer != nullptr && answer->status == ReplyStatus::Busy) {
        early_transfer_ = {*leader, to};
    }
}

void Faults::repeat_early_transfer() {
    if (!early_transfer_ || current_leader(world_) != early_transfer_->leader) return;
    if (world_.node(early_transfer_->leader).is_new_leader()) return;
    const std::optional<EarlyTransfer> early = std::exchange(early_transfer_, std::nullopt);
    trace({FaultEvent::Transfer}, "leadership transfer requested again from", {early->leader});
    requests_.repeat_last_transfer(early->leader, encode(TransferRequest{early->to}));
}

void Faults::act(const TakeSnapshot& snapshot) {
    const auto targets = resolve(snapshot.target);
    trace_step({FaultEvent::TakeSnapshot}, "snapshots requested from", targets);
    bool any = false;
    for (const uint32_t position : targets) any |= world_.take_snapshot(position);
    if (!any) report(snapshot.target, "none of these servers runs");
}

}  // namespace wavetank
