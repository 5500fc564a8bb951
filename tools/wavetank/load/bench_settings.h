// --set and --vary of `bench`. They have the paths of a scenario, and the code of `measure` applies
// them. A path of the load stands for an option of `bench`. Those of the servers give one system
// for each combination, so that the combinations are measured in turns.
#pragma once

#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/config/deployment.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct BenchServers {
    std::string name = "wavetank";  // the values of --vary, if there are any
    Options options = Deployment().options;
    SessionLimits sessions = Deployment().sessions;
};
struct BenchSettings {
    Arguments arguments;  // with options in place of the settings of the load
    std::vector<BenchServers> servers = std::vector<BenchServers>(1);
    std::string text;  // the settings that all servers have
};
Result<BenchSettings> read_bench_settings(const Program& program, const Arguments& given);

}  // namespace wavetank
