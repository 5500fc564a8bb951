// Compares the messages under way with what timers and clients can have caused.
#include "sim/network/storm_watch.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace wavetank {
namespace {

constexpr uint64_t kFew = 1024;
// A timer or a request causes at most this many messages for each server.
constexpr uint64_t kMessagesPerCause = 8;
// A flood that grows by the first factor without a cause is ended. If it reaches a limit of the
// simulator before that, the second factor is enough to call it a storm.
constexpr uint64_t kGrowthMax = 64;
constexpr uint64_t kGrowthAtLimit = 8;
constexpr uint64_t kMessagesMax = 4'000'000;
constexpr uint64_t kBytesMax = uint64_t{1} << 30;
constexpr uint64_t kEventsAtOneTime = 1'000'000;

}  // namespace

StormWatch::StormWatch(const Network& network, Cluster cluster)
    : network_(network), cluster_(cluster), pairs_(uint64_t{cluster.servers} * cluster.servers) {}

std::optional<StormWatch::Alarm> StormWatch::look(const Moment& moment) {
    if (auto found = look_at_messages(moment)) return found;
    return look_at_time(moment);
}

std::optional<StormWatch::Alarm> StormWatch::look_at_messages(const Moment& moment) {
    const uint64_t messages = moment.under_way.messages;
    const bool full =
        messages > kMessagesMax + kMessagesPerCause * pairs_ || moment.under_way.bytes > kBytesMax;
    if (messages < (kFew + pairs_) / 2) flood_.reset();
    if (!flood_ && (messages > kFew + pairs_ || full)) {
        flood_ = Since{moment, sent_by_servers()};
        explained_ = 0;
    }
    if (!flood_) return std::nullopt;
    const uint64_t first = flood_->moment.under_way.messages;
    const uint64_t allowed = first * (full ? kGrowthAtLimit : kGrowthMax);
    if (messages > allowed + explained_) {
        explained_ = explained_since(flood_->moment.now, moment.now);
    }
    if (messages > allowed + explained_) {
        return alarm(true,
                     fmt::format("a storm of messages: {} are on their way, after {} only {} "
                                 "earlier; timers and clients cannot explain that",
                                 messages, first, to_string(moment.now - flood_->moment.now)),
                     *flood_);
    }
    if (!full) return std::nullopt;
    return alarm(false,
                 fmt::format("{} messages are on their way; their number or their size is more "
                             "than the simulator holds",
                             messages),
                 *flood_);
}

// Each request of the whole run counts, because a follower may get all its entries at once. Timers
// may be more frequent than heartbeats.
uint64_t StormWatch::explained_since(Instant begin, Instant now) const {
    const int64_t tick = std::clamp(cluster_.heartbeat, nanoseconds(1), milliseconds(1)).nanos;
    const uint64_t ticks =
        std::min(static_cast<uint64_t>((now - begin).nanos / tick), kMessagesMax);
    uint64_t causes = (ticks + 1) * cluster_.servers + cluster_.entries;
    for (uint32_t client = cluster_.servers; client < network_.endpoints(); ++client) {
        for (uint32_t to = 0; to < cluster_.servers; ++to) causes += network_.sent({client, to});
    }
    return causes * cluster_.servers * kMessagesPerCause;
}

// Without any latency, all that waits may be handled at one time, and whole logs may be copied.
std::optional<StormWatch::Alarm> StormWatch::look_at_time(const Moment& moment) {
    if (moment.now != progress_.now || moment.operations != progress_.operations) {
        progress_ = moment;
        standstill_.reset();
        return std::nullopt;
    }
    const uint64_t events = moment.events - progress_.events;
    const uint64_t copies = (cluster_.entries + moment.operations) * cluster_.servers;
    const uint64_t allowed = kEventsAtOneTime + kMessagesPerCause * copies +
                             kGrowthMax * (progress_.under_way.messages + pairs_);
    if (!standstill_ && events > allowed / 2) standstill_ = Since{moment, sent_by_servers()};
    if (events <= allowed) return std::nullopt;
    Alarm found = alarm(true, fmt::format("the time stands still: {} events took no time", events),
                        *standstill_);
    found.events_at_one_time = events;
    return found;
}

std::vector<uint64_t> StormWatch::sent_by_servers() const {
    std::vector<uint64_t> sent(cluster_.servers);
    for (uint32_t from = 0; from < cluster_.servers; ++from) {
        for (uint32_t to = 0; to < cluster_.servers; ++to) sent[from] += network_.sent({from, to});
    }
    return sent;
}

StormWatch::Alarm StormWatch::alarm(bool is_storm, std::string words, const Since& since) const {
    Alarm alarm{is_storm, std::move(words), {}};
    const std::vector<uint64_t> sent = sent_by_servers();
    uint64_t most = 0;
    for (uint32_t i = 0; i < cluster_.servers; ++i) {
        if (sent[i] - since.sent[i] <= most) continue;
        most = sent[i] - since.sent[i];
        alarm.busiest = ServerId(i + 1);
    }
    if (alarm.busiest) {
        alarm.words += fmt::format(". The busiest sender is server {}, with {} messages",
                                   alarm.busiest.value(), most);
    }
    return alarm;
}

}  // namespace wavetank
