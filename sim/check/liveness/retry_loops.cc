#include "sim/check/liveness/retry_loops.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "sim/check/liveness/recovery_time.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

constexpr uint64_t kMessagesPerLook = 128;
constexpr uint64_t kMessagesOfLoop = 4096;
constexpr int64_t kMessagesPerHeartbeatMax = 4;  // that timers explain
constexpr uint64_t kDelayedMessagesMax = 100'000;
constexpr uint64_t kDelayedBytesMax = 64 << 20;
constexpr std::size_t kSeenMax = 16;
constexpr std::size_t kDescriptionBytesMax = 100;

}  // namespace

RetryLoops::RetryLoops(const Setup& setup, World& world)
    : world_(world),
      delay_(setup.options.election_timeout_min / 32),
      heartbeat_interval_(setup.options.heartbeat_interval) {
    const RoundTrip trip = slowest_round_trip(setup);
    if (trip.link > delay_ || trip.queue > Duration()) delay_ = {};
    const Capabilities& can = world.node(0).capabilities();
    for (uint32_t to = 0; to < world.servers() && can.simulated && !can.shows_core; ++to) {
        for (uint32_t from = 0; from < to; ++from) pairs_.push_back({{from, to}});
    }
}

uint64_t RetryLoops::messages(const Pair& pair) const {
    return world_.network().sent(pair.link) + world_.network().sent({pair.link.to, pair.link.from});
}

RetryLoops::Progress RetryLoops::progress_of(const Pair& pair) const {
    const Node& first = world_.node(pair.link.from);
    const Node& second = world_.node(pair.link.to);
    if (!first.running() || !second.running()) return {};
    const ServerFacts a = first.facts();
    const ServerFacts b = second.facts();
    return {std::max(a.term, b.term).value(), std::min(a.last, b.last).value(),
            std::min(a.commit, b.commit).value(), std::min(a.applied, b.applied).value()};
}

bool RetryLoops::has_new_message(Pair& pair) const {
    if (pair.seen.size() > kSeenMax) pair.seen.clear();
    const bool first = pair.seen.insert(world_.node(pair.link.from).most_frequent_message()).second;
    return pair.seen.insert(world_.node(pair.link.to).most_frequent_message()).second || first;
}

void RetryLoops::set_delayed(Pair& pair, bool delayed) {
    if (delay_ == Duration() || std::exchange(pair.is_delayed, delayed) == delayed) return;
    has_delayed_ |= delayed;
    Network& network = world_.network();
    for (const Network::Direction link : {pair.link, {pair.link.to, pair.link.from}}) {
        const Duration distance = network.distance(link);
        network.set_distance(link, delayed ? distance + delay_ : distance - delay_);
    }
    if (!world_.tracing()) return;
    world_.trace({TraceKind::Check, {}, {}},
                 phrase("messages between servers {} and {} {}", world_.node(pair.link.from).id(),
                        world_.node(pair.link.to).id(),
                        delayed ? "only repeat, so they are delayed by " + to_string(delay_)
                                : "are no longer delayed"));
}

void RetryLoops::start_again(Pair& pair) {
    pair.at_change = pair.at_look = messages(pair);
    pair.is_loop = false;
    set_delayed(pair, false);
}

void RetryLoops::start_again() {
    for (Pair& pair : pairs_) start_again(pair);
    has_delayed_ = has_stopped_ = false;
}

void RetryLoops::stop_delaying() {
    for (Pair& pair : pairs_) set_delayed(pair, false);
    has_delayed_ = false;
    has_stopped_ = true;
}

void RetryLoops::follow(bool may_delay) {
    for (Pair& pair : pairs_) {
        const uint64_t sent = messages(pair);
        if (sent - pair.at_look < kMessagesPerLook) continue;
        const auto count = static_cast<int64_t>(sent - std::exchange(pair.at_look, sent));
        const Duration took = world_.now() - std::exchange(pair.looked, world_.now());
        const bool is_calm =
            !pair.is_loop && took > heartbeat_interval_ * count / kMessagesPerHeartbeatMax;
        const Progress progress = progress_of(pair);
        if (std::exchange(pair.progress, progress) != progress || is_calm ||
            has_new_message(pair)) {
            start_again(pair);
        } else if (!pair.is_loop && sent - pair.at_change >= kMessagesOfLoop) {
            pair.is_loop = true;
            pair.bytes_at_loop = world_.counts().payload_bytes_sent;
            // Without descriptions, nothing shows that the messages repeat.
            set_delayed(pair, may_delay && !has_stopped_ && !pair.seen.contains(""));
        }
    }
}

bool RetryLoops::outgrows_delay() const {
    return std::ranges::any_of(pairs_, [this](const Pair& pair) {
        return pair.is_delayed &&
               (messages(pair) - pair.at_change > kDelayedMessagesMax ||
                world_.counts().payload_bytes_sent - pair.bytes_at_loop > kDelayedBytesMax);
    });
}

std::string RetryLoops::words() const {
    const auto reached = [](const Node* node) {
        return std::tuple(node->facts().leads(), node->facts().last, node->facts().applied);
    };
    const auto quoted = [](const Node* node) {
        const std::string words = node->most_frequent_message();
        return words.empty() ? "a message" : words.substr(0, kDescriptionBytesMax);
    };
    std::string words;
    uint64_t most = 0;
    for (const Pair& pair : pairs_) {
        const Node* ahead = &world_.node(pair.link.from);
        const Node* behind = &world_.node(pair.link.to);
        const uint64_t count = messages(pair) - pair.at_change;
        if (!pair.is_loop || count <= most || !ahead->running() || !behind->running()) continue;
        if (reached(ahead) < reached(behind)) std::swap(ahead, behind);
        const ServerFacts facts = behind->facts();
        if (facts.last == ahead->facts().last && facts.applied == ahead->facts().applied) continue;
        most = count;
        words = phrase(
            "servers {} and {} have exchanged {} messages without progress: server {} repeats {}, "
            "and server {} answers {}",
            ahead->id(), behind->id(), count, ahead->id(), quoted(ahead), behind->id(),
            quoted(behind));
    }
    return words;
}

}  // namespace wavetank
