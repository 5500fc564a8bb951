// The swarm draws its times for election timeouts that it chooses itself. For a server that needs
// seconds, all faults would be over before its first election.
#include <algorithm>

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

void stretch(int64_t factor, Duration* time) {
    *time = *time * factor;
}

void stretch(int64_t factor, std::optional<Duration>* time) {
    if (*time) stretch(factor, &**time);
}

void stretch(int64_t factor, Latency* latency) {
    stretch(factor, &latency->base);
    stretch(factor, &latency->spread);
    for (Duration& quantile : latency->quantiles) stretch(factor, &quantile);
}

// They also set the timers of TCP, and how often the recovery looks. A server may refuse heartbeats
// that are rare beside its own election timeout, which is only roughly known.
void stretch(int64_t factor, Duration failover, Options* options) {
    stretch(factor, &options->election_timeout_min);
    stretch(factor, &options->election_timeout_max);
    const Duration heartbeat = options->heartbeat_interval;
    options->heartbeat_interval = std::max(heartbeat, std::min(heartbeat * factor, failover / 64));
}

}  // namespace

void follow_server_times(const SystemSetup& system, Setup* setup) {
    const auto [start, failover] = system.times;
    // A failover takes one election timeout, and was rounded up.
    const int64_t factor =
        std::max<int64_t>(failover.nanos / 2 / setup->options.election_timeout_max.nanos, 1);
    if (!system.can().takes_election_timeout) {
        stretch(factor, failover, &setup->options);
        for (OptionsSetup& own : setup->server_options) stretch(factor, failover, &own.options);
    }
    stretch(factor, &setup->duration);
    WorkloadSetup& workload = setup->workload;
    stretch(factor, &workload.think);
    stretch(factor, &workload.backoff);
    stretch(factor, &workload.request_timeout);
    stretch(factor, &workload.operation_timeout);
    stretch(factor, &workload.new_keys_every);
    for (Step& step : setup->timeline) {
        for (auto* time : {&step.at, &step.after, &step.within}) stretch(factor, time);
    }
    if (!setup->nemesis) {
        setup->duration = setup->duration + start;
        return;
    }
    NemesisSetup& nemesis = *setup->nemesis;
    if (nemesis.majority_rounds > 0) return;
    stretch(factor, &nemesis.interval);
    stretch(factor, &nemesis.duration);
    stretch(factor, &nemesis.slow_write);
    stretch(factor, &nemesis.slow.latency);
    if (factor > 1 || start > Duration())
        nemesis.wait_for_answer = seconds(5) + start + failover * 5;
}

}  // namespace wavetank
