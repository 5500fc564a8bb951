// What the copy of this program does on another host. Users do not type these verbs of `cluster`.
//
//   agent                       carries out the operator's calls (host_calls.h) from standard input
//   host-relay --dir DIR ID...  is the relay for the connections that these servers open
//
// The agent ends with its input, or when the operator is silent. The kernel then kills its tied
// processes, also paused ones, and also if the agent itself is killed.
#pragma once

#include <string>

#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

inline constexpr const char* kAgentVerb = "agent";
inline constexpr const char* kHostRelayVerb = "host-relay";
// In the cluster's folder. The agent and the relay of a host work in that folder, because its path
// may be too long for a socket.
inline constexpr const char* kRelaySocket = "relay.sock";

Result<int> run_agent();
Result<int> run_host_relay(const Arguments& arguments);

}  // namespace wavetank
