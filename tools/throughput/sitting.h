// A complete benchmark run, for all commands that measure clusters. It records the conditions
// (machine, disk and build), runs the plan, writes each sample to the result file, and prints its
// progress.
#pragma once

#include <functional>
#include <ostream>
#include <string>
#include <utility>
#include <vector>

#include "core/base/result.h"
#include "reports/session.h"
#include "reports/throughput/throughput.h"
#include "tools/throughput/plan.h"
#include "tools/throughput/system.h"

namespace wavetank::bench {

using Conditions = decltype(ThroughputSession::conditions);

struct SittingSetup {
    Plan plan;
    std::vector<SystemUnderLoad*> systems;  // at least one
    BuildInfo build;
    std::string directory;    // for the data of local servers; must exist
    bool local = true;        // the servers run on this machine
    std::string result_file;  // must not exist
    std::ostream& progress;
    bool progress_is_terminal = false;
    // If set, each cell also gets this sample, after all measurements. `predictor` says how.
    std::function<ThroughputSample(const ThroughputCell&)> predict = {};
    std::string predictor = {};
    // The hardware of the hosts on which the servers are started, in their order. Not with `local`.
    Conditions hosts = {};
    Conditions further = {};  // what only the caller knows, such as the build of a baseline
};

// Returns all results. Returns an error if the run could not begin or continue. The result file
// then has the samples that were measured before.
Result<ThroughputSession> hold_sitting(const SittingSetup& setup);

}  // namespace wavetank::bench
