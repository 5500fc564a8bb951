// A sync of an open file does not prove that the next start finds the data. These classes notice
// that a file has lost its name, or that an older copy was written over it.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/result.h"

namespace wavetank {

// The absolute path without symbolic links; `path` itself if there is none.
std::string real_path_of(const std::string& path);

// Remembers which file of the operating system has this path now, if any. If only a symbolic link
// to its folder is missing later, the file is still in its place.
class NamedFile {
 public:
    struct Paths {
        std::string given;
        std::string real;  // without links to its folder
    };
    explicit NamedFile(const std::string& path);
    // For a file in this open folder, which may have lost its name already.
    NamedFile(Paths paths, int folder);
    // It ends when the file is back. The message ends with `advice`.
    std::optional<Error> loss(
        std::string_view advice = "The server goes on if the same file comes back");
    bool is_shorter_than(int64_t bytes) const;

 private:
    Paths paths_;
    std::optional<std::pair<uint64_t, uint64_t>> number_;  // device and inode
    const char* problem_ = nullptr;                        // at the last look that had a result
};

// The first bytes of the last write to a file, and of the last one before the previous look. A
// newer write may have followed the older copy.
class WriteSamples {
 public:
    // Enough for a header with a checksum.
    static constexpr std::size_t kHeadBytes = 64;

    // Before a write, because one that fails may have changed these bytes, too.
    void forget(uint64_t offset, uint64_t size);
    void wrote(uint64_t offset, std::string_view head);
    // `read` fills its zeroed buffer as far as the file reaches. False if the disk refuses.
    // Once true, it stays so.
    bool are_gone(const std::function<bool(uint64_t offset, std::span<char> out)>& read);

 private:
    struct Sample {
        uint64_t offset = 0;
        std::string bytes;
    };
    std::array<Sample, 2> samples_;  // the newest first
    bool are_gone_ = false;
};

Error overwritten_file(std::string_view path);

}  // namespace wavetank
