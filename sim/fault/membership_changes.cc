// Draws a possible change, and prepares the server that is added.
#include "sim/fault/membership_changes.h"

#include <algorithm>
#include <utility>

#include "core/base/sometimes.h"

namespace wavetank {

MembershipChanges::MembershipChanges(World& world, Faults& faults, const NemesisSetup& setup)
    : world_(world),
      faults_(faults),
      voters_min_(setup.voters_min),
      witnesses_max_(setup.witnesses_max),
      keep_majority_(setup.keep_majority_running) {}

MembershipChanges::Chances MembershipChanges::chances(const Configuration& now) const {
    Chances chances;
    const std::vector<bool> members = members_that_count(world_);
    for (uint32_t position = 0; position < world_.servers(); ++position) {
        const ServerId id = world_.node(position).id();
        if (now.contains(id) && world_.node(position).is_witness()) ++chances.witnesses;
        if (now.is_voter(id)) {
            chances.voters.push_back(position);
        } else if (now.contains(id)) {
            chances.learners.push_back(position);
        } else if (!members[position] && !world_.node(position).lost_for_good() &&
                   may_be_added(world_, position)) {
            chances.outsiders.push_back(position);
        }
    }
    chances.kinds = kinds(chances);
    return chances;
}

std::vector<MembershipChanges::Kind> MembershipChanges::kinds(const Chances& chances) const {
    const bool outsiders = !chances.outsiders.empty();
    const bool spare_voter = chances.voters.size() > std::max(voters_min_, 1U);
    const Capabilities& can = world_.node(0).capabilities();
    std::vector<Kind> kinds;
    const auto add_if = [&](bool possible, Kind kind) {
        if (possible) kinds.push_back(kind);
    };
    add_if(outsiders, Kind::AddVoter);
    add_if(outsiders && can.learners, Kind::AddLearner);
    add_if(spare_voter, Kind::Remove);
    add_if(outsiders && can.member_roles, Kind::Replace);
    add_if(spare_voter && can.demotion, Kind::Demote);
    add_if(!chances.learners.empty(), Kind::Promote);
    add_if(outsiders && chances.witnesses < witnesses_max_, Kind::AddWitness);
    return kinds;
}

// Requires that at least one kind is possible.
MembershipChanges::Change MembershipChanges::draw(const Chances& chances,
                                                  const Configuration& now) {
    const Kind kind = chances.kinds[below(bits(), chances.kinds.size())];
    const auto id_of = [this](uint32_t position) { return world_.node(position).id(); };
    Configuration::Members members = now.members();
    std::optional<uint32_t> joins;
    if (kind == Kind::AddVoter || kind == Kind::AddLearner || kind == Kind::Replace ||
        kind == Kind::AddWitness) {
        joins = one_of(chances.outsiders);
        (kind == Kind::AddLearner ? members.learners : members.voters).push_back(id_of(*joins));
    }
    if (kind == Kind::Remove || kind == Kind::Replace) {
        // Often the leader itself is removed. It leads until the change is committed, and then
        // steps down.
        const auto leader = current_leader(world_);
        const bool itself = leader && now.is_voter(id_of(*leader)) && below(bits(), 3) == 0;
        const ServerId leaves = id_of(itself ? *leader : one_of(chances.voters));
        std::erase(members.voters, leaves);
    } else if (kind == Kind::Demote) {
        const ServerId id = id_of(one_of(chances.voters));
        std::erase(members.voters, id);
        members.learners.push_back(id);
    } else if (kind == Kind::Promote) {
        const ServerId id = id_of(one_of(chances.learners));
        std::erase(members.learners, id);
        members.voters.push_back(id);
    }
    return {Configuration(std::move(members)), joins, kind == Kind::AddWitness};
}

// Otherwise a witness may be the only voter with the newest entries, and then there is no leader.
bool MembershipChanges::most_voters_are_no_witnesses(const Change& change) const {
    std::vector<ServerId> witnesses = faults_.witnesses_among(change.members.members());
    if (change.joins) std::erase(witnesses, world_.node(*change.joins).id());
    return 2 * (witnesses.size() + (change.as_witness ? 1 : 0)) < change.members.voters().size();
}

// Otherwise the change itself leaves the cluster without a leader for ever.
bool MembershipChanges::a_voter_may_lead(const Change& change) const {
    return std::ranges::any_of(change.members.voters(), [&](ServerId id) {
        const uint32_t position = id.value() - 1;
        const Node& node = world_.node(position);
        if (position != change.joins) return node.may_lead();
        return !change.as_witness && node.own_priority() > 0;
    });
}

// A Raft that does not refuse a second request carries out both.
bool MembershipChanges::fits_open_changes(const Change& change, const Configuration& now) const {
    const std::vector<ServerId>& voters = change.members.voters();
    const bool too_few = voters.size() < now.voters().size() &&
                         world_.member_history().staying(voters).size() < voters_min_;
    return !too_few && faults_.health().bears_open_changes(change.members);
}

bool MembershipChanges::strike(const std::vector<bool>& working) {
    const auto leader = current_leader(world_);
    if (!leader) return false;
    const Configuration now = world_.node(*leader).facts().members;
    const Chances possible = chances(now);
    // The last request arrives again, or that of a second operator who read the same members then.
    // It is out of date, and must change nothing.
    const LogIndex index = world_.node(*leader).facts().members_index;
    if (const auto late = std::exchange(late_, std::nullopt); late && late->expected < index) {
        write_down(*late);
        world_.ask(*leader, RequestKind::ChangeMembers, encode(*late));
        return false;
    }
    if (now.joint() || possible.kinds.empty()) return false;
    const Change change = draw(possible, now);
    const char* why = "";
    if (!change.members.valid(&why)) return false;
    if (!most_voters_are_no_witnesses(change) || !a_voter_may_lead(change)) return false;
    if (keep_majority_ && !majority_among(change.members, working)) return false;
    if (!faults_.health().may_ask_for(change.members)) return false;
    if (!fits_open_changes(change, now)) return false;
    ChangeMembership action = action_for(change.members.members());
    if (change.joins) {
        const ServerId id = world_.node(*change.joins).id();
        std::erase(action.witnesses, id);
        if (change.as_witness) action.witnesses.push_back(id);
        prepare(*change.joins);
    }
    const MembersRequest second{index, now.members()};
    faults_.drawn().inject(action);
    if (!faults_.is_change_accepted()) return false;
    accepted_ = change.members;
    joins_ = change.joins;
    // A second operator has read the configuration at the same time, and requests the old members.
    if (below(bits(), 4) == 0) {
        write_down(second);
        faults_.ask_for(second);
    }
    if (below(bits(), 8) == 0 && world_.node(*leader).capabilities().guards_admin_requests) {
        late_ = (bits() & 1) != 0 ? second : MembersRequest{index, change.members.members()};
    }
    return true;
}

ChangeMembership MembershipChanges::action_for(const Configuration::Members& members) const {
    return {.set = members, .may_be_nobody = true, .witnesses = faults_.witnesses_among(members)};
}

// A leader refuses a request that is out of date. A step is never out of date, so it asks for the
// present members instead, unless the leader refuses it anyway because of another change.
void MembershipChanges::write_down(const MembersRequest& request) {
    const auto leader = current_leader(world_);
    if (!leader) return;
    const Node& node = world_.node(*leader);
    const ServerFacts facts = node.facts();
    const bool would_be_accepted = node.capabilities().guards_admin_requests &&
                                   request.expected != facts.members_index &&
                                   facts.members_index <= facts.commit && !facts.members.joint();
    Configuration::Members members = would_be_accepted ? facts.members.members() : request.members;
    members.outgoing.clear();
    faults_.drawn().write_down(action_for(members));
}

// Starts the server that will be added, with its old disk or an empty one. A library keeps the old
// disk: in most Rafts, a former member that has forgotten its votes must get another id.
void MembershipChanges::prepare(uint32_t position) {
    const Target target = target_of({position});
    const auto start = [&] {
        const Node& node = world_.node(position);
        if (!node.running() || node.marked_for_crash()) faults_.drawn().inject(Restart{target});
    };
    if (!world_.node(position).capabilities().starts_empty) return start();
    const bool anew = (bits() & 1) != 0 || !faults_.health().sound(position);
    if (anew) {
        if (world_.node(position).storage().hard_state().current_term) {
            SOMETIMES("a former member is added with an empty disk");
        }
        if (world_.node(position).running()) faults_.drawn().inject(Crash{target});
        faults_.drawn().inject(WipeDisk{target});
    } else if (world_.node(position).storage().hard_state().current_term) {
        SOMETIMES("a former member is added with its old disk");
    }
    start();
}

}  // namespace wavetank
