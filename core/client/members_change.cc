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

Result<MembersRequest> members_without(const ServerStatus& leader, ServerId id) {
    if (leader.configuration.joint()) return Error{"another change is under way"};
    MembersRequest wanted{leader.configured_at, leader.configuration.members()};
    std::erase(wanted.members.voters, id);
    std::erase(wanted.members.learners, id);
    return wanted;
}

Result<MembersRequest> members_with(const ServerStatus& leader, ServerId id, MemberRole as) {
    Result<MembersRequest> wanted = members_without(leader, id);
    if (!wanted.ok()) return wanted;
    Configuration::Members& members = wanted.value().members;
    (as == MemberRole::Learner ? members.learners : members.voters).push_back(id);
    return wanted;
}

}  // namespace wavetank
