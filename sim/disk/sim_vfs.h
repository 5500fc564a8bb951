// Runs SQLite's own code on a simulated disk. This is a VFS of SQLite (sqlite3_vfs) whose files are
// in a SimDisk, so SQLite and the storage above it run unchanged. When the host crashes, every call
// of the disk fails. SQLite then returns errors in its normal way, and frees its memory.
//
// Locks and shared memory exist between the connections of this VFS. The first sync of an opened
// -journal or -wal file also syncs its directory, as SQLite's VFS for Unix does. Without that, a
// deleted journal could return after a crash and roll the database back.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "sim/disk/sim_disk.h"

namespace wavetank {

class SimVfs {
 public:
    // Registers the VFS with SQLite under `name`, which must be unique. The disk must outlive the
    // VFS, and the VFS all connections.
    SimVfs(SimDisk& disk, std::string name);
    SimVfs(const SimVfs&) = delete;
    SimVfs& operator=(const SimVfs&) = delete;
    ~SimVfs();
    const std::string& name() const { return name_; }

    // SQLite draws the salts of its write-ahead logs from one generator in the process. This call
    // makes them depend on `seed`. Each run calls it first, and a process makes one run at a time.
    static void seed_sqlite(uint64_t seed);

 private:
    friend struct SimVfsCalls;
    struct Registered;
    std::string name_;
    std::unique_ptr<Registered> registered_;
};

}  // namespace wavetank
