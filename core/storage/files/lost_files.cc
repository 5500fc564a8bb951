// Opens no file: closing it would release SQLite's locks.
#include "core/storage/files/lost_files.h"

#include <sys/stat.h>

#include <cerrno>

namespace wavetank {
namespace {

std::optional<std::pair<uint64_t, uint64_t>> number_of_file(const std::string& path) {
    struct stat about {};
    if (::stat(path.c_str(), &about) != 0) return std::nullopt;
    return std::pair<uint64_t, uint64_t>(about.st_dev, about.st_ino);
}

}  // namespace

NamedFile::NamedFile(std::string path) : path_(std::move(path)), number_(number_of_file(path_)) {}

std::optional<Error> NamedFile::loss() const {
    const auto now = number_of_file(path_);
    if (!number_ || now == number_) return std::nullopt;
    if (now) return Error{path_ + " was replaced by another file"};
    if (errno != ENOENT && errno != ENOTDIR) return std::nullopt;
    return Error{path_ + " was deleted or renamed"};
}

bool NamedFile::is_shorter_than(int64_t bytes) const {
    struct stat about {};
    return ::stat(path_.c_str(), &about) == 0 && about.st_size < bytes;
}

void WriteSamples::forget(uint64_t offset, uint64_t size) {
    for (Sample& sample : samples_) {
        if (sample.offset < offset + size && offset < sample.offset + sample.bytes.size())
            sample.bytes.clear();
    }
}

void WriteSamples::wrote(uint64_t offset, std::string_view head) {
    if (head.find_first_not_of('\0') == std::string_view::npos) return;  // any copy may have these
    samples_[0].offset = offset;
    samples_[0].bytes = head;
}

bool WriteSamples::are_gone(const std::function<bool(uint64_t, std::span<char>)>& read) {
    for (const Sample& sample : samples_) {
        std::string found(sample.bytes.size(), '\0');
        if (!found.empty() && read(sample.offset, found) && found != sample.bytes) return true;
    }
    if (!samples_[0].bytes.empty()) samples_[1] = std::exchange(samples_[0], {});
    return false;
}

Error overwritten_file(std::string_view path) {
    return Error{std::string(path) + " was overwritten, or replaced by an older copy"};
}

}  // namespace wavetank
