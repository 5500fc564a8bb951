// What a system must show or do, so that a run can notice that it breaks a rule. Without that, a
// run that passes says nothing about a saved or known failure of this rule.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/world/capabilities.h"

namespace wavetank {

// False if no run of such a system can break the rule with this id.
bool can_check(const Capabilities& can, std::string_view rule);

// The names of the capabilities that may have revealed a failure of this rule in such a system.
// Saved failures store them, so a name never changes.
std::vector<std::string> names_of_needs(const Capabilities& can, std::string_view rule);
// False also for a name of a later release.
bool has_need_named(const Capabilities& can, std::string_view name);

}  // namespace wavetank
