// Links, disks and clocks of a random setup.
#include <algorithm>
#include <iterator>

#include "scenarios/generate/clock_error.h"
#include "scenarios/generate/swarm_parts.h"
#include "sim/check/liveness/recovery_time.h"

namespace wavetank {
namespace {

constexpr LatencyKind kLatencyKinds[] = {
    LatencyKind::Constant,  LatencyKind::Uniform, LatencyKind::Exponential, LatencyKind::Normal,
    LatencyKind::LogNormal, LatencyKind::Bimodal, LatencyKind::Table,
};
constexpr uint64_t kPercentWithSqlite = 5;
// Files cost time for each server, so small clusters get them more often.
constexpr uint32_t kSmallCluster = 4;
constexpr uint64_t kPercentOfSmallWithLogFiles = 12;
constexpr uint64_t kPercentWithTurns = 60;
constexpr CrashRule kCrashRules[] = {CrashRule::LoseAll, CrashRule::InOrder, CrashRule::Torn};

// The same data centre, a city, different continents.
constexpr Draws::Range kMicrosecondsOfLinks[] = {
    {20, 500}, {20, 500}, {200, 3'000}, {3'000, 30'000}};

// Faults of a link. Each kind is used only in a part of the seeds.
void draw_link_faults(Draws& draws, const std::string& name, LinkQuality* quality) {
    const auto share = [&](const char* what, Ratio* ratio, uint64_t per_mille_max) {
        const std::string decision = name + "." + what;
        if (draws.happens(decision + ".any", 35)) {
            *ratio = draws.ratio(decision, {1, per_mille_max});
        }
    };
    share("loss", &quality->loss, 80);
    share("duplicate", &quality->duplicate, 100);
    share("reorder", &quality->reorder, 200);
    quality->reorder_delay =
        draw_latency(draws, name + ".reorder_delay",
                     draws.scaled_time(name + ".reorder_delay", {microseconds(100), {1, 200}}));
    // Seconds late, long after the others have moved on.
    if (draws.happens(name + ".late", 20)) quality->reorder_delay = uniform({}, seconds(4));
}

// A low bandwidth, but enough for the load, and with a short queue, because data in the queue
// delays heartbeats.
void draw_bandwidth(Draws& draws, LinkQuality* quality) {
    if (!draws.happens("network.narrow", 17)) return;
    quality->bytes_per_second = draws.scaled("network.bytes_per_second", {400'000, 10'000'000});
    quality->queue_bytes_max = 64 << 10;
}

// One server has a high latency to all others.
void draw_far_server(Draws& draws, Setup* setup) {
    if (setup->servers < 3 || !draws.happens("network.far", 12)) return;
    const ServerId far(
        static_cast<uint32_t>(draws.between("network.far.server", {1, setup->servers})));
    LinkQuality quality = setup->network;
    quality.latency = draw_latency(
        draws, "network.far", draws.scaled_time("network.far.time", {milliseconds(1), {2, 40}}));
    setup->links.push_back({far, ServerId(), quality});
    setup->links.push_back({ServerId(), far, quality});
}

void draw_links(Draws& draws, Setup* setup) {
    LinkQuality& network = setup->network;
    const Draws::Range usual = draws.one_of("network.distance", kMicrosecondsOfLinks);
    network.latency = draw_latency(draws, "network.latency",
                                   draws.scaled_time("network.latency", {microseconds(1), usual}));
    draw_link_faults(draws, "network", &network);
    if (draws.happens("network.corrupt.any", 25)) {
        network.corrupt = draws.ratio("network.corrupt", {1, 30});
    }
    draw_bandwidth(draws, &network);
    draw_far_server(draws, setup);
    setup->client_network.latency =
        draw_latency(draws, "client_network.latency",
                     draws.scaled_time("client_network.latency", {microseconds(20), {1, 250}}));
    draw_link_faults(draws, "client_network", &setup->client_network);
    setup->encoded_links = draws.happens("encoded_links", 8);
}

void draw_disks(Draws& draws, std::optional<StorageKind> storage, Setup* setup) {
    setup->disk.write = draw_latency(draws, "disk.write",
                                     draws.scaled_time("disk.write", {microseconds(10), {1, 500}}));
    setup->disk.on_crash = draws.one_of("disk.on_crash", kCrashRules);
    // SQLite is what real servers use, but it is slower.
    if (storage) {
        setup->disk.storage = *storage;
    } else if (draws.happens("disk.sqlite", kPercentWithSqlite)) {
        setup->disk.storage = StorageKind::Sqlite;
    } else if (setup->servers <= kSmallCluster &&
               draws.happens("disk.log_files.small", kPercentOfSmallWithLogFiles)) {
        setup->disk.storage = StorageKind::LogFiles;
    }
    if (!draws.happens("server_disk", 20)) return;
    const auto server =
        static_cast<uint32_t>(draws.between("server_disk.server", {1, setup->servers}));
    DiskQuality slow = setup->disk;
    slow.write = draw_latency(draws, "server_disk.write",
                              draws.scaled_time("server_disk.write", {milliseconds(1), {1, 30}}));
    setup->disks.push_back({ServerId(server), slow});
}

// The kinds of clocks in a setup.
enum class Clocks : uint8_t {
    Exact,    // without error, and this is known
    Bounded,  // with offset and drift, within a known error bound
    Wild,     // with jumps and freezes; the error is unknown
};
constexpr Clocks kClocks[] = {Clocks::Exact, Clocks::Bounded, Clocks::Bounded, Clocks::Wild};

// Times that need one more bit in some unit, or another sign.
constexpr Duration kTimeBorders[] = {
    {}, microseconds(1LL << 31), microseconds(1LL << 32), milliseconds(1LL << 31)};

Duration either_way(Draws& draws, const std::string& name, Duration size, uint64_t ordinal) {
    return draws.happens(name + ".back", 50, ordinal) ? size * -1 : size;
}

void draw_bounded_clock(Draws& draws, Setup* setup, uint32_t server) {
    ClockQuality clock;
    const Duration offset =
        draws.scaled_time("clock.offset", {microseconds(100), {1, 200}}, server);
    clock.offset = either_way(draws, "clock.offset", offset, server);
    clock.drift_ppm =
        static_cast<int64_t>(draws.between("clock.drift_ppm", {0, 600}, server)) - 300;
    setup->clocks.push_back({ServerId(server), clock});
}

void draw_wild_clock(Draws& draws, Setup* setup, uint32_t server) {
    if (draws.happens("clock.right", 30, server)) return;
    ClockQuality clock;
    const Duration offset =
        draws.scaled_time("clock.offset", {milliseconds(1), {1, 4'000'000}}, server);
    clock.offset = either_way(draws, "clock.offset", offset, server);
    if (draws.happens("clock.near_border", 40, server)) {
        const auto before = static_cast<int64_t>(draws.between("clock.before", {0, 2000}, server));
        clock.offset = draws.one_of("clock.border", kTimeBorders, server) - milliseconds(before);
    }
    clock.drift_ppm =
        static_cast<int64_t>(draws.between("clock.drift_ppm", {0, 200'000}, server)) - 100'000;
    setup->clocks.push_back({ServerId(server), clock});
}

// Clock faults that fit the known error bounds: without a bound all faults are allowed, with a
// bound only small steps and a small drift.
void draw_clock_faults(Draws& draws, Clocks clocks, NemesisSetup* nemesis) {
    nemesis->clock_step_max = draws.scaled_time(
        "nemesis.clock_step_max", {milliseconds(1), {5, clocks == Clocks::Wild ? 60'000U : 40U}});
    nemesis->drift_ppm_max = static_cast<int64_t>(
        draws.scaled("nemesis.drift_ppm_max", {10, clocks == Clocks::Wild ? 200'000U : 500U}));
    if (clocks == Clocks::Wild && draws.happens("nemesis.clock_leaps", 20)) {
        nemesis->clock_step_max =
            draws.scaled_time("nemesis.clock_leap", {seconds(3600), {1, 1000}});
    }
    if (clocks == Clocks::Wild) return;
    nemesis->clock_freeze = nemesis->clock_strobe = 0;
    if (clocks == Clocks::Exact) nemesis->clock_step = nemesis->clock_drift = 0;
}

}  // namespace

Latency uniform(Duration least, Duration most) {
    return {.kind = LatencyKind::Uniform, .base = least, .spread = most - least};
}

Latency draw_latency(Draws& draws, const std::string& name, Duration usual) {
    Latency latency{.kind = draws.one_of(name + ".kind", kLatencyKinds), .base = usual};
    const auto times = static_cast<int64_t>(draws.between(name + ".spread", {1, 4}));
    switch (latency.kind) {
        case LatencyKind::Constant:
            break;
        case LatencyKind::Uniform:
            latency.spread = usual * times;
            break;
        case LatencyKind::Exponential:
            latency.base = usual / 2;
            latency.spread = usual * times / 4;
            break;
        case LatencyKind::Normal:
            latency.spread = usual * times / 8;
            break;
        case LatencyKind::LogNormal:
            latency.spread = usual + usual * times / 8;
            break;
        case LatencyKind::Bimodal:
            latency.spread = usual * (times * 5);
            latency.slow = draws.ratio(name + ".slow", {1, 100});
            break;
        case LatencyKind::Table:
            latency.base = Duration{};
            latency.quantiles = {usual / 2, usual, usual * 2, usual * (2 * times)};
            break;
    }
    return latency;
}

void draw_conditions(Draws& draws, std::optional<StorageKind> storage, Setup* setup) {
    draw_links(draws, setup);
    draw_disks(draws, storage, setup);
}

void draw_processor(Draws& draws, Setup* setup) {
    if (!draws.happens("processor", kPercentWithTurns)) return;
    const auto shorter = static_cast<int64_t>(draws.scaled("processor.turn", {1, 16}));
    // An exchange takes up to eight turns. The long ones have the most inputs.
    const Duration longest =
        std::min(setup->options.election_timeout_min, setup->workload.request_timeout) / 14;
    const Duration turn = microseconds(longest.nanos / shorter / 1000);
    setup->processor = {.turn = uniform({}, turn), .input = microseconds(turn.nanos / 500'000)};
    if (draws.happens("processor.bytes", 20)) setup->processor->bytes_per_second = 1'000'000'000;
}

void draw_clocks(Draws& draws, Setup* setup) {
    const Clocks clocks = draws.one_of("clocks", kClocks);
    if (setup->nemesis) draw_clock_faults(draws, clocks, &*setup->nemesis);
    if (setup->nemesis && !has_faults(*setup->nemesis)) setup->nemesis.reset();
    // Only now is it known whether there are faults. Without any, the run lasts until clients can
    // be answered. If that may take too long, they are answered in the recovery.
    if (!setup->nemesis) {
        if (recovery_time(*setup) > seconds(10)) setup->workload.may_be_unanswered = true;
        setup->duration = std::max(setup->duration, std::min(recovery_time(*setup), seconds(10)));
    }
    for (uint32_t server = 1; server <= setup->servers; ++server) {
        if (clocks == Clocks::Exact) setup->clocks.push_back({ServerId(server), {}});
        if (clocks == Clocks::Bounded) draw_bounded_clock(draws, setup, server);
        if (clocks == Clocks::Wild) draw_wild_clock(draws, setup, server);
    }
    if (draws.happens("lease", 55)) {
        setup->options.lease_duration =
            draws.scaled_time("lease.duration", {milliseconds(10), {1, 60}});
        // Longer than the election of a new leader, so that it matters who waits for the lease to
        // end.
        if (draws.happens("lease.long", 40)) {
            const auto times = static_cast<int64_t>(draws.between("lease.timeouts", {1, 2}));
            setup->options.lease_duration = std::max(setup->options.lease_duration,
                                                     setup->options.election_timeout_max * times);
        }
    }
    if (clocks == Clocks::Wild) return;
    // In some seeds, some servers do not know their clock's error, and ask a majority for each
    // read. Then no clock may jump, because as new leaders they wait for a lease by their own
    // clock.
    const bool steps = setup->nemesis && setup->nemesis->clock_step > 0;
    const bool some_unknown = !steps && draws.happens("clock.some_unknown", 25);
    for (ClockSetup& clock : setup->clocks) {
        const uint64_t server = clock.server.value();
        const std::optional<Duration> error = clock_error_max(*setup, clock.server);
        if (!error || (some_unknown && draws.happens("clock.unknown", 40, server))) continue;
        const Duration reserve =
            draws.scaled_time("clock.reserve", {microseconds(10), {1, 500}}, server);
        clock.quality.error_bound = *error + reserve;
    }
}

// Random reordering makes many messages late or none, and rarely one of the first election.
void draw_late_single_messages(Draws& draws, Setup* setup) {
    const bool fits = setup->nemesis && setup->servers >= 2 && setup->network.reorder.never();
    if (!fits || !draws.happens("late_single", 12)) return;
    setup->network.reorder_delay = uniform(milliseconds(500), seconds(3));
    for (uint32_t from = 1; from <= setup->servers; ++from) {
        const auto step = draws.between("late_single.to", {0, setup->servers - 2}, from);
        setup->message_faults.push_back(
            {.from = ServerId(from),
             .to = ServerId(static_cast<uint32_t>((from + step) % setup->servers + 1)),
             .number = draws.scaled("late_single.number", {1, 30}, from),
             .fate = MessageFate::Reordered,
             .may_be_nobody = true});
    }
}

}  // namespace wavetank
