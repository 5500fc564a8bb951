#include "tools/applications/files/target.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <cstdio>
#include <filesystem>

#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kPartEnding = ".part";

std::string part_of(const fs::path& target) {
    std::string name = target.filename();
    if (name.size() + kPartEnding.size() > NAME_MAX) name = name_of_chunk(name);
    return target.parent_path() / name.append(kPartEnding);
}

}  // namespace

Result<FileDestination> destination_of(const WantedFile& wanted) {
    std::error_code unknown;  // follow_links reports it
    if (!wanted.path.empty() && !fs::is_directory(wanted.path, unknown)) {
        return follow_links(wanted.path);
    }
    const fs::path last = fs::path(wanted.name).filename();
    if (last.empty() || last == "." || last == "..") {
        return Error{fmt::format("'{}' does not end with a file's name; give a PATH", wanted.name)};
    }
    return follow_links(fs::path(wanted.path.empty() ? "." : wanted.path) / last);
}

Result<std::unique_ptr<PartFile>> PartFile::open(const std::string& target) {
    const std::string path = part_of(target);
    struct stat status {};
    if (::lstat(path.c_str(), &status) == 0 && (!S_ISREG(status.st_mode) || status.st_nlink > 1)) {
        return Error{fmt::format("{} is in the way, and is no plain file; remove it", path)};
    }
    Result<LocalFile> file = LocalFile::open(path, O_RDWR | O_CREAT | O_NOFOLLOW);
    if (!file.ok()) return file.error();
    // The new content is as private as the old one.
    if (::stat(target.c_str(), &status) == 0) {
        ::fchmod(file.value().descriptor(), (status.st_mode & ACCESSPERMS) | S_IRUSR | S_IWUSR);
    }
    return std::make_unique<PartFile>(std::move(file.value()), target);
}

PartFile::PartFile(LocalFile file, std::string target)
    : file_(std::move(file)), target_(std::move(target)), stays_(file_.status().st_size > 0) {}

PartFile::~PartFile() {
    if (!stays_) ::unlink(file_.path().c_str());
}

std::optional<Error> PartFile::finish(uint64_t size) {
    // An older part may have been longer.
    const int part = file_.descriptor();
    if (::ftruncate(part, static_cast<off_t>(size)) != 0 || ::fsync(part) != 0) {
        return system_failure("write", file_.path(), errno);
    }
    struct stat old {};
    const bool exists = ::lstat(target_.c_str(), &old) == 0;
    if (exists && !S_ISREG(old.st_mode)) return Error{target_ + " is no longer a regular file"};
    if (exists && (old.st_nlink > 1 || ::fchown(part, old.st_uid, old.st_gid) != 0))
        return copy_to_target(size);
    if (exists) ::fchmod(part, old.st_mode & ACCESSPERMS);
    if (std::rename(file_.path().c_str(), target_.c_str()) != 0) {
        return errno == EBUSY ? copy_to_target(size) : system_failure("write", target_, errno);
    }
    stays_ = true;  // there is nothing to remove
    return std::nullopt;
}

// For a file with further names or another owner, or a mount point: a rename would change that.
std::optional<Error> PartFile::copy_to_target(uint64_t size) {
    const Result<LocalFile> target = LocalFile::open(target_, O_WRONLY | O_TRUNC | O_NOFOLLOW);
    if (!target.ok()) return target.error();
    for (uint64_t offset = 0; offset < size; offset += kChunkBytes) {
        const Result<std::string> bytes = file_.read(kChunkBytes, offset);
        if (!bytes.ok()) return bytes.error();
        if (auto problem = target.value().write(bytes.value())) return problem;
    }
    if (::fsync(target.value().descriptor()) != 0) return system_failure("write", target_, errno);
    stays_ = false;
    return std::nullopt;
}

}  // namespace wavetank
