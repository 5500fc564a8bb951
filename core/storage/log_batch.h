// The format of the log's files. Everything that one commit changes is one batch. It begins at a
// sector, and the next batch begins at the sector after its end, so no sector with durable content
// is ever written again.
//
//   batch:   u64 "WvTkLog1", u64 number, u64 previous, u32 size, u32 flags, u64 digest, u64 check
//            `size` bytes of records, then zeros up to the end of the sector
//   record:  u64 first, u32 count, u32 size, then `size` bytes: a run of `count` entries from index
//            `first` on (entry_run.h); or, if `count` is zero, a state record (stored_state.h)
//
// Batches are numbered without gaps over all files. `previous` is the check of the batch before,
// `digest` covers the records, and `check` covers the header and the key. So each check covers
// the whole log. Flag 1: the batch belongs to a transaction of the database, and counts only if
// that transaction exists.
//
// A state record has the hard state, the base and the last index of the log (log_end). The log is
// truncated if it was longer. Its other fields are not used. The first batch of a file has only a
// state record; its `first` is the size of the file, so that a truncated file is found.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/ids.h"
#include "core/storage/entry_run.h"
#include "core/storage/stored_state.h"

namespace wavetank {

struct BatchHeader {
    static constexpr std::size_t kBytes = 48;
    static constexpr std::size_t kSectorBytes = 512;  // a disk writes a sector whole, or not at all

    uint64_t number = 0;
    uint64_t previous = 0;
    uint32_t size = 0;
    bool in_transaction = false;
    uint64_t digest = 0;
    uint64_t check = 0;

    // The size of the whole batch.
    uint64_t bytes() const {
        return (kBytes + size + kSectorBytes - 1) / kSectorBytes * kSectorBytes;
    }
    LogPlace place() const { return {number, check}; }
    bool is_seal() const { return size == 0 && !in_transaction; }
    // True if this batch can follow the one at `before`.
    bool follows(const LogPlace& before) const {
        return number == before.number + 1 && previous == before.check;
    }
};

// `key` is a random number that only the server's database has. So the files of another log do not
// fit, and a client cannot send an entry that contains a valid header.
// Nothing if these bytes do not begin with an intact header.
std::optional<BatchHeader> read_header(std::string_view bytes, uint64_t key);

// The digit at the end of the magic number.
inline constexpr uint64_t kLogFileVersion = 1;
// The version of the header with which these bytes begin; 0 if there is none. A header of this
// version in which only the digit has changed is damaged, not newer.
uint64_t version_of_header(std::string_view bytes, uint64_t key);
// The records of the batch at the beginning of these bytes. Nothing if they are damaged.
std::optional<std::string_view> read_records(const BatchHeader& header, std::string_view bytes);

struct LogRecord {
    uint32_t count = 0;       // of entries; zero: a state record
    LogIndex first;           // only if there are entries
    uint64_t file_bytes = 0;  // only in the first record of a file: its size
    std::string_view bytes;
};
// Takes the first record off `records`. Nothing if that is damaged.
std::optional<LogRecord> next_record(std::string_view& records);

// Collects the records of a batch.
class BatchWriter {
 public:
    void clear() { bytes_.assign(BatchHeader::kBytes, '\0'); }
    // `file_bytes`: the size of the file, in its first batch.
    void add(const StoredState& state, uint64_t file_bytes = 0);
    void add(const EntryRunWriter& run);

    // The size of the records.
    uint32_t size() const { return static_cast<uint32_t>(bytes_.size() - BatchHeader::kBytes); }
    // Completes the batch, and fills in the fields of the header that depend on the records. The
    // bytes remain valid until the next call.
    std::string_view finish(BatchHeader& header, uint64_t key);

 private:
    void add(const LogRecord& record);

    std::string bytes_ = std::string(BatchHeader::kBytes, '\0');
};

}  // namespace wavetank
