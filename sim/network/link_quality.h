// The standing quality of a link, and faults of single messages.
#pragma once

#include <cstdint>

#include "core/base/fields.h"
#include "core/base/ids.h"
#include "sim/kernel/latency.h"
#include "sim/kernel/ratio.h"

namespace wavetank {

// One direction of a link. Messages arrive in order, as over TCP, except those that are reordered.
struct LinkQuality {
    Latency latency{
        .kind = LatencyKind::Uniform, .base = microseconds(200), .spread = microseconds(300)};
    Ratio loss;
    Ratio duplicate;
    Ratio corrupt;  // share of the messages with payloads in which one byte is changed
    Ratio reorder;  // share of the messages that take `reorder_delay` longer, and may be overtaken
    Latency reorder_delay{.kind = LatencyKind::Uniform, .base = {}, .spread = milliseconds(10)};
    uint64_t bytes_per_second = 0;       // 0: unlimited
    uint64_t queue_bytes_max = 1 << 20;  // with a limited bandwidth: further messages are lost
    // Share of the messages between servers that wait until their receiver has its present role
    // again, in a later term or after a restart (sim/world/held_messages.h).
    Ratio hold = {};
    // Share of the TCP connections that lose all segments in this direction. The others overtake
    // them.
    Ratio cut_connections = {};
    friend bool operator==(const LinkQuality&, const LinkQuality&) = default;
};
WAVETANK_FIELDS(LinkQuality, latency, loss, duplicate, reorder, reorder_delay, bytes_per_second,
                queue_bytes_max, corrupt, hold, cut_connections);
inline LinkQuality without_random_faults(LinkQuality quality) {
    quality.loss = quality.duplicate = quality.corrupt = quality.reorder = quality.hold = Ratio();
    quality.cut_connections = Ratio();
    return quality;
}

// What happens to one message, whatever the quality of its link is. Each end is a server or a
// client; the other field is zero.
enum class MessageFate : uint8_t { Lost, Duplicated, Reordered, Corrupted };
struct MessageRate {
    MessageFate fate;
    const char* name;  // in scenario files
    Ratio LinkQuality::*rate;
};
inline constexpr MessageRate kMessageRates[] = {
    {MessageFate::Lost, "loss", &LinkQuality::loss},
    {MessageFate::Duplicated, "duplicate", &LinkQuality::duplicate},
    {MessageFate::Reordered, "reorder", &LinkQuality::reorder},
    {MessageFate::Corrupted, "corrupt", &LinkQuality::corrupt}};  // in the order of the fates
struct MessageFault {
    ServerId from;
    uint32_t from_client = 0;
    ServerId to;
    uint32_t to_client = 0;
    uint64_t number = 0;  // among all messages in this direction, from 1
    MessageFate fate = MessageFate::Lost;
    bool may_be_nobody = false;  // a run may pass although this does not happen
    int line = 0;                // in its file; zero: it has none
};
WAVETANK_FIELDS(MessageFault, from, from_client, to, to_client, number, fate, may_be_nobody);

}  // namespace wavetank
