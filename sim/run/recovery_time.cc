// Adds up the longest duration of each part.
#include "sim/run/recovery_time.h"

#include <algorithm>

#include "sim/kernel/bandwidth.h"

namespace wavetank {
namespace {

constexpr int64_t kElectionsInVain = 5;

Duration slowest(const LinkQuality& link) {
    const Duration latency = largest_latency(link.latency);
    if (link.bytes_per_second == 0) return latency;
    return latency + transfer_time(link.queue_bytes_max, link.bytes_per_second);
}

}  // namespace

// Each side has a message and the end of a write as inputs, and each waits for two turns at most.
Duration turns_of_exchange(const Setup& setup) {
    if (!setup.processor) return {};
    const WorkloadSetup& clients = setup.workload;
    const uint64_t inputs = setup.servers + clients.clients * clients.lanes + clients.readers;
    Duration turn = largest_latency(setup.processor->turn) +
                    setup.processor->input * static_cast<int64_t>(inputs);
    if (const uint64_t rate = setup.processor->bytes_per_second; rate > 0) {
        turn = turn + transfer_time(inputs * std::max(clients.value_bytes, 64U), rate);
    }
    return turn * 8;
}

Duration slowest_exchange(const Setup& setup) {
    Duration link = slowest(setup.network);
    for (const LinkSetup& own : setup.links) link = std::max(link, slowest(own.quality));
    Duration disk = largest_latency(setup.disk.write);
    for (const DiskSetup& own : setup.disks)
        disk = std::max(disk, largest_latency(own.quality.write));
    return (link + setup.regions.farthest()) * 2 + disk * 2 + turns_of_exchange(setup);
}

Duration recovery_time(const Setup& setup) {
    const Duration patience = longest_election_timeout(setup);
    const Duration handicap = patience * int64_t{Options::kPriorityMax};
    const Duration election = patience + slowest_exchange(setup) * 3;
    return handicap + election * kElectionsInVain + setup.options.lease_duration * 2;
}

}  // namespace wavetank
