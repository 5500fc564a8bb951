// Reads chunk by chunk, and compares the file's size and time after each.
#include "tools/applications/files/source.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>

#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {

Result<Source> Source::open(const std::string& path) {
    Result<LocalFile> file = path == "-" ? LocalFile(::dup(STDIN_FILENO), "the standard input")
                                         : LocalFile::open(path, O_RDONLY);
    if (!file.ok()) return file.error();
    if (S_ISDIR(file.value().status().st_mode)) return system_failure("read", path, EISDIR);
    return Source(std::move(file.value()));
}

Source::Source(LocalFile file)
    : file_(std::move(file)),
      opened_(file_.status()),
      in_place_(is_regular() && reported_size() > kChunkBytes &&
                ::lseek(file_.descriptor(), 0, SEEK_CUR) == 0) {}

Result<std::vector<ChunkPlace>> Source::scan(const std::function<void(uint64_t)>& progress) {
    std::vector<ChunkPlace> chunks;
    for (uint64_t offset = 0;; offset += kChunkBytes) {
        const Result<std::string> bytes = file_.read(kChunkBytes);
        if (!bytes.ok()) return bytes.error();
        if (auto changed = check_unchanged()) return *std::move(changed);
        const uint64_t size = bytes.value().size();
        if (size == 0 && offset > 0) return chunks;
        if (offset + size > kFileBytesMax || (in_place_ && reported_size() > kFileBytesMax)) {
            return Error{fmt::format("a file has at most {} bytes", kFileBytesMax)};
        }
        if (auto problem = keep(bytes.value(), offset)) return *std::move(problem);
        chunks.push_back({.chunk = name_of_chunk(bytes.value()), .offset = offset, .size = size});
        progress(offset + size);
        if (size < kChunkBytes) return chunks;
    }
}

std::optional<Error> Source::keep(const std::string& bytes, uint64_t offset) {
    if (in_place_) return std::nullopt;
    if (offset == 0) {
        first_ = bytes;
        return std::nullopt;
    }
    if (!copy_) {
        Result<LocalFile> made = LocalFile::temporary();
        if (!made.ok()) return made.error();
        copy_ = std::move(made.value());
    }
    return copy_->write(bytes, offset);
}

Result<std::string> Source::read(const ChunkPlace& place) const {
    if (in_place_) return file_.read(place.size, place.offset);
    if (place.offset == 0 || !copy_) return first_;
    return copy_->read(place.size, place.offset);
}

std::optional<Error> Source::check_unchanged() const {
    if (!is_regular()) return std::nullopt;
    const struct stat now = file_.status();
    if (now.st_size == opened_.st_size && now.st_mtim.tv_sec == opened_.st_mtim.tv_sec &&
        now.st_mtim.tv_nsec == opened_.st_mtim.tv_nsec) {
        return std::nullopt;
    }
    return Error{file_.path() + " has changed while it was read; start again"};
}

}  // namespace wavetank
