// The limits for client sessions. They decide which sessions end, so they are part of the
// replicated state. Every state begins with the defaults below, and only an entry in the log
// changes them (SessionCommandKind::SetLimits). So all servers change them at the same index, also
// when they apply old entries again. A leader adds such an entry if its own options differ
// (Replica::set_session_limits).
//
// Format (core/base/bytes.h): the fields in their order here; `expire_after` as u64 in nanoseconds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/bytes.h"
#include "core/base/fields.h"
#include "core/base/time.h"

namespace wavetank {

// Never change a default: a log that begins with its first entry would then give another state.
struct SessionLimits {
    // If there are more, those that were unused for the longest time are closed.
    uint32_t sessions_max = 4096;
    // A command is refused if its sequence exceeds the lowest unacknowledged one by this number or
    // more. So this is also the number of replies stored for a client. A lower limit drops no
    // stored replies: their commands could then be carried out again.
    uint32_t replies_max = 256;
    // A session that was not used for this time is closed. The replicated time counts
    // (Entry::time).
    Duration expire_after = seconds(3600);
    // The number of remembered commands with a request id, with their replies. If there are more,
    // the oldest are dropped. A command older than `expire_after` is dropped when this many entries
    // have followed it.
    uint32_t request_ids_max = 100'000;
    // The total size of all stored replies, counted separately for sessions and for commands with a
    // request id. Above it, the sessions that were unused for the longest time are closed, and the
    // oldest commands are dropped. If a single session reaches this size, only its lowest
    // unacknowledged command is carried out until the client acknowledges replies. A single reply
    // may be larger.
    uint64_t reply_bytes_max = 64 << 20;

    // True if all limits are above zero.
    bool valid() const;
    friend bool operator==(const SessionLimits&, const SessionLimits&) = default;
};
WAVETANK_FIELDS(SessionLimits, sessions_max, replies_max, expire_after, request_ids_max,
                reply_bytes_max);

std::string encode_session_limits(const SessionLimits& limits);
// Reads limits, and leaves what follows them. Nothing if they are not valid.
std::optional<SessionLimits> decode_session_limits(Decoder& from);

}  // namespace wavetank
