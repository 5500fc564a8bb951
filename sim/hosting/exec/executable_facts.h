// What the servers of an executable have done in one run, beyond what the simulator sees of them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "core/system/wavetank_system.h"
#include "sim/hosting/exec/executable.h"

namespace wavetank {

struct ExecutableFacts {
    struct Answers {
        uint64_t done = 0;
        uint64_t absent = 0;
        uint64_t not_understood = 0;
        std::string example = {};  // the last one that was not understood, shortened
    };
    std::array<Answers, WT_CAS + 1> answers = {};  // by the kind of the operation
    uint64_t requests = 0;                         // that a server has accepted
    uint64_t refusals = 0;
    uint64_t unwritten_reads = 0;  // those that are done, with a value that no client has sent
    std::string unwritten_example = {};  // the last of these values, shortened

    uint16_t client_port = 0;            // of server 1
    std::set<uint16_t> open_ports = {};  // on which it has listened

    std::map<uint32_t, wt_state> states = {};  // the last of each server
    std::string last_lines = {};               // of server 1, when the run ended
    RealInputs inputs = {};
};

}  // namespace wavetank
