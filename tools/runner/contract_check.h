// The contract test (core/application/contract.h) with the commands that an application's examples
// give. It takes milliseconds, so commands make it before the first simulation.
#pragma once

#include <functional>
#include <optional>

#include "core/application/machine.h"
#include "sim/record/run_record.h"
#include "tools/runner/workers/worker_pool.h"

namespace wavetank {

// What is wrong with the application; nothing if nothing is. The verdict is Unknown if the check
// could not finish. The application runs in `one_worker`, so a crash is reported as well.
std::optional<Finding> check_contract(
    MakeMachine make, const std::function<TaskResult(const PoolHooks&)>& one_worker);

}  // namespace wavetank
