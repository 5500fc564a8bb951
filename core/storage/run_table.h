// Where the entries of the log are in its files. One thread changes the table after each durable
// batch; another one may read entries at the same time. A file may be reused while it is being
// read. Then the bytes do not fit any more, but the run is not in the table either, so this is not
// taken for damage.
#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <string_view>
#include <vector>

#include "core/raft/entry.h"
#include "core/storage/files/file_directory.h"
#include "core/storage/log_batch.h"

namespace wavetank {

class RunTable {
 public:
    // Carries out the records of a durable batch, which are at `offset` of `file`. Requires that
    // they are intact.
    void apply(std::string_view records, const FileDirectory::FileRef& file, uint64_t offset);
    void clear();

    // See Store. These two are called by the thread that reads.
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count);
    const std::optional<Error>& damage() const { return damage_; }

 private:
    struct Run {
        LogIndex first;
        LogIndex end;  // after its last entry that belongs to the log
        FileDirectory::FileRef file;
        uint64_t offset = 0;
        uint32_t size = 0;
    };
    void cut(LogIndex base, LogIndex last);
    // The runs that contain all these entries. Empty if one of them does not exist.
    std::vector<Run> runs_with(LogIndex first, uint32_t count);
    // Appends the run's entries from `next` on, until the chunk has `count`. False at damage.
    static bool append(const Run& run, LogIndex next, uint32_t count, LogChunk& chunk);

    std::mutex mutex_;  // for base_ and runs_
    LogIndex base_;
    std::deque<Run> runs_;  // consecutive
    std::optional<Error> damage_;
};

}  // namespace wavetank
