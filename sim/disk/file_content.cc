#include "sim/disk/file_content.h"

#include <algorithm>

#include "core/base/check.h"

namespace wavetank {

void FileContent::resize(uint64_t size) {
    size_ = size;
    blocks_.erase(blocks_.upper_bound(size / kBlockBytes), blocks_.end());
    const auto last = blocks_.find(size / kBlockBytes);
    if (last != blocks_.end() && last->second.size() > size % kBlockBytes)
        last->second.resize(size % kBlockBytes);
}

void FileContent::write(uint64_t offset, std::string_view bytes) {
    size_ = std::max(size_, offset + bytes.size());
    while (!bytes.empty()) {
        const uint64_t at = offset % kBlockBytes;
        const std::string_view part = bytes.substr(0, kBlockBytes - at);
        std::string& block = blocks_[offset / kBlockBytes];
        if (block.size() < at) block.resize(at);
        block.replace(at, part.size(), part);
        offset += part.size();
        bytes.remove_prefix(part.size());
    }
}

std::size_t FileContent::read(uint64_t offset, char* out, std::size_t size) const {
    const uint64_t all = std::min<uint64_t>(size, size_ - std::min(offset, size_));
    for (uint64_t done = 0; done < all;) {
        const uint64_t at = (offset + done) % kBlockBytes;
        const uint64_t part = std::min(all - done, kBlockBytes - at);
        const auto block = blocks_.find((offset + done) / kBlockBytes);
        const bool has_data = block != blocks_.end() && at < block->second.size();
        const uint64_t copied = has_data ? block->second.copy(out + done, part, at) : 0;
        std::fill_n(out + done + copied, part - copied, '\0');
        done += part;
    }
    return all;
}

std::string FileContent::text(uint64_t offset, uint64_t size) const {
    std::string bytes(std::min(size, size_ - std::min(offset, size_)), '\0');
    read(offset, bytes.data(), bytes.size());
    return bytes;
}

void FileContent::flip(uint64_t place, uint8_t bits) {
    CHECK(place < size_);
    write(place, std::string(1, static_cast<char>(text(place, 1)[0] ^ bits)));
}

bool FileContent::operator==(const FileContent& other) const {
    const auto is_same = [&](const auto& block) {
        const uint64_t offset = block.first * kBlockBytes;
        return text(offset, block.second.size()) == other.text(offset, block.second.size());
    };
    return size_ == other.size_ && std::ranges::all_of(blocks_, is_same) &&
           std::ranges::all_of(other.blocks_, is_same);
}

}  // namespace wavetank
