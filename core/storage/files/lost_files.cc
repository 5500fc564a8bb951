// Opens no file: closing it would release SQLite's locks.
#include "core/storage/files/lost_files.h"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <filesystem>

namespace wavetank {
namespace {

std::optional<std::pair<uint64_t, uint64_t>> number_of_file(const std::string& path,
                                                            int folder = AT_FDCWD) {
    struct stat about {};
    if (::fstatat(folder, path.c_str(), &about, 0) != 0) return std::nullopt;
    return std::pair<uint64_t, uint64_t>(about.st_dev, about.st_ino);
}

}  // namespace

std::string real_path_of(const std::string& path) {
    std::error_code failure;
    const std::string real = std::filesystem::canonical(path, failure);
    return failure ? path : real;
}

NamedFile::NamedFile(const std::string& path) : number_(number_of_file(path)) {
    const std::filesystem::path file = path;
    paths_ = {.given = path, .real = real_path_of(file.parent_path()) / file.filename()};
}

NamedFile::NamedFile(Paths paths, int folder)
    : paths_(std::move(paths)),
      number_(number_of_file(std::filesystem::path(paths_.given).filename(), folder)) {}

std::optional<Error> NamedFile::loss(std::string_view advice) {
    if (!number_) return std::nullopt;
    const auto is_missing = [] { return errno == ENOENT || errno == ENOTDIR; };
    auto now = number_of_file(paths_.given);
    if (!now && is_missing()) now = number_of_file(paths_.real);
    if (now) {
        problem_ = now == number_ ? nullptr : " was replaced by another file. ";
    } else if (is_missing()) {
        problem_ = " was deleted or renamed. ";
    }
    if (problem_ == nullptr) return std::nullopt;
    return Error{paths_.given + problem_ + std::string(advice)};
}

bool NamedFile::is_shorter_than(int64_t bytes) const {
    struct stat about {};
    return (::stat(paths_.given.c_str(), &about) == 0 ||
            ::stat(paths_.real.c_str(), &about) == 0) &&
           about.st_size < bytes;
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
        are_gone_ |= !found.empty() && read(sample.offset, found) && found != sample.bytes;
    }
    if (!samples_[0].bytes.empty()) samples_[1] = std::exchange(samples_[0], {});
    return are_gone_;
}

Error overwritten_file(std::string_view path) {
    return Error{std::string(path) + " was overwritten, or replaced by an older copy"};
}

}  // namespace wavetank
