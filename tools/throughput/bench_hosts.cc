// Measures one host after the other, because they may share a disk.
#include "tools/throughput/bench_hosts.h"

#include <fmt/format.h>

#include "core/base/letters.h"
#include "core/base/text.h"

namespace wavetank::bench {

Result<Conditions> hardware_of(const HostGroup& hosts) {
    Conditions conditions;
    for (const auto& [host, address] : hosts.members) {
        const HostPaths there = host->paths();
        const std::string file = there.folder + "/hardware";
        const KeptProcess probe{file + ".pid", file + ".log", file, host};
        auto error = probe.start(
            {there.program, "bench", kHardwareVerb, "--dir", there.folder, "--results", file},
            true);
        if (error) return *error;
        probe.await_end(seconds(120));
        const Result<std::string> text = host->read(file, 0);
        if (!text.ok() || text.value().empty()) {
            const std::string log = probe.end_of_log();
            return Error{fmt::format("host {}: its disk cannot be measured: {}", host->name(),
                                     log.empty() ? "is it full?" : trimmed(log))};
        }
        conditions.emplace_back("host " + host->name(), address + "; " + printable(text.value()));
    }
    return conditions;
}

}  // namespace wavetank::bench
