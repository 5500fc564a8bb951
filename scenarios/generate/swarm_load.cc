// What happens during the run of a random setup: clients and random faults.
#include <algorithm>
#include <map>
#include <optional>

#include "scenarios/generate/swarm_parts.h"
#include "sim/check/liveness/recovery_time.h"

namespace wavetank {
namespace {

// A run must take only milliseconds, so this limits the total number of operations, if none waits.
constexpr Draws::Range kOperations = {50, 500};
constexpr int64_t kSlowOperations = 100;

// True if an operation takes several times the usual CPU time, because the servers write files, or
// take a snapshot after almost every entry.
bool operations_are_slow(const Setup& setup) {
    const Options& options = setup.options;
    return setup.disk.storage != StorageKind::Memory ||
           (options.snapshot_entries > 0 && options.snapshot_entries <= 3) ||
           (options.snapshot_bytes > 0 && options.snapshot_bytes < 300);
}

void draw_mix(Draws& draws, OperationMix* mix) {
    struct Function {
        const char* name;
        uint32_t OperationMix::*weight;
        uint64_t percent;  // how often it is used at all
    };
    constexpr Function kFunctions[] = {
        {"mix.get", &OperationMix::get, 85},       {"mix.put", &OperationMix::put, 90},
        {"mix.append", &OperationMix::append, 50}, {"mix.cas", &OperationMix::cas, 60},
        {"mix.erase", &OperationMix::erase, 40},
    };
    uint64_t sum = 0;
    for (const Function& function : kFunctions) {
        const std::string name = function.name;
        const bool used = draws.happens(name + ".any", function.percent);
        mix->*function.weight = used ? static_cast<uint32_t>(draws.between(name, {1, 6})) : 0;
        sum += mix->*function.weight;
    }
    if (sum == 0) mix->put = 1;
}

void draw_values(Draws& draws, WorkloadSetup* workload) {
    workload->keys = static_cast<uint32_t>(draws.between("keys", {1, 8}));
    workload->values = draws.happens("values.small", 35) ? ValueDomain::Small : ValueDomain::Unique;
    workload->small_values = static_cast<uint32_t>(draws.between("small_values", {2, 6}));
    if (draws.happens("value_bytes.any", 35)) {
        workload->value_bytes = static_cast<uint32_t>(draws.scaled("value_bytes", {1, 1000}));
    }
    // Large enough that a snapshot is not written in a single step.
    if (draws.happens("value_bytes.large", 5)) {
        workload->value_bytes =
            static_cast<uint32_t>(draws.scaled("value_bytes.size", {4096, 8192}));
    }
    workload->appends_in_a_row_max =
        static_cast<uint32_t>(draws.between("appends_in_a_row_max", {2, 8}));
}

// If each kind of fault had the same probability, all seeds would be similar. So first draw how
// many kinds there are, and then each kind separately.
void draw_weights(Draws& draws, bool sqlite, NemesisSetup* nemesis) {
    constexpr uint64_t kPercents[] = {8, 15, 30, 50};
    const uint64_t damage = draws.dense() ? 60 : 40;
    const std::map<NemesisClass, uint64_t> percents = {
        {NemesisClass::Fault, draws.one_of("nemesis.kinds", kPercents)},
        {NemesisClass::RestoredDisk, 12},
        {NemesisClass::Addition, 0},
        {NemesisClass::DiskDamage, sqlite ? damage : 0},
        {NemesisClass::Request, draws.one_of("nemesis.kinds_asked_for", kPercents) * 5 / 4},
    };
    for (const NemesisFault& fault : kNemesisFaults) {
        const std::string name = std::string("nemesis.") + fault.name;
        if (!draws.happens(name + ".any", percents.at(fault.of))) continue;
        nemesis->*fault.weight = static_cast<uint32_t>(draws.scaled(name, {1, 8}));
    }
}

// In some seeds, messages are seconds late, long after the servers have moved on.
void draw_late_messages(Draws& draws, NemesisSetup* nemesis) {
    if (draws.happens("nemesis.slow.late", 25)) {
        nemesis->slow.latency = uniform(milliseconds(500), seconds(4));
    }
    if (draws.happens("nemesis.lossy.late", 40)) {
        nemesis->lossy.reorder_delay = uniform({}, seconds(4));
    }
}

Latency exponential(Duration mean) {
    return {.kind = LatencyKind::Exponential, .base = {}, .spread = mean};
}

// If a server has forgotten a command with a request id, a repetition takes effect again. That does
// no harm if all commands erase what was never there.
void draw_forgetful_servers(Draws& draws, Setup* setup) {
    SessionLimits& limits = setup->sessions;
    if (draws.happens("sessions.few_request_ids", 25)) {
        limits.request_ids_max =
            static_cast<uint32_t>(draws.between("sessions.request_ids_max", {1, 8}));
    }
    const SessionLimits usual;
    if (limits.request_ids_max < usual.request_ids_max ||
        limits.reply_bytes_max < usual.reply_bytes_max) {
        setup->workload.mix = {.get = 1, .put = 0, .append = 0, .cas = 0, .erase = 3};
    }
}

}  // namespace

void draw_clients(Draws& draws, Setup* setup) {
    WorkloadSetup& workload = setup->workload;
    workload.clients =
        static_cast<uint32_t>(draws.between("clients", {1, draws.dense() ? 2U : 5U}));
    if (draws.happens("lanes.any", 40)) {
        workload.lanes = static_cast<uint32_t>(draws.between("lanes", {2, 4}));
    }
    if (draws.happens("readers.any", 40)) {
        workload.readers = static_cast<uint32_t>(draws.between("readers", {1, 3}));
    }
    const auto streams = static_cast<int64_t>(workload.clients * workload.lanes + workload.readers);
    auto operations = static_cast<int64_t>(
        draws.scaled("operations", {kOperations.min, draws.dense() ? 200 : kOperations.max}));
    if (operations_are_slow(*setup)) operations = std::min(operations, kSlowOperations);
    workload.think = exponential(setup->duration * streams / operations);
    draw_mix(draws, &workload.mix);
    draw_values(draws, &workload);
    // With SQLite, repeated snapshots of large values would take seconds.
    if (setup->disk.storage != StorageKind::Memory) {
        workload.value_bytes = std::min(workload.value_bytes, 1000U);
    }
    // With many open operations on one key, the checker may be unable to decide linearizability.
    constexpr int64_t kStreamsPerKey = 10;
    const auto keys_min = static_cast<uint32_t>((streams + kStreamsPerKey - 1) / kStreamsPerKey);
    workload.keys = std::max(workload.keys, keys_min);
    // Only one piece of a snapshot is in flight at a time, so a state with large values needs
    // larger pieces.
    setup->options.snapshot_piece_bytes =
        std::max(setup->options.snapshot_piece_bytes, workload.value_bytes / 2);
    // Long enough that a reply can arrive before the client sends the request again.
    const Duration round = slowest_round_trip(*setup).with_client();
    workload.request_timeout =
        std::max(draws.scaled_time("request_timeout", {milliseconds(10), {5, 60}}), round * 2);
    workload.operation_timeout =
        std::max(draws.scaled_time("operation_timeout", {milliseconds(100), {5, 50}}),
                 workload.request_timeout * 2);
    workload.backoff = {.kind = LatencyKind::Uniform,
                        .base = {},
                        .spread = draws.scaled_time("backoff", {milliseconds(1), {5, 100}})};
    if (draws.dense()) {
        workload.backoff.spread =
            std::max(workload.backoff.spread, setup->options.election_timeout_min / 2);
    }
    if (draws.happens("keep_alive.any", 40)) {
        workload.keep_alive = setup->sessions.expire_after / 3;
    }
    if (draws.happens("watches.any", 10)) workload.watches = draws.ratio("watches", {20, 300});
    if (draws.happens("repeats.any", 15)) {
        workload.repeats = static_cast<uint32_t>(draws.between("repeats", {1, 3}));
        draw_forgetful_servers(draws, setup);
    }
}

void draw_nemesis(Draws& draws, Setup* setup) {
    if (draws.happens("nemesis.none", draws.dense() ? 0 : 20)) return;
    NemesisSetup nemesis;
    const bool sqlite = setup->disk.storage != StorageKind::Memory;
    draw_weights(draws, sqlite, &nemesis);
    if (setup->disk.storage != StorageKind::LogFiles) nemesis.lose_log = 0;
    if (!has_faults(nemesis)) return;
    nemesis.interval =
        exponential(draws.scaled_time("nemesis.interval", {milliseconds(10), {3, 75}}));
    nemesis.duration =
        exponential(draws.scaled_time("nemesis.duration", {milliseconds(10), {2, 150}}));
    if (draws.dense()) {
        const Duration timeout = setup->options.election_timeout_max;
        nemesis.interval.spread = std::min(nemesis.interval.spread, timeout / 3);
        nemesis.duration.spread = std::min(nemesis.duration.spread, timeout * 2);
    }
    // Longer than any timeout: the server does not notice that it was paused.
    if (draws.happens("nemesis.long", 12)) {
        nemesis.duration = uniform(milliseconds(1500), seconds(4));
    }
    nemesis.active_max = static_cast<uint32_t>(draws.between("nemesis.active_max", {1, 4}));
    nemesis.keep_majority_running = draws.happens("nemesis.keep_majority_running", 35);
    nemesis.slow.latency = draw_latency(
        draws, "nemesis.slow", draws.scaled_time("nemesis.slow", {milliseconds(5), {1, 60}}));
    nemesis.lossy.loss = draws.ratio("nemesis.lossy.loss", {20, 500});
    nemesis.lossy.duplicate = draws.ratio("nemesis.lossy.duplicate", {0, 300});
    nemesis.lossy.reorder = draws.ratio("nemesis.lossy.reorder", {0, 500});
    draw_late_messages(draws, &nemesis);
    nemesis.corrupt = draws.ratio("nemesis.corrupt", {5, 300});
    // Up to more than the time of an election.
    nemesis.slow_write =
        draw_latency(draws, "nemesis.slow_write",
                     draws.scaled_time("nemesis.slow_write", {milliseconds(1), {1, 1000}}));
    if (draws.happens("nemesis.crash_at_writes.any", 24)) {
        nemesis.crash_at_writes =
            static_cast<uint32_t>(draws.between("nemesis.crash_at_writes", {4, 12}));
    }
    if (draws.happens("nemesis.follow_up.any", 50)) {
        nemesis.follow_up = draws.ratio("nemesis.follow_up", {200, 900});
    }
    nemesis.voters_min = static_cast<uint32_t>(
        draws.between("nemesis.voters_min", {1, std::min(3U, setup->servers)}));
    setup->nemesis = nemesis;
}

// Snapshots are taken and sent all the time and in many pieces, and one server after the other is
// interrupted for longer than a leader waits for a transfer. Separate draws hardly ever result in
// all of this.
void draw_interrupted_snapshots(Draws& draws, Setup* setup) {
    setup->network.latency = setup->client_network.latency = LinkQuality().latency;
    setup->network.bytes_per_second = 0;
    setup->links.clear();
    setup->disk.write = uniform(milliseconds(2), milliseconds(6));
    setup->disks.clear();
    // Entries that arrive late, at a slow disk, may be replaced by the snapshot before their write
    // begins.
    const bool late_entries = draws.happens("snapshots.interrupted.late_entries", 30);
    if (late_entries) {
        setup->network.reorder = Ratio::of(15, 100);
        DiskQuality slow = setup->disk;
        slow.write = uniform(milliseconds(10), milliseconds(20));
        setup->disks.push_back({ServerId(setup->servers), slow});
    }
    Options& options = setup->options;
    options.election_timeout_min =
        draws.scaled_time("snapshots.interrupted.timeout", {milliseconds(1), {32, 42}});
    options.election_timeout_max = options.election_timeout_min + milliseconds(14);
    options.heartbeat_interval = milliseconds(10);
    options.follower_reads = true;
    options.snapshot_entries = draws.scaled("snapshots.interrupted.entries", {1, 8});
    options.snapshot_trailing_entries = 0;
    options.snapshot_piece_bytes = 16;
    if (late_entries && draws.happens("snapshots.interrupted.one_piece", 50)) {
        options.snapshot_piece_bytes = 8192;
        options.writes_in_flight_max = 1;
    }
    setup->workload.value_bytes = 200;
    setup->workload.keys = std::max(setup->workload.keys, 6U);
    setup->workload.readers = 3;
    NemesisSetup nemesis;
    nemesis.interval = exponential(milliseconds(draws.dense() ? 180 : 700));
    nemesis.duration = uniform(milliseconds(570), milliseconds(draws.dense() ? 680 : 1500));
    setup->duration = std::max(setup->duration, seconds(3));
    nemesis.pause = 7;
    nemesis.one_way = 4;
    // After short faults, whole snapshots arrive often, so that an error of reading meets one.
    if (draws.happens("snapshots.interrupted.short", 12)) {
        options.snapshot_piece_bytes = 8192;
        nemesis.fail_disk = 8;
        nemesis.interval = uniform({}, milliseconds(100));
        nemesis.duration = uniform(milliseconds(50), milliseconds(200));
    }
    nemesis.isolate_leader = 2;
    nemesis.crash_at_writes = 2;
    nemesis.keep_majority_running = true;
    setup->nemesis = nemesis;
}

// Leaders fail while several disks are slower than an election timeout, so a candidate may begin
// its next campaign before its last vote for itself is durable.
void draw_slow_elections(Draws&, Setup* setup) {
    NemesisSetup nemesis;
    const Duration timeout = setup->options.election_timeout_max;
    nemesis.interval = exponential(timeout / 2);
    nemesis.duration = uniform(timeout * 2, timeout * 6);
    nemesis.slow_write = uniform(timeout, timeout * 4);
    nemesis.active_max = 6;
    nemesis.slow_disk = 8;
    nemesis.crash_leader = nemesis.isolate_leader = 2;
    setup->nemesis = nemesis;
}

}  // namespace wavetank
