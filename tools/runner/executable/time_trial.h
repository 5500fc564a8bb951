// The end of the trial run of an executable: what its servers do when one of them is gone.
#pragma once

#include "sim/hosting/trial.h"
#include "sim/run/simulation.h"

namespace wavetank {

// Pauses each server in turn, so also the leader, and asks the others until they answer a write.
// Returns the longest such time; nothing if there is a server without which they never answer.
// `slowest` is the longest time that an operation has taken so far.
std::optional<Duration> try_failovers(const Setup& setup, Simulation& simulation, Duration slowest);

// Kills the process of server 1 and starts it again. Returns false if it then shows an empty log.
bool shows_log_again(Simulation& simulation, const ExecutableFacts& facts);

// Rounded up in a few steps, so that a small change of the server leaves the swarm's seeds as they
// are. `first_answer` is the time from the start of the run.
ServerTimes times_of(Duration first_answer, std::optional<Duration> failover,
                     bool takes_election_timeout);

}  // namespace wavetank
