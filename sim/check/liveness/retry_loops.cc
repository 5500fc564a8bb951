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
// Each heartbeat may begin the exchange once more. So the delay grows while the loop is much faster
// than a single exchange would be. Its steps are too small and too rare to cause an election.
constexpr int64_t kSpeedOfLoopMax = 4;
constexpr int64_t kStepOfDelayMax = 8;  // these two: times the first delay
constexpr int64_t kDelayMax = 64;
constexpr uint64_t kMessagesOfTrialMin = 48'000;
constexpr uint64_t kDataBytesPerMessageMin = 8;  // a piece of 16 bytes, and its answer
constexpr uint64_t kBytesOfTrialMin = 128 << 20;
constexpr uint64_t kCopiesOfDataMax = 16;
constexpr uint64_t kDelayedMessagesMax = 1'000'000;
constexpr uint64_t kDelayedBytesMax = 64 << 20;

// TCP joins the messages that repeat, so the size at the beginning of a description grows.
std::string without_size(std::string words) {
    return words.erase(0, words.find_first_not_of("0123456789"));
}
constexpr std::size_t kSeenMax = 16;
constexpr std::size_t kDescriptionBytesMax = 100;

Duration heartbeat_interval_of(const Setup& setup) {
    const Options& options = setup.options;
    if (!setup.system.is_executable()) return options.heartbeat_interval;
    return milliseconds(
        placeholders_for(options.election_timeout_min, options.heartbeat_interval).heartbeat_ms);
}

}  // namespace

RetryLoops::RetryLoops(const Setup& setup, World& world)
    : world_(world),
      first_delay_(setup.options.election_timeout_min / 32),
      heartbeat_interval_(heartbeat_interval_of(setup)) {
    const RoundTrip trip = slowest_round_trip(setup);
    if (trip.link > first_delay_ || trip.queue > Duration()) first_delay_ = {};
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
    const auto is_new = [&](uint32_t end) {
        return pair.seen.insert(without_size(world_.node(end).most_frequent_message())).second;
    };
    const bool first = is_new(pair.link.from);
    return is_new(pair.link.to) || first;
}

void RetryLoops::set_delay(Pair& pair, Duration delay) {
    const Duration before = std::exchange(pair.delay, delay);
    if (before == delay) return;
    pair.at_look = messages(pair);
    pair.delayed = pair.looked = world_.now();
    Network& network = world_.network();
    for (const Network::Direction link : {pair.link, {pair.link.to, pair.link.from}}) {
        network.set_distance(link, network.distance(link) - before + delay);
    }
    if (!world_.tracing()) return;
    world_.trace(
        {TraceKind::Check, {}, {}},
        phrase("messages between servers {} and {} {}", world_.node(pair.link.from).id(),
               world_.node(pair.link.to).id(),
               delay > Duration() ? "only repeat, so they are delayed by " + to_string(delay)
                                  : "are no longer delayed"));
}

void RetryLoops::start_again(Pair& pair) {
    pair.at_change = pair.at_look = messages(pair);
    pair.changed = world_.now();
    pair.is_loop = false;
    set_delay(pair, {});
    if (!pair.end_of_trial) return;
    for (Pair& each : pairs_) each.end_of_trial.reset();  // the delay has held back real work
}

void RetryLoops::start_again() {
    for (Pair& pair : pairs_) start_again(pair);
    has_delayed_ = has_stopped_ = false;
}

void RetryLoops::begin_trial(uint64_t data_bytes) {
    const uint64_t length = std::max(kMessagesOfTrialMin, data_bytes / kDataBytesPerMessageMin);
    bytes_at_end_of_trial_ =
        world_.counts().payload_bytes_sent + kBytesOfTrialMin + data_bytes * kCopiesOfDataMax;
    for (Pair& pair : pairs_) {
        if (pair.delay > Duration()) pair.end_of_trial = messages(pair) + length;
        set_delay(pair, {});
    }
    has_delayed_ = false;
    has_stopped_ = true;
}

std::optional<Instant> RetryLoops::end_trial() {
    const bool has_carried_all = world_.counts().payload_bytes_sent >= bytes_at_end_of_trial_;
    std::optional<Instant> since;
    for (const Pair& pair : pairs_) {
        if (!pair.end_of_trial) continue;
        if (messages(pair) < *pair.end_of_trial && !has_carried_all) return std::nullopt;
        since = std::max(since.value_or(Instant()), pair.changed);
    }
    // Between equal servers, the loop need not be what keeps the cluster from its goal.
    if (!since || words().empty()) return std::nullopt;
    for (Pair& pair : pairs_) {
        if (std::exchange(pair.end_of_trial, std::nullopt)) set_delay(pair, first_delay_);
    }
    return since;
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
            if (may_delay && !has_stopped_ && !pair.seen.contains(""))
                set_delay(pair, first_delay_);
            has_delayed_ |= pair.delay > Duration();
        } else if (took * kSpeedOfLoopMax < first_delay_ * count &&
                   world_.now() - pair.delayed > heartbeat_interval_ * 2) {
            const Duration step = std::min(pair.delay, first_delay_ * kStepOfDelayMax);
            set_delay(pair, std::min(pair.delay + step, first_delay_ * kDelayMax));
        }
    }
}

bool RetryLoops::outgrows_delay() const {
    return std::ranges::any_of(pairs_, [this](const Pair& pair) {
        return pair.delay > Duration() &&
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
        if (behind->capabilities().shows_indexes && facts.last == ahead->facts().last &&
            facts.applied == ahead->facts().applied)
            continue;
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
