#include "tools/runner/executable/time_trial.h"

#include <algorithm>

#include "sim/fault/drawn_faults.h"
#include "tools/runner/executable/client_trial.h"

namespace wavetank {
namespace {

// The timeouts of the trial run explain a start or a failover that takes no longer.
constexpr Duration kUsualTime = seconds(1);

void run_until(Simulation& simulation, Instant end) {
    while (simulation.time_of_next_event() <= end && simulation.step()) {
    }
}

// A server may pass the request on to the old leader, so none is awaited for long.
std::optional<Duration> time_without(uint32_t gone, uint32_t servers, Simulation& simulation,
                                     Duration slowest) {
    const Instant began = simulation.now();
    Duration planned;
    for (uint32_t turn = 0; planned < kStuckAfter; ++turn) {
        const ServerId asked((gone + 1 + turn % (servers - 1)) % servers + 1);
        const Duration patience = std::max(slowest * 2, planned / 8);
        if (simulation.ask_once(call_of({KvFunction::Put, "f", "1"}), asked, patience))
            return simulation.now() - began;
        planned = planned + patience;
        run_until(simulation, began + planned);
    }
    return std::nullopt;
}

// 250 ms, 375 ms, 500 ms, 750 ms, 1 s, 1.5 s, and so on.
Duration rounded_up(Duration time) {
    Duration step = milliseconds(250);
    while (step * 3 / 2 < time) step = step * 2;
    return step >= time ? step : step * 3 / 2;
}

}  // namespace

std::optional<Duration> try_failovers(const Setup& setup, Simulation& simulation,
                                      Duration slowest) {
    Duration longest;
    for (uint32_t gone = 0; gone < setup.servers; ++gone) {
        const std::function<bool()> resume = simulation.inject(Pause{target_of({gone})});
        const std::optional<Duration> time = time_without(gone, setup.servers, simulation, slowest);
        resume();
        if (!time) return std::nullopt;
        longest = std::max(longest, *time);
    }
    return longest;
}

bool shows_log_again(Simulation& simulation, const ExecutableFacts& facts) {
    // It must not get the entries from its leader.
    simulation.inject(Partition{PartitionShape::Isolate, target_of({0})});
    simulation.inject(Crash{.target = target_of({0}), .cause = CrashCause::Kill})();
    const Instant end = simulation.now() + kTimeForFirstAnswer;
    run_until(simulation, simulation.now());
    while (facts.states.at(1).term == 0 && simulation.now() < end && simulation.step()) {
    }
    return facts.states.at(1).term == 0 || facts.states.at(1).last > 0;
}

ServerTimes times_of(Duration first_answer, std::optional<Duration> failover,
                     bool takes_election_timeout) {
    // The first answer has needed an election, too.
    const Duration election = failover.value_or(first_answer);
    return {.start = first_answer > kUsualTime ? rounded_up(first_answer) : Duration(),
            .failover = election > kUsualTime || !takes_election_timeout ? rounded_up(election)
                                                                         : Duration()};
}

}  // namespace wavetank
