// A file system without modes refuses to change them, which is no error here.
#include "core/process/private_files.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>

#include "core/process/descriptor.h"

namespace wavetank {
namespace {

constexpr mode_t kFileMode = S_IRUSR | S_IWUSR;

// How the names in a data directory begin.
constexpr std::string_view kDataNames[] = {
    "raft.db", "raft.lock",      "log-0",        "backup-marks",        "joined-servers",
    "joining", "last_recording", "before-adopt", "before-recovery-of-", "split-of-",
    "chunks"};

void close_to_others(const std::string& path) {
    struct stat file {};
    if (::lstat(path.c_str(), &file) != 0 || S_ISLNK(file.st_mode) || file.st_uid != ::geteuid())
        return;
    // The sticky bit marks a folder for many users, such as /tmp.
    if ((file.st_mode & S_ISVTX) == 0 && (file.st_mode & (S_IRWXG | S_IRWXO)) != 0)
        ::chmod(path.c_str(), file.st_mode & S_IRWXU);
}

}  // namespace

int open_private_file(const std::string& path, int flags, int folder) {
    const int file = ::openat(folder, path.c_str(), flags | O_CREAT | O_CLOEXEC, kFileMode);
    struct stat about {};
    if (file >= 0 && ::fstat(file, &about) == 0 && S_ISREG(about.st_mode) &&
        (about.st_mode & ACCESSPERMS) != kFileMode) {
        ::fchmod(file, kFileMode);
    }
    return file;
}

bool create_private_folder(const std::string& path) {
    if (::mkdir(path.c_str(), S_IRWXU) != 0) return false;
    ::chmod(path.c_str(), S_IRWXU);
    return true;
}

bool write_all(int file, std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t count = ::write(file, bytes.data(), bytes.size());
        if (count < 0 && errno != EINTR) return false;
        if (count > 0) bytes.remove_prefix(static_cast<std::size_t>(count));
    }
    return true;
}

std::optional<std::string> write_private_file(const std::string& path, std::string_view content) {
    const OwnedDescriptor file(open_private_file(path, O_WRONLY | O_TRUNC));
    if (file.number() >= 0 && write_all(file.number(), content)) return std::nullopt;
    return fmt::format("cannot write '{}': {}", path, std::strerror(errno));
}

void make_data_private(const std::string& folder) {
    bool is_shared = false;
    std::error_code failure;
    for (std::filesystem::directory_iterator file(folder, failure), end; file != end;
         file.increment(failure)) {
        const std::string name = file->path().filename();
        if (std::ranges::any_of(kDataNames, [&](auto begin) { return name.starts_with(begin); })) {
            close_to_others(file->path());
        } else {
            is_shared = true;
        }
    }
    if (!failure && !is_shared) close_to_others(folder + "/.");
}

}  // namespace wavetank
