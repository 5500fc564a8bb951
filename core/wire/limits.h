// Size limits for messages. A message that is too large is refused before memory is allocated for
// it, both by the sender and by the receiver. Whatever one connection accepts, the next one must be
// able to carry: a client's command fits into an AppendEntries, and the normal size of an
// AppendEntries (Options::bytes_per_message_max) is far below the limit between servers.
#pragma once

#include <cstdint>

#include "core/base/sizes.h"

namespace wavetank {

// Without its payloads, a message has at most 256 entries of up to 50 bytes each, or a
// configuration of up to 10,000 members.
inline constexpr uint64_t kHeadBytesMax = 64 << 10;

// The largest size of the payloads of one message; the limit for the head is the same for all.
struct BodyLimits {
    uint64_t payload_bytes_max;
    constexpr uint64_t body_bytes_max() const { return 4 + kHeadBytesMax + payload_bytes_max; }
};
inline constexpr BodyLimits kServerLimits{.payload_bytes_max = 64 << 20};
inline constexpr BodyLimits kClientLimits{.payload_bytes_max = kClientPayloadBytesMax};

// The largest term and log index that the storage can hold.
inline constexpr uint64_t kOrdinalMax = INT64_MAX;

// A received payload of this size or more shares the receive buffer. A smaller one is copied to its
// own block. That costs no more, because a slice needs a block as well. Besides, a small command
// that stays in a log for a long time must not keep a large buffer alive.
inline constexpr uint64_t kSliceBytesMin = 4 << 10;

}  // namespace wavetank
