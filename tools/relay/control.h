// Commands to a relay from another process, through the relay's control socket. The caller
// connects, sends one command and closes its sending side. The reply is "done" with the current
// cuts, or "error" with the reason.
//
//   show                     returns the cuts
//   cut\n1 2 drop\n...       also cuts these links (cuts.h describes the lines)
//   heal\n...                ends all cuts, then makes the given ones
//   delay\n1 2 500\n...      ends all delays, then makes the given ones
#pragma once

#include <string>

#include "core/base/result.h"
#include "tools/relay/cuts.h"

namespace wavetank {

inline const std::string kOrderShow = "show";
inline const std::string kOrderCut = "cut";
inline const std::string kOrderHeal = "heal";
inline const std::string kOrderDelay = "delay";
inline const std::string kDone = "done\n";
inline constexpr std::size_t kControlBytesMax = std::size_t{1} << 20;
// The longest path that the system allows for a socket.
inline constexpr std::size_t kControlPathMax = 107;
Error control_path_too_long(const std::string& path);

// Sends `order` to the relay at that path. Returns the cuts after that, or an error. Blocks for at
// most five seconds.
Result<Cuts> tell_relay(const std::string& path, const std::string& order, const Cuts& cuts);

}  // namespace wavetank
