// What the oracles of clients may demand with a given setup (sim/check/clients).
#pragma once

#include "sim/check/clients/client_duties.h"
#include "sim/check/clients/client_rules.h"
#include "sim/check/clients/service.h"
#include "sim/setup/setup.h"

namespace wavetank {

// False if a correct cluster may stay without a leader: because votes can come after others have
// timed out (the timing requirement of paper 5.6), or because only a minority of the voters may
// lead, and all of these may miss the last entries.
bool leaders_can_win(const Setup& setup);
// False if a link or disk of its own makes a server too slow for an election. The others can do
// without it, unless an operator demotes one of them.
bool every_server_can_win(const Setup& setup);

ServiceJudge::Setup service_of(const Setup& setup);
ClientRules::Setup client_rules_of(const Setup& setup);
ClientDuties::Setup client_duties_of(const Setup& setup);

// True if the scenario has shortened operation_timeout so far that a new client may never be able
// to open its session and get an answer.
bool gives_up_too_early(const Setup& setup);

}  // namespace wavetank
