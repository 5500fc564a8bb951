// The file of a backup: a saved state, and named parts that an application keeps beside its state.
//
//   "WvTkBak1"; the last character is the version
//   parts, each: u32 size of the name, name, u64 size of the content, content, u64 check
//
// Integers are little-endian. The check of a part covers its name, its content and the check before
// it. The application's parts come first. Then "/state" has the data of the state, and "/about"
// ends the file (core/base/bytes.h): bytes application, u64 cluster, u64 time of the backup in
// seconds since 1970, and the last entry (core/raft/log_base_bytes.h). If there are two parts
// "/state", the first is the origin (origin.h). Releases up to 0.3.0 keep only the last one, so
// they can read such a file.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "core/backup/saved_state.h"

namespace wavetank {

struct Backup {
    SavedState state;
    uint64_t cluster = 0;  // from which it was made
    int64_t made_at = 0;   // in seconds since 1970
};

// Writes PATH.part, which only its owner can read, and removes it unless `finish` succeeds. So PATH
// is always a whole backup, or what it was before.
class BackupWriter {
 public:
    // Follows a symbolic link. An error if there is anything else than a backup at `path`, or if
    // another process writes this backup.
    static Result<std::unique_ptr<BackupWriter>> open(const std::string& path);
    ~BackupWriter();
    BackupWriter(const BackupWriter&) = delete;
    BackupWriter& operator=(const BackupWriter&) = delete;

    // Requires a new name that does not begin with '/'.
    std::optional<Error> add(const std::string& name, std::string_view content);
    bool has(const std::string& name) const { return names_.contains(name); }
    // Lets `finish` keep the file that it replaces, as `stem`, or with a number from 2 on after it.
    struct Kept {
        std::string name;
        int number = 0;  // all names before it are taken
    };
    Kept keep_earlier(const std::string& stem);
    // Makes the file durable, reads it back, and gives it its name. Returns its size.
    Result<uint64_t> finish(const Backup& backup);

 private:
    BackupWriter(std::string path, int file) : path_(std::move(path)), file_(file) {}
    std::optional<Error> write(std::string_view bytes);

    const std::string path_;
    const int file_;
    std::string kept_;
    std::set<std::string> names_;
    uint64_t check_ = 0;
    uint64_t bytes_ = 0;
    bool finished_ = false;
};

std::optional<Error> refuse_pipe(const std::string& path);
// True if the file begins like a backup of any version.
bool is_backup_file(const std::string& path);

// Reads and verifies the whole file. `each_part` gets the application's parts, each when it is
// verified; its error ends the reading.
using EachPart =
    std::function<std::optional<Error>(const std::string& name, std::string_view content)>;
Result<Backup> read_backup(const std::string& path, const EachPart& each_part = {});

}  // namespace wavetank
