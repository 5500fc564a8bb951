// RecordingTail: the newest blocks of a recording, in a small file that is mapped into memory. They
// survive the process there, without a system call for each turn. The file is beside the recording:
//
//   byte 0   u64  2^20 times the place of the first block in the recording, plus the size of all
//        8   ...  the blocks
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace wavetank {

class RecordingTail {
 public:
    static constexpr std::size_t kBytes = 256 << 10;
    static std::string path_beside(const std::string& recording) { return recording + ".tail"; }

    // Null if the system does not allow it. The first block belongs at `place`.
    static std::unique_ptr<RecordingTail> create(const std::string& recording, uint64_t place);
    // Removes the file.
    ~RecordingTail();
    RecordingTail(const RecordingTail&) = delete;
    RecordingTail& operator=(const RecordingTail&) = delete;

    // False if it has no room.
    bool add(std::string_view block) noexcept;
    std::string_view blocks() const { return {memory_ + sizeof(uint64_t), size_}; }
    // The recording has all blocks now, and ends at `place`.
    void clear(uint64_t place) noexcept;

    // For the handler of SIGBUS, which comes if the disk is full or somebody has shortened the
    // file. If `address` is in the mapping, replaces that by plain memory, and returns true.
    bool rescue(const void* address) noexcept;
    // After that, the blocks are gone.
    bool lost() const { return lost_; }

    struct Content {
        uint64_t place = 0;
        std::string blocks;
    };
    // Nothing if it is missing or too short. If its server runs, read the size of the recording
    // after this: the blocks are only valid if they reach further.
    static std::optional<Content> read(const std::string& recording);

 private:
    RecordingTail(std::string path, char* memory) : path_(std::move(path)), memory_(memory) {}
    void publish() noexcept;

    const std::string path_;
    char* const memory_;
    uint64_t place_ = 0;
    std::size_t size_ = 0;
    std::atomic<bool> lost_ = false;
};

}  // namespace wavetank
