// The errors name the file that the caller knows, not its draft.
#include "core/base/output_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "core/base/hash.h"
#include "core/base/streams/inert_output.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

using Content = std::function<void(std::ostream&)>;

std::string cannot_write(const std::string& path, int reason) {
    return fmt::format("cannot write '{}': {}", path, std::strerror(reason));
}

fs::path folder_of(const fs::path& file) {
    return file.has_parent_path() ? file.parent_path() : ".";
}

// A link there stands for an open file, not for the name that it shows.
bool is_in_proc(const fs::path& file) {
    struct statfs system {};
    return ::statfs(folder_of(file).c_str(), &system) == 0 && system.f_type == PROC_SUPER_MAGIC;
}

// Such as an access list. The label of SELinux does not count, because every file has one.
bool has_attributes(const std::string& file) {
    constexpr char kLabel[] = "security.selinux";
    const bool has_label = ::getxattr(file.c_str(), kLabel, nullptr, 0) >= 0;
    return ::listxattr(file.c_str(), nullptr, 0) > (has_label ? std::ssize(kLabel) : 0);
}

// The next three return a value of errno, or 0 on success.
int write_in_place(const std::string& file, const Content& content,
                   std::ios::openmode mode = std::ios::trunc) {
    std::ofstream out(file, std::ios::binary | mode);
    if (out) content(out);
    out.close();
    return !out.fail() ? 0 : errno != 0 ? errno : EIO;
}

// The space is reserved first, so a full disk destroys nothing.
int overwrite_from(const std::string& draft, const std::string& file) {
    std::error_code failed;
    const auto size = static_cast<off_t>(fs::file_size(draft, failed));
    std::fstream out(file, std::ios::in | std::ios::out | std::ios::binary);
    const int descriptor = ::open(file.c_str(), O_WRONLY | O_CLOEXEC);
    if (descriptor < 0) return errno;
    const int reason = ::fallocate(descriptor, FALLOC_FL_KEEP_SIZE, 0, size) == 0 ? 0 : errno;
    ::close(descriptor);
    if (reason == ENOSPC || reason == EDQUOT) return reason;
    if (size > 0) out << std::ifstream(draft, std::ios::binary).rdbuf();
    out.close();
    return !out.fail() && ::truncate(file.c_str(), size) == 0 ? 0 : errno;
}

int replace(const std::string& file, const Content& content) {
    struct stat old {};
    const bool exists = ::stat(file.c_str(), &old) == 0;
    const std::string draft =
        folder_of(file) / fmt::format(".{:x}.{}.part", hash_bytes(file), ::getpid());
    ::unlink(draft.c_str());
    const int created =
        ::open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, exists ? 0600 : 0666);
    if (created < 0) {
        const bool is_protected = errno == EACCES || errno == EPERM || errno == EROFS;
        return exists && is_protected ? write_in_place(file, content) : errno;
    }
    int reason = write_in_place(draft, content);
    const bool is_alike =
        !exists || (old.st_nlink == 1 && !has_attributes(file) && !has_attributes(draft) &&
                    ::fchown(created, old.st_uid, old.st_gid) == 0 &&
                    ::fchmod(created, old.st_mode & ALLPERMS) == 0);
    ::close(created);
    if (reason == 0 && is_alike && ::rename(draft.c_str(), file.c_str()) == 0) return 0;
    if (reason == 0) reason = exists ? overwrite_from(draft, file) : errno;
    ::unlink(draft.c_str());
    return reason;
}

bool is_stream_of(const FileDestination& place, int descriptor) {
    std::error_code other;
    return place.is_stream &&
           fs::equivalent(place.path, fmt::format("/proc/self/fd/{}", descriptor), other);
}

std::optional<std::string> write_as(OutputFormat format, const std::string& path,
                                    const Content& content) {
    if (auto problem = check_writable(path)) return problem;
    const Result<FileDestination> found = follow_links(path);
    if (!found.ok()) return found.error().message;
    const FileDestination& place = found.value();
    const bool is_log = is_stream_of(place, STDOUT_FILENO) || is_stream_of(place, STDERR_FILENO);
    const auto filtered = [&](std::ostream& out) {
        const InertOutput filter(out);
        content(InertOutput::as(is_log ? format : OutputFormat::Raw, out));
    };
    const int reason = is_appended_to(place) ? write_in_place(place.path, filtered, std::ios::app)
                                             : replace(place.path, content);
    return reason == 0 ? std::nullopt : std::optional(cannot_write(path, reason));
}

}  // namespace

// One by one, so that a link to a missing file also leads somewhere.
Result<FileDestination> follow_links(const std::string& path) {
    constexpr int kLinksMax = 40;  // as in Linux
    fs::path file = path;
    for (int links = 0; links < kLinksMax; ++links) {
        struct stat status {};
        if (::lstat(file.c_str(), &status) != 0) {
            if (errno != ENOENT || !file.has_filename()) return Error{cannot_write(path, errno)};
            return FileDestination{file};
        }
        if (S_ISDIR(status.st_mode)) return Error{cannot_write(path, EISDIR)};
        if (is_in_proc(file)) return FileDestination{file, true};
        if (!S_ISLNK(status.st_mode)) return FileDestination{file, !S_ISREG(status.st_mode)};
        std::error_code failed;
        file = file.parent_path() / fs::read_symlink(file, failed);
        if (failed) return Error{cannot_write(path, failed.value())};
    }
    return Error{cannot_write(path, ELOOP)};
}

// Opening /dev/stdout gives a second position in its file. So both must append.
bool is_appended_to(const FileDestination& place) {
    for (const int own : {STDOUT_FILENO, STDERR_FILENO}) {
        if (is_stream_of(place, own)) ::fcntl(own, F_SETFL, ::fcntl(own, F_GETFL) | O_APPEND);
    }
    return place.is_stream;
}

// A pipe is not opened, because its reader would take that for the end of the data.
std::optional<std::string> check_writable(const std::string& path) {
    const Result<FileDestination> place = follow_links(path);
    if (!place.ok()) return place.error().message;
    const char* const file = place.value().path.c_str();
    if (place.value().is_stream)
        return ::access(file, W_OK) == 0 ? std::nullopt : std::optional(cannot_write(path, errno));
    const int descriptor = ::open(file, O_WRONLY | O_CLOEXEC);
    if (descriptor >= 0) ::close(descriptor);
    if (descriptor >= 0 || (errno == ENOENT && !is_in_proc(file) &&
                            ::access(folder_of(file).c_str(), W_OK | X_OK) == 0))
        return std::nullopt;
    return cannot_write(path, errno);
}

std::optional<std::string> write_whole(const std::string& path, const Content& content) {
    return write_as(OutputFormat::Text, path, content);
}

std::optional<std::string> write_whole(const std::string& path, std::string_view content) {
    const bool is_binary = content.contains('\0');
    return write_as(is_binary ? OutputFormat::Raw : OutputFormat::Text, path,
                    [&](std::ostream& out) { out << content; });
}

std::optional<std::string> make_folder(const std::string& path) {
    std::error_code error;
    fs::create_directories(path, error);
    if (error) return fmt::format("cannot create the folder '{}': {}", path, error.message());
    return std::nullopt;
}

std::optional<std::string> make_folder_of(const std::string& file) {
    return make_folder(folder_of(file));
}

}  // namespace wavetank
