// Conditions of the build and of the machine.
#include "bench/conditions.h"

#include "tools/throughput/machine.h"
#include "tools/wavetank/base/build_info.h"

namespace wavetank::bench {

std::vector<std::pair<std::string, std::string>> conditions() {
    const BuildInfo build = build_info();
    std::vector<std::pair<std::string, std::string>> all = {
        {"commit", build.commit}, {"compiler", build.compiler}, {"build", build.build_type}};
    for (auto& condition : machine_conditions()) all.push_back(std::move(condition));
    return all;
}

}  // namespace wavetank::bench
