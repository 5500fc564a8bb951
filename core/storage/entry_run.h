// The format of log entries in the database. A run is several consecutive entries in one row, so
// the cost of an append depends mainly on its bytes. Each entry has its own checksum, which covers
// the entry and its position. So a damaged entry can be named by its index, and an intact entry at
// the wrong position is detected as well. A run also stores a digest of the log before it (see
// `chain`), so rows written at different times are not taken for one log.
//
//   run:    u64 seal, u64 chain, entries
//   entry:  u8 flags                            1: command, 2: configuration, 4: same as before
//           u64 term, u64 time, u64 error       missing with flag 4: equal to the previous entry
//           u32 size
//           u64 check                           see checksum()
//           bytes
// Numbers are little-endian. At most one of the flags 1 and 2 is set.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/raft/entry.h"

namespace wavetank {

struct RunHeader {
    LogIndex first;      // the row's key
    uint64_t seal = 0;   // number of the state record that was current when the run was written
    uint64_t chain = 0;  // digest of the whole log before this run (chain_entry)
};

class EntryRunWriter {
 public:
    void begin(const RunHeader& header);
    // Requires begin(), and fewer than 256 entries in the run.
    void append(const Entry& entry);

    bool empty() const { return count_ == 0; }
    LogIndex first() const { return header_.first; }
    LogIndex next() const { return header_.first.plus(count_); }
    // Digest of the log up to the last entry of the run.
    uint64_t chain() const { return chain_; }
    const std::string& bytes() const { return out_.view(); }
    // Drops the run. begin() must come next.
    void clear() { count_ = 0; }

 private:
    RunHeader header_;
    uint64_t start_ = 0;
    uint64_t chain_ = 0;
    uint32_t count_ = 0;
    Term term_;
    Instant time_;
    Duration error_;
    Encoder out_;
};

// Reads a run from its beginning. The bytes must remain valid while it is used.
class EntryRunReader {
 public:
    EntryRunReader(LogIndex first, std::string_view bytes);

    const RunHeader& header() const { return header_; }
    // The next entry, verified. Returns nothing at the end, or if the entry is damaged.
    std::optional<Entry> next();
    // Skips the next entry without looking at its payload. False at the end or at damage. A wrong
    // checksum is not noticed here: `next` finds it at a later entry, or nobody does.
    bool skip();

    // Continues after an entry whose checksum is wrong, if the entry's end is known. After that,
    // chain() is unknown.
    bool pass_over();

    // Index of the entry that `next` will read.
    LogIndex index() const { return index_; }
    bool at_end() const { return !damaged_ && rest_.empty(); }
    // The checksum of the entry at index() is wrong, or the run ends within the entry.
    bool damaged() const { return damaged_; }
    // Digest of the log up to the last entry that `next` returned. Requires that no entry was
    // skipped.
    uint64_t chain() const { return chain_; }
    // The number of bytes of the run up to there.
    std::size_t position() const { return size_ - rest_.size(); }

 private:
    struct Raw {
        Entry entry;  // without its payload
        uint64_t check = 0;
        uint8_t flags = 0;
        std::string_view bytes;
    };
    std::optional<Raw> read();

    RunHeader header_;
    std::string_view rest_;  // not read yet
    std::size_t size_;
    LogIndex index_;
    uint64_t start_ = 0;
    uint64_t chain_ = 0;
    bool damaged_ = false;
    bool end_known_ = false;  // the end of a damaged entry is known
    Entry before_;            // holds term, time and error of the previous entry
};

}  // namespace wavetank
