// Plays the scenario of `torture` on a running cluster, tells its progress, and puts its result
// into words.
#pragma once

#include <functional>
#include <string>

#include "sim/record/run_record.h"
#include "tools/cluster/local_cluster.h"
#include "tools/real/torture/server_networks.h"
#include "tools/real/torture/torture.h"

namespace wavetank {

// What the program that runs the test provides.
struct TortureProgram {
    MakeMachine machine = nullptr;
    std::function<bool()> interrupted;
    std::function<void(const std::string&)> tell;  // gets the lines of progress
};

struct TortureRun {
    const TorturePlan& plan;
    LocalCluster& cluster;
    const ServerStatus& leader;
    ServerNetworks* networks = nullptr;  // null: the relay cuts the links
    const TortureProgram& program;
};

struct TortureResult {
    Verdict history = Verdict::Unknown;  // of all that is checked from outside the servers
    bool has_crash = false;              // a server has ended or fallen silent
    std::string counts;                  // of operations and faults
    std::string words;
};

// Also writes the scenario to the cluster's folder. An error if it cannot begin, or was
// interrupted.
Result<TortureResult> play_torture(const TortureRun& run);

}  // namespace wavetank
