// A latency is passed on as some of its quantiles.
#include "tools/real/real_links.h"

#include <algorithm>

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

Cut RealLinks::way_to_cut(const Link& link) const {
    const auto before = cuts_.find(link);
    if (before != cuts_.end() && before->second != Cut::Stall) return before->second;
    return ways_.resets && cuts_begun_ % 3 == 2 ? Cut::Reset : Cut::Drop;
}

std::optional<Error> RealLinks::mirror(const Network& network) {
    if (std::exchange(version_, network.version()) == network.version()) return std::nullopt;
    Cuts cuts;
    Delays delays;
    const std::vector<ServerId>& ids = numbers_.ids();
    for (uint32_t from = 0; from < ids.size(); ++from) {
        for (uint32_t to = 0; to < ids.size(); ++to) {
            if (from == to) continue;
            const Network::Direction link{from, to};
            const Link real{ids[from], ids[to]};
            if (network.is_clogged(link)) cuts[real] = Cut::Stall;
            if (network.is_cut(link)) cuts[real] = way_to_cut(real);
            std::vector<Duration> times = times_of(network.present(link), network.distance(link));
            if (!times.empty()) delays[real] = std::move(times);
        }
    }
    if (std::exchange(delays_, delays) != delays) {
        const Result<Cuts> told = cluster_.tell_relay(kOrderDelay + "\n" + to_string(delays), {});
        if (!told.ok()) return told.error();
    }
    const auto is_new = [this](const auto& cut) { return !cuts_.contains(cut.first); };
    if (std::ranges::any_of(cuts, is_new)) ++cuts_begun_;
    if (std::exchange(cuts_, cuts) == cuts) return std::nullopt;
    if (ways_.cut_exactly) return ways_.cut_exactly(cuts);
    const Result<Cuts> told = cluster_.tell_relay(kOrderHeal, cuts);
    return told.ok() ? std::nullopt : std::optional(told.error());
}

}  // namespace wavetank
