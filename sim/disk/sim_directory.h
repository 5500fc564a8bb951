// The files of a SimDisk for the production log (core/storage/log_files.h).
#pragma once

#include <string>

#include "core/storage/files/file_directory.h"
#include "sim/disk/sim_disk.h"

namespace wavetank {

class SimDirectory final : public FileDirectory {
 public:
    // The disk must outlive the directory and its files.
    SimDirectory(SimDisk& disk, const std::string& path) : disk_(disk), prefix_(path + "/") {}

    Result<FileRef> open(const std::string& name) override;
    void fill(const std::string& name, uint64_t bytes, Zeros zeros) override;
    Result<std::vector<std::string>> list() override;
    std::optional<Error> remove(const std::string& name) override;
    std::optional<Error> sync() override;

 private:
    SimDisk& disk_;
    const std::string prefix_;
};

}  // namespace wavetank
