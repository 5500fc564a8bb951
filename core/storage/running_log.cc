// Reads again until the log is intact, or until its damage is certain.
#include "core/storage/running_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace wavetank {
namespace {

constexpr int kReadsMax = 10;
// One is not enough: if a snapshot has left the log empty, its last file is freed later, when the
// next one begins. That happens only once for each snapshot.
constexpr int kReadsForDamage = 2;

}  // namespace

Result<LogContent> read_running_log(FileDirectory& directory,
                                    const std::function<Result<StoredState>()>& present_state) {
    std::optional<uint64_t> newest_seen;
    std::optional<Error> refusal;  // of the last read
    int damaged_reads = 0;         // that had a fixed end, since the last snapshot
    Result<StoredState> state = present_state();
    for (int reads = 0; reads < kReadsMax && state.ok(); ++reads) {
        const StoredState before = state.value();
        LogSource source{directory, before.log_key, before.log_files.value_or(LogPlace())};
        if (newest_seen) source.last_batch = std::max(*newest_seen, source.known.number);
        Result<LogContent> log = read_log(source);
        if (log.ok() && !log.value().damage) return log;

        state = present_state();
        if (!state.ok() || state.value().snapshot != before.snapshot) {
            damaged_reads = 0;
        } else if (log.ok() && newest_seen && ++damaged_reads == kReadsForDamage) {
            return log;
        }
        if (log.ok()) newest_seen = log.value().newest_seen;
        refusal = log.ok() ? std::nullopt : std::optional(log.error());
    }
    if (!state.ok()) return state.error();
    return refusal.value_or(
        Error{fmt::format("the log cannot be verified, because the server took snapshots during {} "
                          "attempts to read it; try again with less load, or stop the server",
                          kReadsMax)});
}

}  // namespace wavetank
