// The files of a library's server (library_server.h). A sync takes time. What is written meanwhile
// is visible, but becomes durable only with the next sync.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "sim/disk/disk_quality.h"
#include "sim/disk/sim_disk.h"
#include "sim/library/library_directory.h"

namespace wavetank {

class LibraryDisk {
 public:
    explicit LibraryDisk(uint64_t seed) : seed_(seed), disk_(seed) {}

    // A write at `place`, or the new size of the file.
    struct Change {
        std::string file;
        uint64_t place = 0;
        std::string bytes;
        bool cuts = false;
    };
    void change(Change change);
    // Requires that `from` exists.
    struct Rename {
        std::string from;
        std::optional<std::string> to;  // nothing: the file is removed
    };
    void change(Rename rename);
    // Syncs are done in their order.
    void begin_sync();
    // The oldest sync is done. Requires that there is one.
    void end_sync();
    // The same, but it has failed. The data that a crash could lose now is lost, and no later sync
    // stores it. Renames and removals stay unsynced.
    void fail_sync(CrashRule rule);

    struct Losses {
        // Files that lack writes, by their names before the crash.
        std::vector<std::string> written;
        std::vector<Rename> renames;
        std::vector<std::string> created;  // without any data
    };
    // `losses` may be null.
    void crash(CrashRule rule, Losses* losses = nullptr);
    // After a crash, nothing else is left.
    SimDisk::Contents durable_files() const;
    // The same, as a disk returns it that changes one byte. That is never in the last data of a
    // file, because nobody could tell it from a write that a crash has interrupted.
    SimDisk::Contents damaged_files(uint64_t chance) const;

 private:
    // The changes of a file since the last sync.
    struct Unsynced {
        uint64_t from;  // the lowest place
        bool has_data;  // false: they only cut the file, or filled it with zeros
    };
    struct Sync {};
    using Queued = std::variant<Sync, Change, Rename>;
    void carry_out(const Queued& queued);
    void carry_out(const Change& change);
    void drop_unnamed_inodes();
    void note_writes(const std::string& file, uint64_t from, bool stored);
    void lose_unsynced(CrashRule rule);
    std::vector<std::string> lose_and_name_unsynced(CrashRule rule);
    void next();
    void advance();

    uint64_t seed_;
    uint64_t draws_ = 0;
    LibraryDirectory directory_;
    SimDisk disk_;  // its files are the inodes, as are the keys of `unsynced_` and `writes_`
    // Empty, or it begins with the sync that is in progress.
    std::deque<Queued> queue_;
    std::map<std::string, Unsynced> unsynced_;
    std::vector<std::string> order_;  // the inode of each unsynced change; empty for a rename
    // Where the data of each sync begins that is still in the file. What is behind the last of
    // these places may look like a write that a crash has interrupted.
    std::map<std::string, std::set<uint64_t>> writes_;
};

}  // namespace wavetank
