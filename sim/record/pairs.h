// Many defects need a pair: a server is in a rare state, or a message is on its way to it, and then
// something changes. A run records which changes have met each state.
#pragma once

#include <cstdint>
#include <iterator>
#include <map>
#include <string>

namespace wavetank {

enum class ServerChange : uint8_t { Restart, Leader, Truncation, Members, Snapshot };
inline constexpr const char* kServerChangeNames[] = {"restart", "leader", "truncation", "members",
                                                     "snapshot"};
constexpr std::size_t kServerChanges = std::size(kServerChangeNames);

constexpr uint32_t pair_bit(std::size_t change, bool real_storage) {
    return 1U << (change * 2 + (real_storage ? 1 : 0));
}

// The sum of pair_bit for each state that has occurred, by its name.
using ReachedPairs = std::map<std::string, uint32_t>;

}  // namespace wavetank
