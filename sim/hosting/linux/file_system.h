// The files and folders of one simulated server, across its crashes.
//
// A sync covers one file or one folder, and only the changes before its beginning. A file's sync
// does not cover its name (unsynced_names.h). Times and permissions survive every crash.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "sim/disk/disk_quality.h"
#include "sim/hosting/linux/inode.h"
#include "sim/hosting/linux/unsynced_names.h"

namespace wavetank {

class FileSystem {
 public:
    // It begins with the empty folder /data, the usual folders of Linux, and some devices in /dev.
    FileSystem(LinuxHost& host, const LinuxOptions& options);
    ~FileSystem();
    FileSystem(const FileSystem&) = delete;
    FileSystem& operator=(const FileSystem&) = delete;

    const InodeRef& root();
    // Requires that no system call has been made yet.
    const InodeRef& first_working_folder() const {
        return root_->entries.find(kWorkingFolder)->second;
    }
    const LinuxOptions& options() const { return options_; }
    // A file or folder without a name.
    InodeRef make_inode(mode_t mode, bool is_in_memory);
    // Adds what the machine provides. That needs no sync, and changes the number of no other inode.
    static Inode& provide(Inode& folder, const std::string& name, mode_t mode, bool is_in_memory);
    struct stat status_of(const Inode& inode) const;
    // One of its absolute paths; empty if it has none.
    std::string path_of(const Inode& inode) const;
    uint64_t power_cuts() const { return power_cuts_; }
    // About what its files hold, also those in memory, and those that a power cut may bring back.
    uint64_t bytes_of_files() const { return *bytes_of_files_; }

    // These return a negative errno if the disk fails, and then change nothing. A write to a disk
    // that fills up is short.
    //
    // Replaces what has the name `to`. Requires that Linux would allow the change.
    long change_name(const UnsyncedNames::Change& change);
    long read(Inode& file, uint64_t offset, std::span<char> to);
    long write(Inode& file, uint64_t offset, std::string_view bytes);
    long resize(Inode& file, uint64_t size);

    // Of all files and folders if `inode` is null. Returns the number of the sync.
    uint64_t begin_sync(const InodeRef& inode);
    // Of the pages that have a byte of these ranges, and of the sizes of their files.
    struct Range {
        InodeRef file;
        uint64_t begin = 0;
        uint64_t end = UINT64_MAX;
    };
    uint64_t begin_sync_of(std::vector<Range> ranges);
    // Ends the oldest sync, and returns its number.
    uint64_t end_sync(bool fails, CrashRule rule);

    // The server waits for its disk, but its code runs ahead. A crash before the end of the pause
    // undoes all later changes. Pauses end in their order.
    void begin_pause();
    void end_pause() { pauses_.pop_front(); }

    // Gives the file its mirror. False if the real machine has no memory or descriptor left.
    bool make_mirror(Inode& file);
    // Writes what mappings have changed in this range.
    void take_from_mirror(Inode& file, uint64_t offset = 0, uint64_t size = UINT64_MAX);

    // The process has died, and the page cache stays: the next one reads all that was written, but
    // a later power cut can still lose it. Requires that no file is open.
    void end_process();
    // A power cut, also after end_process. Returns what is lost, in words. Requires that no file is
    // open.
    std::vector<std::string> crash(CrashRule rule);
    // Until the next crash, one byte of a file reads changed. It is never in the last data of its
    // file, because nobody could tell that from a write that a crash has interrupted.
    void damage(uint64_t chance);

 private:
    struct Sync {
        std::vector<Range> ranges;
        uint64_t until = 0;  // it covers the changes up to this number
        bool covers_names = false;
        InodeRef folder = {};  // of those names; null: all
    };
    struct Pause {
        uint64_t last = 0;                // change before it
        std::set<InodeRef> changed = {};  // before the next pause; their order has no effect
    };
    void provide_usual_folders();
    void provide_folders_above(const std::string& path);
    void undo_paused_changes();
    static void show(const UnsyncedNames::Change& change);
    // Calls `visit` for all that the folder shows, also below it, with each one's folder and name.
    template <class Visit>
    static void visit_below(Inode& folder, const Visit& visit);
    void record(Inode& file, SimDisk::File::Change change);
    // Stores the changes up to this number, or what `failure` leaves of them.
    void store(const Range& range, uint64_t until, std::optional<CrashRule> failure = std::nullopt);
    uint64_t room_on_full_disk(const Inode& file, uint64_t offset, uint64_t size);
    // Returns true if the file looks different afterwards.
    bool lose_unsynced(Inode& file, CrashRule rule);
    void close_mirrors();

    LinuxHost& host_;
    const LinuxOptions options_;
    SimDisk disk_;  // decides which sectors a crash keeps
    uint64_t draws_ = 0;
    uint64_t kept_until_ = 0;  // the last change that a crash with CrashRule::InOrder has kept
    uint64_t power_cuts_ = 0;
    uint64_t inodes_ = 0;
    uint64_t inodes_in_memory_ = 0;
    const std::shared_ptr<uint64_t> bytes_of_files_ = std::make_shared<uint64_t>();
    InodeRef root_;
    bool has_usual_folders_ = false;
    UnsyncedNames names_;
    std::deque<Sync> syncs_;
    std::deque<Pause> pauses_;
    uint64_t syncs_ended_ = 0;
    std::vector<InodeRef> mirrored_;
    bool has_filled_up_ = false;  // a write has taken the last free blocks of the disk
    InodeRef damaged_;            // may be null
};

}  // namespace wavetank
