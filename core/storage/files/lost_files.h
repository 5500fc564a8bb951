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

// Remembers which file of the operating system has this path now, if any.
class NamedFile {
 public:
    explicit NamedFile(std::string path);
    std::optional<Error> loss() const;
    bool is_shorter_than(int64_t bytes) const;

 private:
    std::string path_;
    std::optional<std::pair<uint64_t, uint64_t>> number_;  // device and inode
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
    bool are_gone(const std::function<bool(uint64_t offset, std::span<char> out)>& read);

 private:
    struct Sample {
        uint64_t offset = 0;
        std::string bytes;
    };
    std::array<Sample, 2> samples_;  // the newest first
};

Error overwritten_file(std::string_view path);

}  // namespace wavetank
