// The directory of a running server: new files are made by a thread of their own, so
// no commit has to wait for that.
#pragma once

#include <future>
#include <map>
#include <string>

#include "core/storage/files/system_directory.h"

namespace wavetank {

class FillingDirectory final : public SystemDirectory {
 public:
    using SystemDirectory::SystemDirectory;
    // Waits until the file is filled.
    Result<FileRef> open(const std::string& name) override;
    void fill(const std::string& name, uint64_t bytes, Zeros zeros) override;
    // Waits until all files are filled, so that no other one appears afterwards.
    Result<std::vector<std::string>> list() override;

 private:
    std::map<std::string, std::future<void>> filling_;  // by name
};

}  // namespace wavetank
