// Adds up how long a client may wait, and looks for reasons why it may wait for ever.
#include "sim/check/liveness/client_limits.h"

#include <algorithm>

#include "sim/check/liveness/recovery_time.h"
#include "sim/record/check_reasons.h"
#include "sim/setup/start.h"
#include "sim/world/members.h"

namespace wavetank {
namespace {

// Chances are counted in parts of this, so that no verdict depends on floating point.
constexpr uint64_t kCertain = uint64_t{1} << 30;

// The chance that this number of messages arrive intact and in time.
uint64_t chance_to_arrive(const LinkQuality& link, uint32_t messages, const Setup& setup) {
    const Duration patience =
        std::min(setup.workload.request_timeout, setup.options.election_timeout_min);
    const Ratio late = largest_latency(link.reorder_delay) * 2 > patience ? link.reorder : Ratio();
    uint64_t chance = kCertain;
    for (const Ratio fault : {link.loss, link.hold, link.cut_connections, link.corrupt, late}) {
        const uint64_t spared = (Ratio::always().parts() - fault.parts()) / 4;
        for (uint32_t i = 0; i < messages; ++i) chance = chance * spared / kCertain;
    }
    return chance;
}

// The chance that an election and one operation lose no message that they need. Each other server
// of a bare majority must answer four times: for the pre-vote, the vote, the first entry and the
// command. A client may have to ask twice.
uint64_t chance_of_attempt(const Setup& setup) {
    const uint32_t messages = setup.servers / 2 * 8;
    uint64_t servers = chance_to_arrive(setup.network, messages, setup);
    for (const LinkSetup& own : setup.links)
        servers = std::min(servers, chance_to_arrive(own.quality, messages, setup));
    return servers * chance_to_arrive(setup.client_network, 4, setup) / kCertain;
}

// In the worst case a client asks every server in turn, gets no answer from any, and pauses before
// each new request.
Duration round_of_client(const Setup& setup) {
    const WorkloadSetup& clients = setup.workload;
    return (clients.request_timeout + largest_latency(clients.backoff)) * int64_t{setup.servers};
}

// A patient client does not repeat a request that is only late.
Duration time_with_leader(const Setup& setup) {
    return setup.workload.patient ? setup.workload.operation_timeout : Duration();
}

// If messages can be lost, a client usually needs some more rounds.
Duration time_to_find_leader(const Setup& setup) {
    const bool lossy = chance_of_attempt(setup) < kCertain || !setup.message_faults.empty() ||
                       setup.network.bytes_per_second > 0 ||
                       setup.client_network.bytes_per_second > 0;
    return time_with_leader(setup) + round_of_client(setup) * (lossy ? 8 : 2) +
           slowest_round_trip(setup).total() * 3;
}

// The time for so many attempts that all fail less than once in a billion waits; at least `usual`.
// Nothing if the scenario gives no reason to expect that an attempt ever succeeds.
std::optional<Duration> unlucky_wait(const Setup& setup, Duration usual) {
    constexpr int64_t kAttemptsMax = 10'000;
    const WorkloadSetup& clients = setup.workload;
    const Duration patience = std::min(clients.request_timeout, clients.operation_timeout);
    if (!every_server_can_win(setup) || usual_round_trip(setup).command() > patience)
        return std::nullopt;
    const uint64_t fails = kCertain - chance_of_attempt(setup);
    auto attempts = static_cast<int64_t>(setup.message_faults.size());
    for (uint64_t all_fail = 8 * fails; all_fail > 0; all_fail = all_fail * fails / kCertain) {
        if (++attempts > kAttemptsMax) return std::nullopt;
    }
    const Duration attempt = longest_election_timeout(setup) +
                             slowest_round_trip(setup).total() * 4 + round_of_client(setup) +
                             time_with_leader(setup);
    if (attempts > INT64_MAX / 4 / attempt.nanos) return std::nullopt;
    return std::max(usual, recovery_time(setup) + attempt * attempts);
}

template <class Action>
bool has_step(const Setup& setup) {
    return std::ranges::any_of(setup.timeline, [](const Step& step) {
        return step.action && std::holds_alternative<Action>(*step.action);
    });
}

// An interim leader needs a successor in each majority. The first members have one if
// leaders_can_win, but later members may not. Another Raft may have no interim leaders.
bool all_may_lead(const Setup& setup) {
    const bool members_change =
        (setup.nemesis && setup.nemesis->change_members > 0) || has_step<ChangeMembership>(setup);
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        const ServerId id(i);
        if (priority_of(setup, id) == 0 && (members_change || !setup.system.empty())) return false;
    }
    return !members_change || !has_witnesses(setup);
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
    // A command has up to two values.
    const uint64_t burst = clients * (2 * uint64_t{setup.workload.value_bytes} + kMessageHeadBytes);
    // The window of a patient client is a quarter of that, and replies may have many appends.
    const uint64_t needed =
        setup.workload.patient ? burst * 4 * (setup.workload.appends_in_a_row_max + 1) : burst;
    const bool fits =
        !setup.system.empty() || needed <= Sizes().divided_by(setup.sizes_divided_by).burst_bytes;
    return fits && has_room(setup.sessions) && has_places(setup.options) &&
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
    return (setup.nemesis && setup.nemesis->swap_disk > 0) || has_step<SwapDisk>(setup);
}

// Servers that time out before the first RequestVote reaches them become candidates, too. If the
// timeouts differ by little more than that time, votes can split any number of times in a row.
bool timeouts_differ_enough(const Setup& setup) {
    const RoundTrip trip = usual_round_trip(setup);
    return setup.options.election_timeout_max - setup.options.election_timeout_min >=
           (trip.link + trip.disk) * 2;
}

// Empty if a correct cluster serves its clients in a limited time.
std::string why_waits_are_unlimited(const Setup& setup) {
    if (const Capabilities can = setup.system.can(); !can.replaces_leaders) {
        if (setup.system.is_executable()) return "an executable promises no time for a failover";
        const std::string reason = "the timeouts of the library are not known";
        if (missing_promise_of_service(can) == CheckReason::Other) return reason;
        return reason + "; if it takes them from the host and has check-quorum, " +
               (can.own_clocks ? "declare WT_REPLACES_USELESS_LEADERS in wavetank_traits"
                               : "set wavetank.ReplacesUselessLeaders");
    }
    if (!leaders_can_win(setup) || has_past(setup) || !all_may_lead(setup) || setup.beyond_limit ||
        swaps_disks(setup)) {
        return "this scenario allows long waits";
    }
    if (!timeouts_differ_enough(setup)) return "the election timeouts differ too little";
    return has_time_to_spare(setup) ? "" : kLittleTimeToSpare;
}

}  // namespace

// The kits for the MIT course and for Maelstrom have no adapter that a user could change.
CheckReason missing_promise_of_service(const Capabilities& can) {
    if (can.replaces_leaders || can.shows_only_applied || !can.uses_our_machine)
        return CheckReason::Other;
    return can.own_clocks ? CheckReason::ServiceNotPromised : CheckReason::ServiceNotPromisedInGo;
}

bool leaders_can_win(const Setup& setup) {
    if (usual_round_trip(setup).unloaded() >= setup.options.election_timeout_min) return false;
    std::vector<bool> may_lead;
    for (uint32_t i = 1; i <= setup.servers; ++i) {
        may_lead.push_back(priority_of(setup, ServerId(i)) > 0);
    }
    return majority_among(initial_members(setup), may_lead);
}

bool every_server_can_win(const Setup& setup) {
    const Duration slowest = slowest_round_trip(setup).unloaded();
    return slowest == usual_round_trip(setup).unloaded() ||
           slowest < setup.options.election_timeout_min;
}

bool has_time_to_spare(const Setup& setup) {
    return setup.system.empty() ||
           slowest_round_trip(setup).total() * 8 < setup.options.election_timeout_min;
}

const char* why_majority_owes_no_service(const Setup& setup) {
    if (!setup.liveness.owed || setup.beyond_limit) return "the scenario does not ask for it";
    if (!setup.timeline.empty()) return "steps may add other faults";
    if (setup.members || has_witnesses(setup)) return "not all servers are ordinary voters";
    // Small buffers carry only that much in each round trip, and repeated entries may clog them.
    const bool is_narrow = carried_value_bytes(setup) < UINT32_MAX / 4 ||
                           setup.socket_buffer_bytes < kSocketBufferBytes;
    if (chance_of_attempt(setup) < kCertain || !setup.message_faults.empty() || is_narrow)
        return "messages may be lost, or wait in queues";
    if (!every_server_can_win(setup) || !has_time_to_spare(setup) || !setup.clocks.empty() ||
        setup.hold_ups)
        return "links, disks, clocks or hold-ups may keep servers from winning an election";
    if (setup.workload.operation_timeout < failover_time(setup) * 4)
        return "operation_timeout is shorter than four elections";
    return nullptr;
}

ServiceJudge::Setup service_of(const Setup& setup) {
    ServiceJudge::Setup service{.limit = recovery_time(setup) + time_to_find_leader(setup),
                                .clients = streams(setup.workload),
                                .each = room_for_all(setup),
                                .unlimited_because = why_waits_are_unlimited(setup)};
    if (setup.system.empty()) {
        service.unlucky_limit = unlucky_wait(setup, service.limit);
        return service;
    }
    // A library may round its timeouts up, and a store may drop a write that it gets only once.
    service.limit = service.limit + recovery_time(setup);
    if (!setup.system.can().uses_our_machine)
        service.limit = service.limit + setup.workload.operation_timeout * int64_t{setup.servers};
    // It is not known how soon it repeats a lost message, or which commands are too large for it.
    const bool is_certain = chance_of_attempt(setup) == kCertain && setup.message_faults.empty() &&
                            !setup.workload.size_may_be_refused;
    if (is_certain) service.unlucky_limit = unlucky_wait(setup, service.limit);
    return service;
}

// Real clients are never exactly in time, and stopped ones keep no session.
ClientDuties::Setup client_duties_of(const Setup& setup) {
    const WorkloadSetup& workload = setup.workload;
    const bool stops = has_step<RunClients>(setup) || has_step<Recover>(setup) ||
                       has_step<RestoreBackup>(setup) || !setup.system.upgrade.empty();
    return {.clients = setup.system.can().simulated ? workload.clients : 0,
            .lanes = workload.lanes,
            .request_timeout = workload.request_timeout,
            .operation_timeout = workload.operation_timeout,
            .keep_alive = stops ? Duration() : workload.keep_alive};
}

// When a patient client must repeat a request is a matter of PatienceRules. The client of a store
// may give up a write at any time.
ClientRules::Setup client_rules_of(const Setup& setup) {
    const bool must_persist = setup.system.can().uses_our_machine;
    return {.servers = setup.servers,
            .clients = streams(setup.workload),
            .request_timeout = std::max(setup.workload.request_timeout, time_with_leader(setup)),
            .operation_timeout = must_persist ? setup.workload.operation_timeout : Duration(),
            .pause_max = std::max(largest_latency(setup.workload.backoff), kBackoffMin)};
}

// A store gets each write only once. If it drops one, only the next operation can be answered.
Duration probe_timeout(const Setup& setup) {
    const Duration usual = WorkloadSetup().operation_timeout;
    return setup.system.can().uses_our_machine
               ? std::max(usual_round_trip(setup).command() * 4, usual)
               : std::min(slowest_round_trip(setup).command() * 4, usual);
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
    const ProcessorQuality processor = setup.processor.value_or(ProcessorQuality());
    limit(processor.bytes_per_second);
    limit(processor.reply_bytes_per_second);
    return static_cast<uint32_t>(bytes / 4);
}

}  // namespace wavetank
