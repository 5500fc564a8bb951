// What the copy of this program does on another host. Users do not type these verbs of `cluster`.
//
//   agent                       carries out the operator's calls (host_calls.h) from standard input
//   host-relay --dir DIR ID...  is the relay for the connections that these servers open
//
// The agent ends with its input, or when the operator is silent. The kernel then kills its tied
// processes, also paused ones, and also if the agent itself is killed.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/result.h"

namespace wavetank {

inline constexpr const char* kAgentVerb = "agent";
inline constexpr const char* kHostRelayVerb = "host-relay";
// In the cluster's folder. The agent and the relay of a host work in that folder, because its path
// may be too long for a socket.
inline constexpr const char* kRelaySocket = "relay.sock";

// False if it could not begin; the operator has then got the reason.
Result<bool> run_agent();
// Returns only if the relay cannot start, or is told to end.
std::optional<Error> run_host_relay(const std::string& folder,
                                    const std::vector<ServerId>& servers);

}  // namespace wavetank
