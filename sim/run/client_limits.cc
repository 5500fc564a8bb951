// Adds up how long a client may wait, and looks for reasons why it may wait for ever.
#include "sim/run/client_limits.h"

#include <algorithm>

#include "sim/run/recovery_time.h"
#include "sim/setup/start.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

// In the worst case a client asks every server in turn, gets no answer from any, and pauses before
// each new request. If messages are lost, this can happen several times; the limit allows for eight
// rounds.
Duration time_to_find_leader(const Setup& setup) {
    const WorkloadSetup& clients = setup.workload;
    const Duration pause = largest_latency(clients.backoff);
    const Duration round = (clients.request_timeout + pause) * int64_t{setup.servers};
    // A message that comes after its sender has repeated it is as good as lost.
    const auto loses = [&](const LinkQuality& link) {
        return !link.loss.never() || !link.corrupt.never() || link.bytes_per_second > 0 ||
               (!link.reorder.never() &&
                largest_latency(link.reorder_delay) > clients.request_timeout);
    };
    const bool lossy =
        loses(setup.network) || loses(setup.client_network) || !setup.message_faults.empty();
    return round * (lossy ? 8 : 2) + slowest_exchange(setup) * 3;
}

bool all_may_lead(const Setup& setup) {
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        if (priority_of(setup, ServerId(i)) == 0) return false;
    }
    return !has_witnesses(setup);
}

uint32_t streams(const WorkloadSetup& workload) {
    return workload.clients * workload.lanes + workload.readers;
}

bool room_for_all(const Setup& setup) {
    const uint32_t clients = streams(setup.workload) + 2;
    const auto has_room = [clients](const SessionLimits& limits) {
        return limits.sessions_max > clients && limits.replies_max > clients &&
               limits.expire_after > seconds(60) && limits.reply_bytes_max >= 1 << 20;
    };
    const auto has_places = [clients](const Options& options) {
        return options.open_proposals_max > clients && options.pending_reads_max > clients &&
               options.uncommitted_bytes_max >= 1 << 20;
    };
    return has_room(setup.sessions) && has_places(setup.options) &&
           std::all_of(setup.server_sessions.begin(), setup.server_sessions.end(),
                       [&](const SessionsSetup& own) { return has_room(own.sessions); }) &&
           std::all_of(setup.server_options.begin(), setup.server_options.end(),
                       [&](const OptionsSetup& own) { return has_places(own.options); });
}

// Entries from before the run must be replicated first, one by one if the options say so.
bool has_past(const Setup& setup) {
    return std::any_of(setup.initial.begin(), setup.initial.end(),
                       [](const InitialState& server) { return !server.log.empty(); });
}

bool swaps_disks(const Setup& setup) {
    return (setup.nemesis && setup.nemesis->swap_disk > 0) ||
           std::any_of(setup.timeline.begin(), setup.timeline.end(), [](const Step& step) {
               return step.action && std::holds_alternative<SwapDisk>(*step.action);
           });
}

// Servers that time out before the first RequestVote reaches them become candidates, too. If the
// timeouts differ by little more than that time, votes can split any number of times in a row.
bool timeouts_differ_enough(const Setup& setup) {
    const Duration request = largest_latency(setup.network.latency) + setup.regions.farthest() +
                             largest_latency(setup.disk.write);
    return setup.options.election_timeout_max - setup.options.election_timeout_min >= request * 2;
}

}  // namespace

bool leaders_can_win(const Setup& setup) {
    const Duration answer =
        (largest_latency(setup.network.latency) + setup.regions.farthest()) * 2 +
        largest_latency(setup.disk.write) * 2 + turns_of_exchange(setup);
    if (answer >= setup.options.election_timeout_min) return false;
    std::vector<bool> may_lead;
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        may_lead.push_back(priority_of(setup, ServerId(i)) > 0);
    }
    return majority_among(initial_members(setup), may_lead);
}

bool every_server_can_win(const Setup& setup) {
    Duration link = largest_latency(setup.network.latency);
    Duration disk = largest_latency(setup.disk.write);
    const Duration usual = link + disk;
    for (const LinkSetup& own : setup.links) {
        link = std::max(link, largest_latency(own.quality.latency));
    }
    for (const DiskSetup& own : setup.disks) {
        disk = std::max(disk, largest_latency(own.quality.write));
    }
    link = link + setup.regions.farthest();
    return link + disk == usual ||
           (link + disk) * 2 + turns_of_exchange(setup) < setup.options.election_timeout_min;
}

ServiceJudge::Setup service_of(const Setup& setup) {
    const bool limited = leaders_can_win(setup) && !has_past(setup) && all_may_lead(setup) &&
                         !setup.beyond_limit && !swaps_disks(setup);
    const char* why = limited ? "" : "this scenario allows long waits";
    if (limited && !timeouts_differ_enough(setup)) why = "the election timeouts differ too little";
    return {.limit = recovery_time(setup) + time_to_find_leader(setup),
            .clients = streams(setup.workload),
            .each = room_for_all(setup),
            .unlimited_because =
                setup.system.empty() ? why : "the timeouts of the library are not known"};
}

// Real clients are never exactly in time, and stopped ones keep no session.
ClientDuties::Setup client_duties_of(const Setup& setup) {
    const WorkloadSetup& workload = setup.workload;
    const bool stops = std::ranges::any_of(setup.timeline, [](const Step& step) {
        return step.action && (std::holds_alternative<RunClients>(*step.action) ||
                               std::holds_alternative<Recover>(*step.action) ||
                               std::holds_alternative<RestoreBackup>(*step.action));
    });
    return {.clients = setup.system.can().simulated ? workload.clients : 0,
            .lanes = workload.lanes,
            .request_timeout = workload.request_timeout,
            .operation_timeout = workload.operation_timeout,
            .keep_alive = stops ? Duration() : workload.keep_alive};
}

ClientRules::Setup client_rules_of(const Setup& setup) {
    return {.servers = setup.servers,
            .clients = streams(setup.workload),
            .request_timeout = setup.workload.request_timeout,
            .operation_timeout = setup.workload.operation_timeout,
            .pause_max = std::max(largest_latency(setup.workload.backoff), kBackoffMin)};
}

Duration slowest_command(const Setup& setup) {
    const Duration there = largest_latency(setup.client_network.latency) +
                           largest_latency(setup.network.latency) + setup.regions.farthest() * 2;
    return there * 2 + largest_latency(setup.disk.write) + turns_of_exchange(setup);
}

// A store gets each write only once. If it drops one, only the next operation can be answered.
Duration probe_timeout(const Setup& setup) {
    const Duration usual = WorkloadSetup().operation_timeout;
    if (!setup.system.can().uses_our_machine) return std::min(slowest_command(setup) * 4, usual);
    return std::max(slowest_command(setup) * 4, usual);
}

// A command has up to two values, and a link may have to carry it twice.
uint32_t carried_value_bytes(const Setup& setup) {
    uint64_t bytes = UINT32_MAX;
    const auto millis = static_cast<uint64_t>(
        std::min(setup.options.election_timeout_min, seconds(1)).nanos / milliseconds(1).nanos);
    const auto limit = [&](uint64_t per_second, uint64_t queue = UINT64_MAX) {
        if (per_second > 0) bytes = std::min({bytes, per_second / 1000 * millis, queue});
    };
    for (const LinkQuality* link : {&setup.network, &setup.client_network})
        limit(link->bytes_per_second, link->queue_bytes_max);
    for (const LinkSetup& own : setup.links)
        limit(own.quality.bytes_per_second, own.quality.queue_bytes_max);
    limit(setup.disk.bytes_per_second);
    for (const DiskSetup& own : setup.disks) limit(own.quality.bytes_per_second);
    if (setup.processor) limit(setup.processor->bytes_per_second);
    return static_cast<uint32_t>(bytes / 4);
}

}  // namespace wavetank
