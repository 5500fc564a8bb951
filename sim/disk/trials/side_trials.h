// Side trials: operations that few runs have are tried on a copy of a sound disk. The result is
// judged, and the copy is thrown away, so the run stays as it is.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/storage/store.h"
#include "sim/disk/sim_disk.h"
#include "sim/disk/sim_vfs.h"
#include "sim/storage/storage_defect.h"

namespace wavetank {

class SideTrial {
 public:
    // What a server's settings say about its data.
    struct Settings {
        uint64_t cluster = 0;
        bool log_files = false;
    };
    using Opened = Result<std::unique_ptr<Store>>;
    struct Setup {
        ServerId server;
        Settings settings;
        std::function<Opened(SimDisk& disk, const std::string& vfs, const Settings& settings)> open;
        Recovered written;  // the state in the files
        uint64_t seed = 0;
    };
    SideTrial(Setup setup, const SimDisk::Contents& files);

    // Each returns what the storage has done wrong. Only one of them may be called, and only once.
    // A start without this file must be refused, or find everything.
    std::optional<StorageDefect> lose_file(const std::string& name);
    // The power fails during a start, which may move the log into files or back. The next start
    // must find everything.
    std::optional<StorageDefect> interrupt_start(bool moves_log);
    // The power fails during a disaster recovery. The disk must then be that of the old cluster or
    // that of the new one.
    std::optional<StorageDefect> interrupt_recovery();

 private:
    Result<Recovered> start(const Settings& settings);
    // The power fails at one of the next `calls` calls that change the disk, or after `work`.
    // Returns true in the second case.
    bool interrupt(uint64_t calls, const std::function<void()>& work);
    std::optional<StorageDefect> judge(const std::string& trial, const Result<Recovered>& found,
                                       const Recovered& expected) const;

    const Setup setup_;
    SimDisk disk_;
    const SimVfs vfs_;
    std::vector<std::string> calls_;  // of the interrupted work, in words
};

}  // namespace wavetank
