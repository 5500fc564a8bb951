// Builds the new lists of members: the old ones with one id removed or added.
#include "core/client/members_change.h"

#include <vector>

namespace wavetank {
namespace {

constexpr MemberRole kRoles[] = {MemberRole::Voter, MemberRole::Learner};

}  // namespace

const char* name_of(MemberRole role) {
    switch (role) {
        case MemberRole::Voter:
            return "voter";
        case MemberRole::Learner:
            return "learner";
    }
    CHECK(false);
    return "";
}

std::optional<MemberRole> member_role_of(std::string_view name) {
    for (const MemberRole role : kRoles) {
        if (name == name_of(role)) return role;
    }
    if (name == kWitnessRole) return MemberRole::Voter;
    return std::nullopt;
}

std::string witness_notice(ServerId id) {
    return "a witness is a voter that keeps all data. Server " + std::to_string(id.value()) +
           " may lead, unless it was started with a cluster file that gives it priority: 0 or "
           "role: WITNESS";
}

MemberRole member_role_of(const Configuration& members, ServerId id) {
    CHECK(members.contains(id));
    return members.is_voter(id) ? MemberRole::Voter : MemberRole::Learner;
}

// The change that is under way may be requested again, for example after a timeout.
static Result<MembersRequest> members_after(const ServerStatus& leader, ServerId id,
                                            std::optional<MemberRole> as) {
    Configuration::Members goal = leader.configuration.members();
    goal.outgoing.clear();
    Configuration::Members members = goal;
    std::erase(members.voters, id);
    std::erase(members.learners, id);
    if (as) (as == MemberRole::Learner ? members.learners : members.voters).push_back(id);
    if (leader.configuration.joint() && Configuration(members) != Configuration(goal)) {
        return Error{"another change is under way"};
    }
    return MembersRequest{leader.configured_at, members};
}

Result<MembersRequest> members_without(const ServerStatus& leader, ServerId id) {
    return members_after(leader, id, std::nullopt);
}

Result<MembersRequest> members_with(const ServerStatus& leader, ServerId id, MemberRole as) {
    return members_after(leader, id, as);
}

}  // namespace wavetank
