// Reads again until the log is intact, or until its damage is certain.
#include "core/storage/running_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace wavetank {
namespace {

constexpr int kReadsMax = 10;
// The number of reads that must find damage while the snapshot stays the same. One could be wrong:
// if a snapshot has left the log empty, its last file is freed only when the next file begins.
constexpr int kReadsForDamage = 2;

}  // namespace

Result<RunningLog> read_running_log(FileDirectory& directory,
                                    const std::function<Result<StoredState>()>& present_state) {
    std::optional<uint64_t> newest_seen;
    std::string refusal;    // of the last read that could not open or read a file
    std::string damage;     // of the last read that could
    int damaged_reads = 0;  // without the first read, which does not know where to end
    Result<StoredState> state = present_state();
    for (int reads = 0; reads < kReadsMax && state.ok(); ++reads) {
        const StoredState before = state.value();
        if (!before.log_files) return Error{"the log has moved into the database; try again"};
        LogSource source{directory, before.log_key, *before.log_files};
        if (newest_seen) source.last_batch = std::max(*newest_seen, source.known.number);
        Result<LogContent> log = read_log(source);
        if (log.ok() && log.value().newer) return *log.value().newer;
        if (log.ok() && !log.value().damage) return RunningLog{std::move(log.value()), before};

        state = present_state();
        const bool same_snapshot = state.ok() && state.value().snapshot == before.snapshot;
        if (!same_snapshot) damaged_reads = 0;
        if (!log.ok()) {
            // A file that the server has just removed is not listed again.
            if (std::exchange(refusal, log.error().message) == log.error().message)
                return log.error();
            continue;
        }
        if (same_snapshot && newest_seen && ++damaged_reads == kReadsForDamage) {
            return RunningLog{std::move(log.value()), before};
        }
        newest_seen = log.value().newest_seen;
        damage = log.value().damage->message;
    }
    if (!state.ok()) return state.error();
    return Error{
        fmt::format("no verdict after {} reads of the log, because the server takes snapshots too "
                    "often. Try again with less load. This may be damage, or a file that "
                    "was used again: {}",
                    kReadsMax, damage.empty() ? refusal : damage)};
}

}  // namespace wavetank
