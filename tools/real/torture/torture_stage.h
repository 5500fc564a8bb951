// The processes of `torture`: a cluster that it starts or takes over, and stops at the end.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "core/process/descriptor.h"
#include "tools/real/torture/torture_run.h"

namespace wavetank {

struct TortureCall {
    std::string directory;
    TorturePlan plan;
    LocalCluster::Size size{.servers = 5};
    bool namespaces = false;
    bool skew_clocks = false;
};

// A cluster, and something that cuts its links.
struct Stage {
    LocalCluster cluster;
    std::unique_ptr<ServerNetworks> networks;  // null: the relay, one of the cluster's processes
    OwnedDescriptor lock;
    // Processes that were running before.
    std::set<pid_t> others;
};

// Opens or creates the cluster, and starts what cuts its links.
Result<Stage> set_stage(const TortureCall& call);
// Starts the servers, and runs the test.
Result<TortureResult> run_on_stage(const TortureCall& call, Stage& stage,
                                   const TortureProgram& program);
// Stops all processes.
void take_down(const Stage& stage);
// After Ctrl-C: stops only the processes that we have started.
void take_down_ours(const Stage& stage);

}  // namespace wavetank
