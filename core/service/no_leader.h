// Tells an operator why a cluster has no leader, or two, and what to do.
#pragma once

#include <string>
#include <vector>

#include "core/env/administration.h"

namespace wavetank {

// `answers` are those of all servers that answer. Empty if one of them leads them all, if there are
// none, or if an election can succeed. Otherwise whole lines.
std::string why_no_leader(const std::vector<ServerStatus>& answers);

// Whole lines if the answers prove that there are two clusters with one number; otherwise empty.
std::string why_split(const std::vector<ServerStatus>& answers);

}  // namespace wavetank
