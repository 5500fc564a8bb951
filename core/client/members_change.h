// A membership change that an operator requests (core/env/administration.h). It is based on the
// members that the leader has reported. If they have changed in the meantime, the cluster refuses
// the request.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/env/administration.h"

namespace wavetank {

enum class MemberRole : uint8_t { Voter, Learner };
// "voter", "learner".
const char* name_of(MemberRole role);
// A request may also name a witness, which is a voter. Its answer needs witness_notice().
inline constexpr std::string_view kWitnessRole = "witness";
std::optional<MemberRole> member_role_of(std::string_view name);
// What it means that this server is added as a witness. Whether a server may lead is in its own
// options, which a membership change can neither see nor change.
std::string witness_notice(ServerId id);
// Requires that `id` is a member.
MemberRole member_role_of(const Configuration& members, ServerId id);

// Error: another change is in progress at the leader.
Result<MembersRequest> members_with(const ServerStatus& leader, ServerId id, MemberRole as);
Result<MembersRequest> members_without(const ServerStatus& leader, ServerId id);

}  // namespace wavetank
