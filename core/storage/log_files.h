// Writes the files of a log: hard state and entries of one server. They are only appended to. A
// commit is one write and one sync. It rarely changes metadata, because a small batch in a new file
// takes zeros along for the next ones. The space of the next file is reserved ahead. Files that the
// log no longer needs are used again.
//
// Read log_batch.h for the format and log_recovery.h for reading it.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/sizes.h"
#include "core/raft/durable.h"
#include "core/storage/files/file_directory.h"
#include "core/storage/log_batch.h"
#include "core/storage/log_recovery.h"
#include "core/storage/run_table.h"

namespace wavetank {

class LogFiles {
 public:
    struct Setup {
        std::shared_ptr<FileDirectory> directory;
        uint64_t key = 0;                // see read_header
        uint64_t file_bytes = 16 << 20;  // of each file, except the first few
        Sizes sizes = {};
    };
    // Continues a log without damage. Everything in it is durable afterwards, and sealed.
    static Result<std::unique_ptr<LogFiles>> open(const Setup& setup, LogContent content);
    // Begins a new log with this state. Removes the files of any other one.
    static Result<std::unique_ptr<LogFiles>> create(const Setup& setup, const Recovered& initial);

    // Removes the files of any log.
    static std::optional<Error> remove_all(FileDirectory& directory);

    // Makes the log's part of these writes durable: hard state, base, truncations and entries.
    // `in_transaction`: they count only if the database has a transaction that knows last(). Then a
    // batch is written even if it has no records, so that a later loss of the transaction is found.
    // An error is final for the whole object.
    std::optional<Error> write(std::span<const Write> writes, bool in_transaction);
    // Makes the last write visible to readers, releases files that are no longer needed, and lets
    // the next one be made. Call this after each write, but after its transaction if it has one.
    void publish();
    // Writes an empty batch if the last one is not empty.
    std::optional<Error> seal();
    bool seal_due() const { return seal_due_; }
    // See Store. Spare files hold nothing, and are made again.
    std::optional<Error> lost_file() const;

    // The last batch that is no seal. Damage to a seal loses nothing, so nobody refers to seals.
    const LogPlace& last() const { return last_content_; }
    // The number of the first batch in the newest file.
    uint64_t newest_file_from() const { return files_.back().first_batch; }
    RunTable& entries() { return *runs_; }
    uint64_t syncs() const { return syncs_.load(std::memory_order_relaxed); }

 private:
    using File = LogContent::File;
    LogFiles(const Setup& setup, LogContent content);
    std::optional<Error> begin(const std::vector<std::string>& others);
    std::optional<Error> renew_last_batch();

    void add(const Write& write);
    void add(const EntryRange& range);
    void end_run();
    uint64_t next_bytes() const;
    std::optional<Error> next_file(uint64_t batch_bytes);
    void make(const std::string& name, uint64_t file_bytes);
    std::optional<Error> write_zeros_after(uint64_t batch_bytes);
    std::optional<Error> put(BatchWriter& batch, bool in_transaction);
    void apply_written();
    // Uses this file again, or removes it.
    void release(const std::string& name, uint64_t bytes);

    const Setup setup_;
    std::vector<File> files_;          // in order; the last one is written to
    std::vector<std::string> spares_;  // files that can be used next
    uint64_t names_ = 0;               // the highest number in a name
    std::unique_ptr<RunTable> runs_;
    LogPlace last_;
    LogPlace last_content_;
    bool seal_due_ = true;
    std::atomic<uint64_t> syncs_ = 0;

    StoredState durable_;  // after the last batch
    StoredState state_;    // with the changes of the batch that is being written
    BatchWriter batch_;
    EntryRunWriter run_;
    std::string_view written_;  // the records of the last batch, until they are published
    uint64_t written_at_ = 0;   // their offset in the last file
    std::string unused_spare_;  // nothing was ever written to this one
    uint64_t used_upto_ = 0;    // the last file may never have been written to from here on
};

}  // namespace wavetank
