// GatheringVfs: a VFS for SQLite on top of another VFS. With it a transaction is a single write.
// SQLite writes its write-ahead log in pieces, two for each page. This VFS buffers them and writes
// them together when the file is synced. That is safe because nobody reads data before it is
// synced: with `synchronous` FULL, SQLite shows a transaction to other connections only after its
// sync. All other calls are passed through.
//
// It also counts the syncs of all files, because syncs limit the speed of a disk.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

namespace wavetank {

class GatheringVfs {
 public:
    // On top of the VFS that SQLite knows as `below` (empty: the system's), which must outlive this
    // one. Null if there is no VFS with that name. All connections that use it must be closed
    // before it is destroyed.
    static std::unique_ptr<GatheringVfs> over(const std::string& below);
    GatheringVfs(const GatheringVfs&) = delete;
    GatheringVfs& operator=(const GatheringVfs&) = delete;
    ~GatheringVfs();

    const std::string& name() const { return name_; }  // its name in SQLite
    uint64_t syncs() const;                            // so far; can be called from any thread
    // The path of a file that lacks what was written to it, or null. For the thread that writes.
    const char* overwritten() const;

 private:
    friend struct GatheringVfsCalls;
    struct Registered;
    explicit GatheringVfs(std::string name);
    std::string name_;
    std::unique_ptr<Registered> registered_;
};

}  // namespace wavetank
