// What the states of a library's server mean, for people.
#pragma once

#include <string>

#include "core/system/wavetank_system.h"
#include "sim/world/capabilities.h"
#include "sim/world/server_facts.h"

namespace wavetank {

// Requires a role up to WT_LEADER.
inline Role role_of(const wt_state& state) {
    constexpr Role kRoles[] = {Role::Follower, Role::Candidate, Role::Leader};
    return kRoles[state.role];
}

// For example "term 3 -> 4, becomes candidate"; empty if nothing has changed.
std::string changes_between(const wt_state& before, const wt_state& now, const Capabilities& can);

}  // namespace wavetank
