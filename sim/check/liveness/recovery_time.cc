// Adds up the longest duration of each part.
#include "sim/check/liveness/recovery_time.h"

#include <algorithm>

#include "sim/kernel/bandwidth.h"
#include "sim/network/network.h"

namespace wavetank {
namespace {

constexpr int64_t kElectionsInVain = 5;

Duration queue_of(const LinkQuality& link) {
    if (link.bytes_per_second == 0) return {};
    return transfer_time(link.queue_bytes_max, link.bytes_per_second);
}

// Each side has a message and the end of a write as inputs, and each waits for two turns at most.
Duration turns_of_exchange(const Setup& setup) {
    if (!setup.processor) return {};
    const WorkloadSetup& clients = setup.workload;
    const uint64_t inputs = setup.servers + clients.clients * clients.lanes + clients.readers;
    const ProcessorQuality& processor = *setup.processor;
    Duration turn = largest_latency(processor.turn) + processor.sync +
                    processor.input * static_cast<int64_t>(inputs);
    for (const uint64_t rate : {processor.bytes_per_second, processor.reply_bytes_per_second}) {
        const uint64_t bytes = inputs * (clients.value_bytes + kMessageHeadBytes);
        if (rate > 0) turn = turn + transfer_time(bytes, rate);
    }
    // It may wait for a turn of each server that shares its core.
    if (processor.shared_cores > 0)
        turn = turn * int64_t{(setup.servers - 1) / processor.shared_cores + 1};
    return turn * 8;
}

}  // namespace

RoundTrip usual_round_trip(const Setup& setup) {
    return {.link = largest_latency(setup.network.latency) + setup.regions.farthest(),
            .queue = queue_of(setup.network),
            .disk = largest_latency(setup.disk.write),
            .turns = turns_of_exchange(setup),
            .client = largest_latency(setup.client_network.latency) + setup.regions.farthest()};
}

RoundTrip slowest_round_trip(const Setup& setup) {
    RoundTrip trip = usual_round_trip(setup);
    for (const LinkSetup& own : setup.links) {
        trip.link =
            std::max(trip.link, largest_latency(own.quality.latency) + setup.regions.farthest());
        trip.queue = std::max(trip.queue, queue_of(own.quality));
    }
    for (const DiskSetup& own : setup.disks)
        trip.disk = std::max(trip.disk, largest_latency(own.quality.write));
    return trip;
}

Duration recovery_time(const Setup& setup) {
    const Duration patience = longest_election_timeout(setup);
    const Duration handicap = patience * int64_t{Options::kPriorityMax};
    const Duration election = patience + slowest_round_trip(setup).total() * 3;
    return handicap + election * kElectionsInVain + setup.options.lease_duration * 2;
}

}  // namespace wavetank
