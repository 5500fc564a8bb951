// Shows whether the user's description of the clients fits the servers. One client writes, reads
// back and swaps, in several rounds with new keys. Without faults, each operation has only one
// right result.
//
// A result that is only sometimes wrong comes from a bug, which the runs will show. One that is
// never right may come from the description, and must not become the server's FAIL.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "sim/hosting/trial.h"
#include "sim/run/simulation.h"

namespace wavetank {

// So long may the servers need to start and to elect a leader.
inline constexpr Duration kTimeForFirstAnswer = seconds(40);

struct TriedClients {
    std::string mistake = {};  // it begins with the option that is wrong; empty: there is none
    std::vector<std::string> warnings = {};
    bool is_served = false;      // a write was answered
    bool cas = false;            // the servers have it
    Duration first_answer = {};  // since the beginning of the run
    Duration slowest = {};       // of the writes that were answered after it
};

// `facts` are those that `simulation` fills, which has no clients of its own. `on_served` is called
// once, when a write was answered. Without `has_rounds`, that write is all.
TriedClients try_clients(const Setup& setup, Simulation& simulation, const ExecutableFacts& facts,
                         bool has_rounds, const std::function<void()>& on_served);
// For --client none. The servers count as started when all have sent something to another one, and
// one leads, if a pattern shows that.
TriedClients try_without_clients(const Setup& setup, Simulation& simulation,
                                 const ExecutableFacts& facts);

}  // namespace wavetank
