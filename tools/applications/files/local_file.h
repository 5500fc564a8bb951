// LocalFile: an open file, pipe or device of this host. Its errors name the path and the system's
// reason.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

// "cannot WHAT PATH: reason"
Error system_failure(std::string_view what, const std::string& path, int reason);

class LocalFile {
 public:
    // With the flags of open(2).
    static Result<LocalFile> open(const std::string& path, int flags);
    // A file without a name, in $TMPDIR or /var/tmp.
    static Result<LocalFile> temporary();
    // Owns the descriptor.
    LocalFile(int descriptor, std::string path) : descriptor_(descriptor), path_(std::move(path)) {}
    LocalFile(LocalFile&& other) noexcept;
    LocalFile& operator=(LocalFile&& other) noexcept;
    ~LocalFile();

    int descriptor() const { return descriptor_; }
    const std::string& path() const { return path_; }
    struct stat status() const;
    // Returns fewer bytes only at the end. Without an offset, these two use the present position.
    Result<std::string> read(uint64_t count, std::optional<uint64_t> offset = {}) const;
    std::optional<Error> write(std::string_view bytes, std::optional<uint64_t> offset = {}) const;

 private:
    int descriptor_;
    std::string path_;
};

}  // namespace wavetank
