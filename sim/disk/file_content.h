// The bytes of a simulated file. A range that was never written is a hole: it reads as zeros, and
// needs neither memory nor time. So a library may reserve large files.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace wavetank {

class FileContent {
 public:
    static constexpr uint64_t kBlockBytes = 64 << 10;

    FileContent() = default;
    explicit FileContent(std::string_view bytes) { write(0, bytes); }

    uint64_t size() const { return size_; }
    void resize(uint64_t size);
    // The file then reaches at least to the end of `bytes`, also if they are empty.
    void write(uint64_t offset, std::string_view bytes);
    // Copies what the file has of this range, and returns the number of bytes.
    std::size_t read(uint64_t offset, char* out, std::size_t size) const;
    std::string text(uint64_t offset = 0, uint64_t size = UINT64_MAX) const;
    // Inverts these bits of a byte. Requires that it is in the file.
    void flip(uint64_t place, uint8_t bits);

    bool operator==(const FileContent& other) const;

 private:
    // By their number. Zeros follow a block that is shorter than kBlockBytes. No block reaches
    // beyond `size_`.
    std::map<uint64_t, std::string> blocks_;
    uint64_t size_ = 0;
};

}  // namespace wavetank
