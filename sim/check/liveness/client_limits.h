// What the oracles of clients may demand with a given setup (sim/check/clients).
#pragma once

#include "sim/check/clients/client_duties.h"
#include "sim/check/clients/client_rules.h"
#include "sim/check/liveness/service.h"
#include "sim/setup/setup.h"

namespace wavetank {

// False if a correct cluster may stay without a leader: because votes can come after others have
// timed out (the timing requirement of paper 5.6), or because only a minority of the voters may
// lead, and all of these may miss the last entries.
bool leaders_can_win(const Setup& setup);
// False if a link or disk of its own makes a server too slow for an election. The others can do
// without it, unless an operator demotes one of them.
bool every_server_can_win(const Setup& setup);
// False if a library may be too slow for the timeouts, because it syncs several times for one
// message.
bool has_time_to_spare(const Setup& setup);

// Null if each bare majority must serve while the other servers are wholly cut off.
const char* why_majority_owes_no_service(const Setup& setup);

ServiceJudge::Setup service_of(const Setup& setup);
// The promise with which an adapter would get the waits of clients checked; Other if there is none.
CheckReason missing_promise_of_service(const Capabilities& can);
ClientRules::Setup client_rules_of(const Setup& setup);
ClientDuties::Setup client_duties_of(const Setup& setup);

// For one operation of the recovery: enough to open a session and to get an answer.
Duration probe_timeout(const Setup& setup);
// The size of a value that all links and disks surely carry, without delaying heartbeats too much.
uint32_t carried_value_bytes(const Setup& setup);

}  // namespace wavetank
