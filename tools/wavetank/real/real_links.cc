// A latency is passed on as some of its quantiles.
#include "tools/wavetank/real/real_links.h"

#include "tools/relay/control.h"

namespace wavetank {
namespace {

constexpr uint64_t kRelayedQuantiles = 64;

// Nothing for the default latency, which stands for the real network.
std::vector<Duration> times_of(const LinkProfile& link, Duration distance) {
    if (link.quality.latency == LinkQuality().latency) {
        return distance > Duration() ? std::vector{distance} : std::vector<Duration>();
    }
    constexpr uint64_t kStep = UINT64_MAX / kRelayedQuantiles;
    std::vector<Duration> times;
    times.reserve(kRelayedQuantiles);
    for (uint64_t i = 0; i < kRelayedQuantiles; ++i) {
        times.push_back(distance + link.latency.sample(i * kStep + kStep / 2));
    }
    if (times.front() == times.back()) times.resize(1);
    return times;
}

}  // namespace

std::optional<Error> RealLinks::mirror(const Network& network) {
    if (std::exchange(version_, network.version()) == network.version()) return std::nullopt;
    Cuts cuts;
    Delays delays;
    for (const ServerId from : cluster_.servers()) {
        for (const ServerId to : cluster_.servers()) {
            if (from == to) continue;
            const Network::Direction link{from.value() - 1, to.value() - 1};
            if (network.is_clogged(link)) cuts[{from, to}] = Cut::Stall;
            if (network.is_cut(link)) cuts[{from, to}] = Cut::Drop;
            std::vector<Duration> times = times_of(network.present(link), network.distance(link));
            if (!times.empty()) delays[{from, to}] = std::move(times);
        }
    }
    if (std::exchange(delays_, delays) != delays) {
        const Result<Cuts> told = cluster_.tell_relay(kOrderDelay + "\n" + to_string(delays), {});
        if (!told.ok()) return told.error();
    }
    if (std::exchange(cuts_, cuts) == cuts) return std::nullopt;
    const Result<Cuts> told = cluster_.tell_relay(kOrderHeal, cuts);
    return told.ok() ? std::nullopt : std::optional(told.error());
}

}  // namespace wavetank
