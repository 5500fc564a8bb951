// Only the beginning of a snapshot changes.
#include "core/server/version_1_state.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/server/sessions.h"

namespace wavetank {

SessionLimits limits_of_version_1(const SessionLimits& options) {
    return {.sessions_max = options.sessions_max,
            .replies_max = options.replies_max,
            .expire_after = options.expire_after,
            .reply_bytes_max = UINT64_MAX};
}

void SessionTable::advance_as_version_1(Place place, const SessionLimits& options) {
    if (place.index == LogIndex(1)) set_limits(limits_of_version_1(options));
    time_ = entry_time_ = std::max(time_, place.time);
    advance({place.index, time_});
}

std::optional<std::string> convert_snapshot_of_version_1(std::string_view data,
                                                         const SessionLimits& options) {
    // The time stands twice: as the time of the log, and as that of the last entry.
    std::string converted = encode_session_limits(limits_of_version_1(options));
    converted.append(data.substr(0, sizeof(uint64_t))).append(data);
    Decoder sessions(converted);
    if (!SessionTable().load(sessions)) return std::nullopt;
    return converted;
}

}  // namespace wavetank
