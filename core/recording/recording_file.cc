// Blocks collect in the tail, and are appended to the file when that is full.
#include "core/recording/recording_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <system_error>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "core/process/private_files.h"
#include "core/wire/crc32c.h"

namespace wavetank {
namespace {

constexpr uint64_t kBytesBetweenLooks = 4 << 20;
constexpr uint64_t kReservedAtOnce = 2 << 20;
static_assert(kRecordingBlockBytesMax * 2 < RecordingTail::kBytes);

// It has the id as u64, and then the path.
std::string note_in(const std::string& data) {
    return data + "/last_recording";
}

std::string last_error() {
    return std::generic_category().message(errno);
}

bool write_at(int file, std::string_view bytes, uint64_t offset) noexcept {
    while (!bytes.empty()) {
        const ssize_t count =
            ::pwrite(file, bytes.data(), bytes.size(), static_cast<off_t>(offset));
        if (count < 0 && errno == EINTR) continue;
        if (count <= 0) return false;
        bytes.remove_prefix(static_cast<std::size_t>(count));
        offset += static_cast<uint64_t>(count);
    }
    return true;
}

uint64_t size_or_zero(const std::filesystem::path& path) {
    std::error_code error;
    const uint64_t size = std::filesystem::file_size(path, error);
    return error ? 0 : size;
}

// Also the space that is set aside.
uint64_t space_of(const std::filesystem::path& path) {
    constexpr uint64_t kBytesOfBlock = 512;
    const uint64_t size = size_or_zero(path);
    struct stat file = {};
    if (size < kReservedAtOnce || ::stat(path.c_str(), &file) != 0) return size;
    return std::max(size, static_cast<uint64_t>(file.st_blocks) * kBytesOfBlock);
}

}  // namespace

std::optional<Error> RecordingFile::prepare(const std::string& folder) {
    std::error_code error;
    std::filesystem::path part;
    for (const std::filesystem::path& name : std::filesystem::path(folder)) {
        part /= name;
        if (!error && !create_private_folder(part) && errno != EEXIST)
            error.assign(errno, std::generic_category());
    }
    if (!error && !std::filesystem::is_directory(folder, error))
        error = std::make_error_code(std::errc::not_a_directory);
    if (!error && ::access(folder.c_str(), R_OK | W_OK | X_OK) != 0) {
        error.assign(errno, std::generic_category());
    }
    if (!error || error.value() == ENOSPC || error.value() == EDQUOT) return std::nullopt;
    return Error{fmt::format("cannot record in '{}': {}", folder, error.message())};
}

void RecordingFile::forget_last_start(const std::string& data) {
    ::unlink(note_in(data).c_str());
}

RecordingFile::RecordingFile(Setup setup) : setup_(std::move(setup)) {
    const std::string note = read_file(note_in(setup_.data)).value_or("");
    Decoder last(note);
    head_.id = setup_.id;
    head_.follows = last.u64();
    head_.follows_bytes = size_or_zero(last.rest());
    const std::string boot = read_file("/proc/sys/kernel/random/boot_id").value_or("");
    head_.boot = boot.empty() ? 0 : hash_bytes(boot);
    create();
    if (!on()) return;
    setup_.log(fmt::format("records its inputs in {}", path_));
    leave_note();
}

RecordingFile::~RecordingFile() {
    flush();
    close(RecordingEnd::Stopped);
}

void RecordingFile::create() {
    uint64_t number = 0;
    std::error_code error;
    for (std::filesystem::directory_iterator file(setup_.folder, error), end; file != end;
         file.increment(error)) {
        const uint64_t its = number_of_recording(file->path().filename().string());
        if (its != 0) {
            others_bytes_ += space_of(file->path()) +
                             size_or_zero(RecordingTail::path_beside(file->path().string()));
        }
        number = std::max(number, its);
    }
    if (others_bytes_ + RecordingHead::kBytes > setup_.bytes_max) {
        return give_up(RecordingEnd::Limit, "the folder has reached its limit (--record-limit)");
    }
    // Another server may use the same folder.
    do {
        path_ = setup_.folder + "/" + name_of_recording(++number);
        file_ = open_private_file(path_, O_WRONLY | O_EXCL);
    } while (file_ < 0 && errno == EEXIST);
    if (file_ < 0) return give_up(RecordingEnd::Failed, last_error());
    // The last bytes of the limit are better used for blocks.
    if (setup_.bytes_max - others_bytes_ >= 4 * RecordingTail::kBytes) {
        tail_ = RecordingTail::create(path_, RecordingHead::kBytes);
    }
    head_.has_tail = tail_ != nullptr;
    if (!append(encode(head_))) return give_up(RecordingEnd::Failed, last_error());
    struct stat ours = {};
    struct stat data = {};
    shares_disk_ = ::fstat(file_, &ours) == 0 && ::stat(setup_.data.c_str(), &data) == 0 &&
                   ours.st_dev == data.st_dev;
}

void RecordingFile::leave_note() {
    std::error_code error;
    const std::string note =
        Encoder().u64(head_.id).rest(std::filesystem::absolute(path_, error).string()).take();
    // A server that is killed now must leave the old note or the new one, or the replay has a gap.
    const std::string draft = note_in(setup_.data) + ".new";
    if (!write_private_file(draft, note) &&
        ::rename(draft.c_str(), note_in(setup_.data).c_str()) == 0)
        return;
    ::unlink(draft.c_str());
    forget_last_start(setup_.data);
}

void RecordingFile::bytes(std::string_view value) {
    while (!value.empty()) {
        char* const first = room(1);
        const std::size_t count = value.copy(first, block_.size() - used_);
        used_ += count;
        value.remove_prefix(count);
    }
}

bool RecordingFile::leaves_room_for_data() {
    if (!shares_disk_ || size_ < next_look_) return true;
    next_look_ = size_ + kBytesBetweenLooks;
    struct statvfs disk = {};
    return ::fstatvfs(file_, &disk) != 0 || disk.f_bavail * disk.f_frsize >= kRoomForData;
}

// Leaves room for the head of the next start, which can then say that it was not recorded.
bool RecordingFile::fits() const {
    const uint64_t of_tail = tail_ ? RecordingTail::kBytes + tail_->blocks().size() : 0;
    return others_bytes_ + size_ + of_tail + used_ + RecordingHead::kBytes <= setup_.bytes_max;
}

// Writing into space that is set aside takes half the time. A crash leaves the rest of it unused.
void RecordingFile::reserve(uint64_t end) noexcept {
    if (end <= reserved_ || size_ < kReservedAtOnce) return;
    if (others_bytes_ + RecordingTail::kBytes + end + kReservedAtOnce > setup_.bytes_max) return;
    reserved_ = end + kReservedAtOnce;
    ::fallocate(file_, FALLOC_FL_KEEP_SIZE, static_cast<off_t>(size_),
                static_cast<off_t>(reserved_ - size_));
}

bool RecordingFile::append(std::string_view blocks) noexcept {
    reserve(size_ + blocks.size());
    if (!write_at(file_, blocks, size_)) return false;
    size_ += blocks.size();
    return true;
}

bool RecordingFile::append_tail() noexcept {
    if (!tail_) return true;
    if (tail_->lost() || !append(tail_->blocks())) return false;
    tail_->clear(size_);
    return true;
}

bool RecordingFile::write_block() noexcept {
    const std::string_view block(block_.data(), used_);
    const std::string_view content = block.substr(kRecordingBlockHeadBytes);
    const auto size = static_cast<uint16_t>(content.size());
    std::ranges::copy(packed(size, static_cast<uint16_t>(~size), crc32c(content)), block_.begin());
    if (!tail_) return append(block);
    if (tail_->add(block)) return !tail_->lost();
    return append_tail() && tail_->add(block);
}

void RecordingFile::flush() {
    if (on() && used_ > kRecordingBlockHeadBytes) {
        if (!fits()) {
            give_up(RecordingEnd::Limit, "it has reached its limit (--record-limit)");
        } else if (!leaves_room_for_data()) {
            give_up(RecordingEnd::Failed,
                    fmt::format("less than {} MiB are free for the data", kRoomForData >> 20));
        } else if (!write_block()) {
            const bool lost = tail_ && tail_->lost();
            give_up(RecordingEnd::Failed, lost ? "its tail cannot be written" : last_error());
        }
    }
    used_ = kRecordingBlockHeadBytes;
}

void RecordingFile::flush_before_death() noexcept {
    if (on() && used_ > kRecordingBlockHeadBytes && fits()) write_block();
}

void RecordingFile::give_up(RecordingEnd end, const std::string& why) {
    forget_last_start(setup_.data);
    close(end);
    setup_.log(fmt::format("the recording in {} ends, and the server goes on without it: {}",
                           setup_.folder, why));
}

// The head is written in its old place, which needs no free space.
void RecordingFile::close(RecordingEnd end) {
    if (!on()) return;
    head_.end = append_tail() ? end : RecordingEnd::Failed;
    head_.final_bytes = size_;
    write_at(file_, encode(head_), 0);
    if (reserved_ > size_) static_cast<void>(::ftruncate(file_, static_cast<off_t>(size_)) == 0);
    ::close(std::exchange(file_, -1));
    tail_.reset();
}

}  // namespace wavetank
