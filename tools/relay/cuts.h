// Cuts: the links between servers that do not carry data, and how they fail. Each link has a
// direction: the link from 1 to 2 carries what server 1 sends to server 2, on any connection.
//
// As text there is one line for each cut: "1 2 drop". The relay receives and returns this format.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/ids.h"
#include "core/base/result.h"
#include "core/base/time.h"

namespace wavetank {

enum class Cut : uint8_t {
    Drop,   // bytes are lost and connections stay open; connections that have lost bytes end with
            // the cut
    Stall,  // bytes wait and connections stay open; the bytes arrive when the cut ends
    Reset,  // connections are closed at once, and new ones are refused
};

struct Link {
    ServerId from;
    ServerId to;
    friend auto operator<=>(const Link&, const Link&) = default;
};

using Cuts = std::map<Link, Cut>;

const char* name_of(Cut cut);  // "drop", "stall", "reset"
Result<Cut> parse_cut(std::string_view word);

std::string to_string(const Cuts& cuts);
// The error names the line.
Result<Cuts> parse_cuts(std::string_view text);

// The times that data needs on links. Each piece takes one of those of its link, at random, but no
// piece overtakes another. As text there is one line for each link, in nanoseconds: "1 2 500 700".
using Delays = std::map<Link, std::vector<Duration>>;
std::string to_string(const Delays& delays);
Result<Delays> parse_delays(std::string_view text);

// The links between servers of different groups, in both directions. Servers that are in no group
// keep their links.
std::vector<Link> links_between(const std::vector<std::vector<ServerId>>& groups);
// The links from the servers of the first group to the servers of all other groups.
std::vector<Link> links_out_of_first(const std::vector<std::vector<ServerId>>& groups);

}  // namespace wavetank
