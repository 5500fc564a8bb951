// Members, options, priorities and sessions of a random setup.
#include <algorithm>
#include <optional>

#include "scenarios/generate/swarm_parts.h"
#include "sim/check/liveness/recovery_time.h"

namespace wavetank {
namespace {

// Dense seeds have small clusters, so the others have mostly large ones.
constexpr uint32_t kSizes[] = {1, 2, 3, 4, 5, 5, 5, 6, 7, 7};
constexpr uint32_t kDenseSizes[] = {2, 3, 3, 3, 3, 3, 3, 4};

std::vector<ServerId> numbered(uint32_t first, uint32_t last) {
    std::vector<ServerId> servers;
    for (uint32_t i = first; i <= last; ++i) servers.push_back(ServerId(i));
    return servers;
}

void draw_timing(Draws& draws, Setup* setup) {
    Options& options = setup->options;
    const Duration round = slowest_round_trip(*setup).total();
    const auto whole_milliseconds = [](Duration span) {
        return milliseconds(span.nanos / 1'000'000 + 1);
    };
    // Followers must receive heartbeats, and an election must finish, well before an election
    // timeout.
    options.election_timeout_min =
        std::max(draws.scaled_time("election_timeout_min", {milliseconds(10), {5, 50}}),
                 whole_milliseconds(round * 3));
    const auto more = static_cast<int64_t>(draws.between("election_timeout_max", {30, 200}));
    options.election_timeout_max =
        options.election_timeout_min +
        std::max(whole_milliseconds(options.election_timeout_min * more / 100),
                 whole_milliseconds(round));
    options.heartbeat_interval = options.election_timeout_min /
                                 static_cast<int64_t>(draws.between("heartbeats_per_timeout",
                                                                    {3, draws.dense() ? 4U : 10U}));
}

void draw_flow(Draws& draws, Setup* setup) {
    Options& options = setup->options;
    const auto sometimes = [&](const char* decision, uint64_t percent, auto* value,
                               Draws::Range range) {
        const std::string name = decision;
        if (!draws.happens(name + ".any", percent)) return;
        *value = static_cast<std::remove_reference_t<decltype(*value)>>(draws.scaled(name, range));
    };
    sometimes("entries_per_message_max", 60, &options.entries_per_message_max, {1, 256});
    sometimes("bytes_per_message_max", 30, &options.bytes_per_message_max, {1, 8192});
    sometimes("window.messages_max", 60, &options.window_messages_max, {1, 64});
    sometimes("window.bytes_max", 30, &options.window_bytes_max, {1, 16'384});
    options.writes_in_flight_max =
        static_cast<uint32_t>(draws.between("writes_in_flight_max", {1, 4}));
    sometimes("uncommitted_bytes_max", 25, &options.uncommitted_bytes_max, {64, 8192});
    sometimes("pending_reads_max", 25, &options.pending_reads_max, {1, 4});
    sometimes("open_proposals_max", 25, &options.open_proposals_max, {1, 4});
    options.forward_proposals = draws.happens("forward_proposals", 50);
    options.follower_reads = draws.happens("follower_reads", 65);
    sometimes("apply_entries_max", 40, &options.apply_entries_max, {1, 64});
    sometimes("log_memory_entries", 40, &options.log_memory_entries, {1, 100});
    sometimes("log_memory_bytes", 15, &options.log_memory_bytes, {64, 8192});
    sometimes("snapshot_trailing_bytes", 15, &options.snapshot_trailing_bytes, {64, 8192});
    sometimes("catch_up_rounds_max", 75, &options.catch_up_rounds_max, {1, 10});
    if (setup->network.bytes_per_second == 0) return;
    // Data in flight must fit into the queue of a slow link, or the link loses the same data again
    // and again.
    options.bytes_per_message_max = std::min<uint64_t>(options.bytes_per_message_max, 8192);
    options.window_bytes_max = std::min<uint64_t>(options.window_bytes_max, 16'384);
}

void draw_snapshots(Draws& draws, Options* options) {
    if (draws.happens("snapshot_entries.any", 65)) {
        options->snapshot_entries = draws.scaled("snapshot_entries", {1, 300});
    }
    if (draws.happens("snapshot_bytes.any", 20)) {
        options->snapshot_bytes = draws.scaled("snapshot_bytes", {50, 20'000});
        // The size of the state decides, if the other limits leave room for that.
        if (draws.happens("snapshot_bytes_min.any", 50)) {
            options->snapshot_bytes_min = options->snapshot_bytes;
            options->snapshot_bytes *= draws.scaled("snapshot_bytes.factor", {2, 100});
            options->snapshot_entries = 0;
        }
    }
    options->snapshot_trailing_entries = draws.happens("snapshot_trailing_entries.any", 70)
                                             ? draws.scaled("snapshot_trailing_entries", {1, 200})
                                             : 0;
    // A server that compacts its log at once may have less of it than its leader expects.
    if (draws.happens("snapshot_at_once", 18)) {
        options->snapshot_entries = draws.between("snapshot_at_once.entries", {1, 3});
        options->snapshot_trailing_entries = 0;
    }
    options->snapshot_piece_bytes =
        static_cast<uint32_t>(draws.scaled("snapshot_piece_bytes", {16, 8192}));
    options->snapshot_transfers_max =
        static_cast<uint32_t>(draws.between("snapshot_transfers_max", {1, 3}));
}

void draw_sessions(Draws& draws, SessionLimits* limits) {
    if (draws.happens("sessions.few", 25)) {
        limits->sessions_max =
            static_cast<uint32_t>(draws.between("sessions.sessions_max", {2, 12}));
    }
    if (draws.happens("sessions.few_replies", 25)) {
        limits->replies_max = static_cast<uint32_t>(draws.between("sessions.replies_max", {1, 8}));
    }
    if (draws.happens("sessions.expire", 25)) {
        limits->expire_after =
            draws.scaled_time("sessions.expire_after", {milliseconds(10), {20, 200}});
    }
    // Most replies have one byte.
    if (draws.happens("sessions.few_reply_bytes", 20)) {
        limits->reply_bytes_max = draws.scaled("sessions.reply_bytes_max", {1, 30});
    }
}

// Sets limits to their minimum, so that code which ignores a limit exceeds it at once.
void draw_tight_bounds(Draws& draws, Setup* setup) {
    if (!draws.happens("tight", 15)) return;
    const auto tight = [&](const char* bound, auto* value, uint32_t least) {
        if (draws.happens(std::string("tight.") + bound, 40)) *value = least;
    };
    Options& options = setup->options;
    tight("entries_per_message_max", &options.entries_per_message_max, 1);
    tight("bytes_per_message_max", &options.bytes_per_message_max, 1);
    tight("window.messages_max", &options.window_messages_max, 1);
    tight("writes_in_flight_max", &options.writes_in_flight_max, 1);
    tight("uncommitted_bytes_max", &options.uncommitted_bytes_max, 1);
    tight("pending_reads_max", &options.pending_reads_max, 1);
    tight("open_proposals_max", &options.open_proposals_max, 1);
    tight("snapshot_transfers_max", &options.snapshot_transfers_max, 1);
    tight("apply_entries_max", &options.apply_entries_max, 1);
    tight("log_memory_entries", &options.log_memory_entries, 1);
    tight("catch_up_rounds_max", &options.catch_up_rounds_max, 1);
    tight("sessions_max", &setup->sessions.sessions_max, 2);
    tight("replies_max", &setup->sessions.replies_max, 1);
    tight("reply_bytes_max", &setup->sessions.reply_bytes_max, 1);
}

// Draws the options that may differ between servers. The timeouts differ only a little.
Options draw_own_options(Draws& draws, const Setup& setup) {
    Setup own = setup;
    draw_flow(draws, &own);
    draw_snapshots(draws, &own.options);
    Options& options = own.options;
    options.snapshot_piece_bytes =
        std::max(options.snapshot_piece_bytes, setup.workload.value_bytes / 2);
    const auto more = static_cast<int64_t>(draws.between("patience", {0, 50}));
    options.election_timeout_min = options.election_timeout_min * (100 + more) / 100;
    options.election_timeout_max = options.election_timeout_max * (100 + more) / 100;
    return options;
}

}  // namespace

void draw_server_options(Draws& draws, Setup* setup) {
    if (!draws.happens("server_options", 25)) return;
    for (uint32_t server = 1; server <= setup->servers; ++server) {
        if (!draws.happens("server_options.own", 50, server)) continue;
        Draws own(draws.bits("server_options.seed", server));
        const Options options = draw_own_options(own, *setup);
        if (options != setup->options) setup->server_options.push_back({ServerId(server), options});
    }
}

void draw_server_sessions(Draws& draws, Setup* setup) {
    if (!draws.happens("server_sessions", 20)) return;
    for (uint32_t server = 1; server <= setup->servers; ++server) {
        Draws own(draws.bits("server_sessions.seed", server));
        SessionLimits limits = setup->sessions;
        draw_sessions(own, &limits);
        if (setup->workload.repeats > 0) limits.reply_bytes_max = setup->sessions.reply_bytes_max;
        if (limits != setup->sessions) {
            setup->server_sessions.push_back({ServerId(server), limits});
        }
    }
}

// The first servers are voters, then come learners, and then servers that wait to be added.
void draw_members(Draws& draws, std::span<const uint32_t> sizes, Setup* setup) {
    if (sizes.empty() && draws.dense()) sizes = kDenseSizes;
    if (sizes.empty()) sizes = kSizes;
    const uint32_t begin = sizes[draws.between("cluster.size", {0, sizes.size() - 1})];
    const auto up_to = [&](const char* decision, uint64_t percent, uint32_t most) {
        const std::string name = decision;
        if (most == 0 || !draws.happens(name + ".any", percent)) return 0U;
        return static_cast<uint32_t>(draws.between(name, {1, most}));
    };
    const uint32_t spare = up_to("cluster.spare", begin < 5 ? 45 : 20, draws.dense() ? 1 : 3);
    const uint32_t learners = up_to("cluster.learners", 20, begin - 1);
    const uint32_t voters = begin - learners;
    setup->servers = begin + spare;
    if (spare + learners == 0) return;
    setup->members = Configuration::Members{
        .voters = numbered(1, voters), .outgoing = {}, .learners = numbered(voters + 1, begin)};
}

// Servers with priority 0 are always a minority. Otherwise a majority could have no server that
// serves clients. If the members change, there are none.
void draw_priorities(Draws& draws, SwarmTarget target, Setup* setup) {
    if (!draws.happens("priorities", 30)) return;
    const bool members_change = setup->nemesis && setup->nemesis->change_members > 0;
    const std::size_t voters = setup->members ? setup->members->voters.size() : setup->servers;
    std::size_t may_not_lead = 0;
    for (uint32_t server = 1; server <= setup->servers; ++server) {
        auto priority =
            static_cast<uint32_t>(draws.between("priority", {1, Options::kPriorityMax}, server));
        const bool spares = !members_change && may_not_lead < (voters - 1) / 2;
        if (spares &&
            draws.happens("priority.none", target > SwarmTarget::Library ? 35 : 15, server)) {
            priority = 0;
            ++may_not_lead;
        }
        setup->priorities.push_back({ServerId(server), priority});
    }
}

void draw_options(Draws& draws, Setup* setup) {
    draw_timing(draws, setup);
    draw_flow(draws, setup);
    draw_snapshots(draws, &setup->options);
    draw_sessions(draws, &setup->sessions);
    draw_tight_bounds(draws, setup);
}

}  // namespace wavetank
