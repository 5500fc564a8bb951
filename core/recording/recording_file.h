// RecordingFile: writes the recording of one start (format.h). No problem of it reaches the server:
// at the limit of size, or after an error, the recording ends and the log says so.
//
// It is never synced. What was flushed survives the process, but not a loss of
// power.
//
// A note in the server's data directory names the recording of the last start. Each start replaces
// or removes it. So a replay knows whether the data has changed between two recordings.
#pragma once

#include <array>
#include <cstdint>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "core/recording/format.h"
#include "core/recording/recording_tail.h"

namespace wavetank {

class RecordingFile {
 public:
    // If the data is on the same file system, this much stays free for it.
    static constexpr uint64_t kRoomForData = 256 << 20;

    struct Setup {
        std::string folder;
        std::string data;        // the server's data directory; this process must hold its lock
        uint64_t bytes_max = 0;  // of all recordings in the folder
        uint64_t id = 0;         // see RecordingHead
        std::string build;       // see RecordedStart
        std::function<void(const std::string&)> log;
    };
    // Makes the folder. An error if nothing can be recorded there; a full disk is no error.
    static std::optional<Error> prepare(const std::string& folder);
    // For a start from this data that is not recorded, or whose data is new.
    static void forget_last_start(const std::string& data);

    explicit RecordingFile(Setup setup);
    ~RecordingFile();
    RecordingFile(const RecordingFile&) = delete;
    RecordingFile& operator=(const RecordingFile&) = delete;

    // False after its end. Then all that is put is dropped.
    bool on() const { return file_ >= 0; }
    const std::string& build() const { return setup_.build; }

    void byte(uint8_t value) {
        *room(1) = static_cast<char>(value);
        ++used_;
    }
    void number(uint64_t value) {
        constexpr std::size_t kNumberBytesMax = 10;
        char* const first = room(kNumberBytesMax);
        char* next = first;
        for (; value >= 0x80; value >>= 7) *next++ = static_cast<char>(value | 0x80);
        *next++ = static_cast<char>(value);
        used_ += static_cast<std::size_t>(next - first);
    }
    void word(uint64_t value) {
        std::memcpy(room(sizeof(value)), packed(value).data(), sizeof(value));
        used_ += sizeof(value);
    }
    // Without their size.
    void bytes(std::string_view value);

    void flush();
    // These two are for a signal handler. See RecordingTail::rescue.
    void flush_before_death() noexcept;
    bool rescue(const void* address) noexcept { return tail_ && tail_->rescue(address); }
    // Ends the recording; the server goes on.
    void give_up(RecordingEnd end, const std::string& why);

 private:
    char* room(std::size_t size) {
        if (block_.size() - used_ < size) flush();
        return block_.data() + used_;
    }
    void create();
    void leave_note();
    bool leaves_room_for_data();
    bool fits() const;
    bool write_block() noexcept;
    void reserve(uint64_t end) noexcept;
    bool append(std::string_view blocks) noexcept;
    bool append_tail() noexcept;
    void close(RecordingEnd end);

    const Setup setup_;
    std::string path_;
    int file_ = -1;
    RecordingHead head_;
    uint64_t others_bytes_ = 0;  // of the other files in the folder
    uint64_t size_ = 0;
    uint64_t reserved_ = 0;                // the file system has set space aside up to here
    std::unique_ptr<RecordingTail> tail_;  // without it, each block is written at once
    bool shares_disk_ = false;
    uint64_t next_look_ = 0;  // the size at which the free space is looked at again
    std::array<char, kRecordingBlockHeadBytes + kRecordingBlockBytesMax> block_;
    std::size_t used_ = kRecordingBlockHeadBytes;
};

}  // namespace wavetank
