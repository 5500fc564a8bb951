#include "sim/setup/setup.h"

#include <algorithm>

namespace wavetank {

Setup::Setup() = default;
Setup::Setup(const Setup& other) = default;
Setup::Setup(Setup&& other) noexcept = default;
Setup& Setup::operator=(const Setup& other) = default;
Setup& Setup::operator=(Setup&& other) noexcept = default;
Setup::~Setup() = default;

std::string place_of(const Setup& setup, const std::string& block, std::size_t which) {
    const auto found = setup.lines.find(block);
    if (found == setup.lines.end() || which >= found->second.size()) return block;
    return "line " + std::to_string(found->second[which]) + ": " + block;
}

Duration longest_election_timeout(const Setup& setup) {
    Duration longest = setup.options.election_timeout_max;
    for (const OptionsSetup& own : setup.server_options)
        longest = std::max(longest, own.options.election_timeout_max);
    return longest;
}

Duration failover_time(const Setup& setup) {
    return std::max(longest_election_timeout(setup), setup.system.times.failover);
}

RecoveryLimits default_limits(const Setup& setup) {
    const Duration timeout = std::clamp(failover_time(setup), milliseconds(500), seconds(86'400));
    const Duration start = setup.system.times.start;
    return {start + timeout * 10, start + timeout * 20, start + timeout * 40};
}

RecoveryLimits recovery_limits(const Setup& setup) {
    const std::optional<Duration>& any = setup.liveness.stuck_after;
    const RecoveryLimits usual = any ? RecoveryLimits{*any, *any, *any} : default_limits(setup);
    return {setup.liveness.leader_within.value_or(usual.leader_within),
            setup.liveness.commit_within.value_or(usual.commit_within),
            setup.liveness.caught_up_within.value_or(usual.caught_up_within)};
}

Duration stuck_time(const Setup& setup) {
    return setup.liveness.stuck_after.value_or(
        std::max(kStuckAfter, default_limits(setup).caught_up_within * 3));
}

Setup in_recovery(Setup setup) {
    setup.message_faults.clear();
    setup.network = without_random_faults(setup.network);
    setup.client_network = without_random_faults(setup.client_network);
    for (LinkSetup& link : setup.links) link.quality = without_random_faults(link.quality);
    if (!setup.liveness.fast_links_and_disks) return setup;
    const Latency fast{
        .kind = LatencyKind::Uniform, .base = microseconds(50), .spread = microseconds(100)};
    setup.network = setup.client_network = LinkQuality{.latency = fast};
    setup.links.clear();
    setup.regions = Regions();
    setup.disk.write = fast;
    setup.disk.bytes_per_second = 0;
    setup.disks.clear();
    return setup;
}

}  // namespace wavetank
