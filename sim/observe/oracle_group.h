// A group of oracles that watch the servers. The groups of a run are chosen once
// (sim/run/judge.cc). Each reports violations to the findings when they happen, and says at the end
// what it has checked.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "sim/observe/checks.h"
#include "sim/observe/machine_use.h"
#include "sim/observe/observation.h"
#include "sim/record/history.h"

namespace wavetank {

// The cluster when a run has come to its end without a finding.
struct FinalState {
    // The faults are over, and no operation or change is in progress.
    bool rests = false;
    struct Server {
        ServerId id;
        const Log* log = nullptr;  // null if it does not show its core
        LogIndex applied;
        uint64_t machine_digest = 0;
        MachineUse machine_use = MachineUse::Used;
        bool caught_up = false;  // it is a member, and all members have applied the same entries
    };
    std::vector<Server> servers;  // those that run
};

class OracleGroup : public Observer {
 public:
    // A client has heard `ok`.
    virtual void on_acknowledged(const Operation& /*operation*/) {}
    // The checks that are made once. Not called if the run has failed or was cut off.
    virtual void finish(const FinalState& /*state*/) {}
    virtual void list_checks(Checks& checks) const = 0;
    // What the scenario did that no server can handle, as an addition to a sentence; or nothing.
    virtual std::string broken_contract() const { return ""; }
    // Adds the figures that it has measured.
    virtual void add_figures(RunRecord& /*record*/) const {}
};

}  // namespace wavetank
