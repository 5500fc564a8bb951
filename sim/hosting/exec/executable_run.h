// What all servers and commands of one run of an executable share.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "sim/hosting/exec/executable_plan.h"
#include "sim/hosting/exec/maelstrom/maelstrom_node.h"
#include "sim/hosting/exec/printed_status.h"
#include "sim/hosting/exec/written_values.h"
#include "sim/hosting/sealed/real_files.h"
#include "sim/hosting/trial.h"

namespace wavetank {

class CommandMachines;

struct ExecutableRun {
    ExecutablePlan plan;
    ExecutableTraits traits;
    ExecutableFacts* wanted_facts;  // may be null
    bool compares_data;             // of entries; two versions may print it differently
    ExecutableFacts own_facts = {};
    ExecutableFacts& facts = wanted_facts != nullptr ? *wanted_facts : own_facts;
    RealFiles files{plan.readable, facts.on_opened};
    uint32_t last_to_answer = 0;  // a server
    PrintedKinds printed = {};
    MaelstromCluster maelstrom = {};
    WrittenValues written = {};
    // The kinds of operations that have lately got an answer that is not understood, each with the
    // number of operations that were done since.
    std::map<std::size_t, int> kinds_not_understood = {};
    // By command: the features that its processes have asked for in vain, and have done without.
    std::map<std::string, std::set<std::string>> needless_features = {};
    // By server: the command that a step has given it.
    std::map<uint32_t, std::string> other_commands = {};
    bool asserts = false;                 // a server has written an assertion
    CommandMachines* machines = nullptr;  // from before the first event until after the last one
};

}  // namespace wavetank
