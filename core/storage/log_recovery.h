// Reads the files of a log and verifies everything. Changes nothing.
//
// Each file begins with a batch that has the complete state and nothing else. So reading may begin
// at any file, and files that are no longer needed do no harm. Entries that are missing after that
// are found at the end, because the log has to continue at its base.
//
// A torn end is told apart from damage: a batch is only written when the one before it is durable.
// So if the batch after the last intact one was torn by a crash, no later batch exists. An intact
// header of a later batch proves that the unreadable one was durable. The last batch of all stays
// in doubt: if it is damaged, it looks as if it had been torn. An empty batch after it, the seal,
// ends this doubt. A header of the next batch in any other place is damage.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/raft/durable.h"
#include "core/storage/files/file_directory.h"
#include "core/storage/log_batch.h"
#include "core/storage/run_table.h"

namespace wavetank {

struct LogContent {
    StoredState state;           // hard state, base and last index (log_end)
    std::vector<Entry> entries;  // the last one is at state.log_end
    LogIndex before;             // of the first entry; the base, if there is no damage
    LogPlace last;               // the last batch
    LogPlace last_content;       // the last batch that is no seal
    uint64_t newest_seen = 0;    // the highest number in any intact header, also after damage
    bool sealed = false;         // `last` is a seal, and there are no remains of a batch after it

    struct File {
        std::string name;
        FileDirectory::FileRef file;
        uint64_t size = 0;
        uint64_t last_batch = 0;   // begins here; only known after reading
        uint64_t end = 0;          // the next batch begins here
        LogIndex last_then;        // the last index when this file was begun
        uint64_t first_batch = 0;  // its number
    };
    std::vector<File> files;          // in order; the last one is written to
    std::vector<std::string> others;  // files that hold no part of the log
    std::unique_ptr<RunTable> runs = std::make_unique<RunTable>();
    std::optional<Error> damage;  // the first that was found. Then the rest is not complete
    std::optional<Error> newer;   // a file has a newer version. Then `damage` means nothing
};

struct LogSource {
    FileDirectory& directory;
    uint64_t key = 0;  // see read_header
    LogPlace known;    // a batch that must exist (StoredState::log_files)
    // Batches with higher numbers are treated as if they had not been written (running_log.h).
    uint64_t last_batch = UINT64_MAX;
    uint64_t payload_bytes_max = 0;  // see PayloadBudget
};
// An error if a call was refused. That does not mean that stored data is damaged.
Result<LogContent> read_log(const LogSource& source);

// The names of the log's files.
bool is_log_file(const std::string& name);
Result<bool> has_log_files(FileDirectory& directory);

// A database is marked for as long as there may be files of its log (storage_schema.h). This is the
// damage if there are files beside a database without the mark.
inline constexpr const char* kOlderDatabase =
    "the log is in files, but the database is from before that";

}  // namespace wavetank
