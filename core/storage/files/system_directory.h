// A directory of the operating system. Errors say what was tried on which file, and the system's
// reason. The directory must exist. It is kept open, so a rename of it lets no write fail.
#pragma once

#include <cstdint>
#include <string>

#include "core/storage/files/file_directory.h"

namespace wavetank {

class SystemDirectory : public FileDirectory {
 public:
    // `ReadOnly`: for somebody who only looks at the files, and may have no right to change them.
    enum class Access : uint8_t { ReadOnly, ReadAndWrite };
    explicit SystemDirectory(std::string path, Access access = Access::ReadAndWrite);
    SystemDirectory(const SystemDirectory&) = delete;
    SystemDirectory& operator=(const SystemDirectory&) = delete;
    ~SystemDirectory() override;

    Result<FileRef> open(const std::string& name) override;
    void fill(const std::string& name, uint64_t bytes, Zeros zeros) override;
    Result<std::vector<std::string>> list() override;
    std::optional<Error> remove(const std::string& name) override;
    std::optional<Error> sync() override;

 private:
    const std::string path_;
    const std::string real_path_;
    const int folder_;
    const Access access_;
};

}  // namespace wavetank
