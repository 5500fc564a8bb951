// Place and size are one word, so a process that is killed leaves either the old or the new ones.
#include "core/recording/recording_tail.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include <functional>

#include "core/base/bytes.h"
#include "core/base/text.h"
#include "core/process/private_files.h"

namespace wavetank {
namespace {

constexpr uint64_t kTailSizes = 1 << 20;

}  // namespace

std::unique_ptr<RecordingTail> RecordingTail::create(const std::string& recording, uint64_t place) {
    const std::string path = path_beside(recording);
    ::unlink(path.c_str());
    const int file = open_private_file(path, O_RDWR | O_EXCL);
    if (file < 0) return nullptr;
    void* const memory = ::posix_fallocate(file, 0, kBytes) == 0
                             ? ::mmap(nullptr, kBytes, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0)
                             : MAP_FAILED;
    const auto word = packed(place * kTailSizes);
    const bool ready = memory != MAP_FAILED && ::write(file, word.data(), word.size()) > 0;
    ::close(file);
    if (memory == MAP_FAILED) {
        ::unlink(path.c_str());
        return nullptr;
    }
    std::unique_ptr<RecordingTail> tail(new RecordingTail(path, static_cast<char*>(memory)));
    tail->place_ = place;
    return ready ? std::move(tail) : nullptr;
}

RecordingTail::~RecordingTail() {
    ::munmap(memory_, kBytes);
    ::unlink(path_.c_str());
}

void RecordingTail::publish() noexcept {
    __atomic_store_n(reinterpret_cast<uint64_t*>(memory_),
                     little_endian(place_ * kTailSizes + size_), __ATOMIC_RELEASE);
}

bool RecordingTail::add(std::string_view block) noexcept {
    if (sizeof(uint64_t) + size_ + block.size() > kBytes) return false;
    size_ += block.copy(memory_ + sizeof(uint64_t) + size_, block.size());
    publish();
    return true;
}

void RecordingTail::clear(uint64_t place) noexcept {
    place_ = place;
    size_ = 0;
    publish();
}

bool RecordingTail::rescue(const void* address) noexcept {
    const std::less<const void*> before;
    if (before(address, memory_) || !before(address, memory_ + kBytes)) return false;
    lost_ = true;
    return ::mmap(memory_, kBytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED,
                  -1, 0) != MAP_FAILED;
}

std::optional<RecordingTail::Content> RecordingTail::read(const std::string& recording) {
    const std::string bytes = read_file(path_beside(recording)).value_or("");
    Decoder in(bytes);
    const uint64_t word = in.u64();
    const std::string_view blocks = in.rest();
    if (!in.ok() || blocks.size() < word % kTailSizes) return std::nullopt;
    return Content{word / kTailSizes, std::string(blocks.substr(0, word % kTailSizes))};
}

}  // namespace wavetank
