// The links of the network in words.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "core/base/ids.h"
#include "sim/record/trace.h"

namespace wavetank {

using Link = std::pair<ServerId, ServerId>;  // from, to; zero: the clients
using LinkStates = std::map<Link, LinkState>;

// "cuts the links from server 1 to servers 2, 3". Empty if there are none, or if they need more
// than two such clauses.
std::string words_of_links(LinkStates changed);

}  // namespace wavetank
