// Writes and reads the parts, each with a check that covers all earlier ones.
#include "core/backup/backup_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <system_error>
#include <tuple>

#include "core/base/bytes.h"
#include "core/base/format_version.h"
#include "core/base/hash.h"
#include "core/process/durable_file.h"
#include "core/process/private_files.h"
#include "core/raft/log_base_bytes.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kBackupMagic = "WvTkBak";
constexpr char kBackupVersion = '1';
constexpr const char* kStatePart = "/state";
constexpr const char* kAboutPart = "/about";

uint64_t check_of(uint64_t before, std::string_view name, std::string_view content) {
    return mix(mix(before, hash_bytes(name)), mix(content.size(), hash_bytes(content)));
}

Error system_error(std::string_view what, const std::string& path) {
    return Error{
        fmt::format("cannot {} {}: {}", what, path, std::generic_category().message(errno))};
}

std::string unfinished(const std::string& path) {
    return path + ".part";
}

// Sizes in the file may be damaged, so it never takes more memory than the file has left.
class PartReader {
 public:
    PartReader(const std::string& path, uint64_t bytes)
        : in_(path, std::ios::binary), left_(bytes) {}

    bool is_open() const { return in_.is_open(); }
    uint64_t left() const { return left_; }
    bool read(uint64_t size, std::string& out) {
        if (size > left_) return false;
        left_ -= size;
        out.resize(size);
        return static_cast<bool>(in_.read(out.data(), static_cast<std::streamsize>(size)));
    }
    bool read_part(std::string& name, std::string& content) {
        std::string word;
        if (!read(4, word) || !read(Decoder(word).u32(), name)) return false;
        if (!read(8, word) || !read(Decoder(word).u64(), content) || !read(8, word)) return false;
        check_ = check_of(check_, name, content);
        return Decoder(word).u64() == check_;
    }

 private:
    std::ifstream in_;
    uint64_t left_;
    uint64_t check_ = 0;
};

std::optional<Error> read_version(PartReader& in, const std::string& path) {
    std::string head;
    if (!in.read(kBackupMagic.size() + 1, head) || !head.starts_with(kBackupMagic) ||
        head.back() < '1' || head.back() > '9') {
        return Error{fmt::format("{} is not a backup", path)};
    }
    return refuse_newer(
        path, {.found = static_cast<uint64_t>(head.back() - '0'), .newest = kBackupVersion - '0'});
}

bool read_about(std::string_view bytes, Backup& backup) {
    Decoder in(bytes);
    backup.state.application = in.bytes();
    backup.cluster = in.u64();
    backup.made_at = static_cast<int64_t>(in.u64());
    backup.state.last = read_log_base(in);
    return in.finished();
}

// The process that had the lock before may have published this file meanwhile.
bool lock_draft(int file, const std::string& path) {
    if (::flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) return false;
    struct stat opened {};
    struct stat named {};
    return ::fstat(file, &opened) == 0 && ::stat(path.c_str(), &named) == 0 &&
           opened.st_ino == named.st_ino;
}

// A copy is for file systems without hard links.
std::optional<Error> link_or_copy(const std::string& path, const Draft& kept) {
    std::error_code failure;
    if (fs::equivalent(path, kept.path, failure)) return std::nullopt;
    fs::remove(kept.draft, failure);
    fs::create_hard_link(path, kept.draft, failure);
    if (failure) fs::copy_file(path, kept.draft, failure);
    std::optional<Error> error =
        failure ? Error{fmt::format("cannot keep {} as {}: {}", path, kept.path, failure.message())}
                : publish_draft(kept);
    fs::remove(kept.draft, failure);
    return error;
}

// Gives `file` the owner, group and mode of the backup at `path`, as far as this user may.
void inherit_access(int file, const std::string& path) {
    struct stat old {};
    struct stat folder {};
    if (!is_backup_file(path) || ::stat(path.c_str(), &old) != 0 ||
        ::stat(fs::path(path).replace_filename(".").c_str(), &folder) != 0)
        return;
    // In a folder like /tmp, any user could have made the old file to get the data.
    if ((folder.st_mode & S_IWOTH) != 0 && old.st_uid != ::geteuid()) return;
    const bool has_group = ::fchown(file, static_cast<uid_t>(-1), old.st_gid) == 0;
    // With an access control list, the group's bits are only its mask.
    const bool has_list = ::getxattr(path.c_str(), "system.posix_acl_access", nullptr, 0) > 0;
    ::fchmod(file, S_IRUSR | (old.st_mode & (has_group && !has_list ? 0777U : 0700U)));
    std::ignore = ::fchown(file, old.st_uid, static_cast<gid_t>(-1));
}

}  // namespace

std::optional<Error> refuse_pipe(const std::string& path) {
    std::error_code unknown;
    if (path != "-" && !fs::is_fifo(path, unknown)) return std::nullopt;
    return Error{path + " is a pipe, but a backup is read more than once; use a file"};
}

bool is_backup_file(const std::string& path) {
    std::error_code failure;
    if (!fs::is_regular_file(path, failure)) return false;
    std::string head;
    return PartReader(path, kBackupMagic.size()).read(kBackupMagic.size(), head) &&
           head == kBackupMagic;
}

Result<Backup> read_backup(const std::string& path, const EachPart& each_part) {
    std::error_code failure;
    if (auto error = refuse_pipe(path)) return *std::move(error);
    const uint64_t bytes = fs::file_size(path, failure);
    if (failure) return Error{fmt::format("cannot read {}: {}", path, failure.message())};
    PartReader in(path, bytes);
    if (!in.is_open()) return system_error("read", path);
    if (auto error = read_version(in, path)) return *std::move(error);
    Backup backup;
    std::string name;
    std::string content;
    for (uint64_t at = bytes - in.left();; at = bytes - in.left()) {
        const bool intact = in.read_part(name, content);
        const bool ends = intact && name == kAboutPart;
        if (ends && read_about(content, backup) && !backup.state.data.empty() && in.left() == 0) {
            return backup;
        }
        if (!intact || ends) {
            return Error{
                fmt::format("{} is damaged or cut off, after byte {} of {}", path, at, bytes)};
        }
        if (name == kStatePart) {
            backup.state.origin = decode_origin(backup.state.data);
            backup.state.data.swap(content);
        } else if (each_part) {
            if (auto error = each_part(name, content)) return *std::move(error);
        }
    }
}

Result<std::unique_ptr<BackupWriter>> BackupWriter::open(const std::string& given) {
    std::error_code failure;
    if (auto error = refuse_pipe(given)) return *std::move(error);
    std::string path = given;
    for (int links = 0; links < 40 && fs::is_symlink(path, failure); ++links) {
        path = fs::path(path).parent_path() / fs::read_symlink(path, failure);
    }
    const bool is_empty_file = fs::is_regular_file(path, failure) && fs::is_empty(path, failure);
    if (fs::exists(fs::symlink_status(path, failure)) && !is_empty_file && !is_backup_file(path)) {
        if (::access(path.c_str(), R_OK) != 0) return system_error("read the existing", given);
        return Error{fmt::format("{} exists and is not a backup; name a new file", given)};
    }
    const std::string part = unfinished(path);
    const int file = open_private_file(part, O_WRONLY | O_NOFOLLOW | O_NONBLOCK);
    if (file < 0) return system_error("create", part);
    if (!lock_draft(file, part)) {
        ::close(file);
        return Error{fmt::format("another process writes the backup {}", given)};
    }
    std::unique_ptr<BackupWriter> writer(new BackupWriter(path, file));
    if (::ftruncate(file, 0) != 0) return system_error("write", part);
    if (auto error = writer->write(std::string(kBackupMagic) + kBackupVersion)) {
        return *std::move(error);
    }
    return writer;
}

BackupWriter::~BackupWriter() {
    if (!finished_) ::unlink(unfinished(path_).c_str());
    ::close(file_);
}

std::optional<Error> BackupWriter::write(std::string_view bytes) {
    while (!bytes.empty()) {
        const ssize_t written = ::write(file_, bytes.data(), bytes.size());
        if (written < 0 && errno == EINTR) continue;
        if (written < 0) return system_error("write", unfinished(path_));
        bytes.remove_prefix(static_cast<std::size_t>(written));
        bytes_ += static_cast<uint64_t>(written);
    }
    return std::nullopt;
}

std::optional<Error> BackupWriter::add(const std::string& name, std::string_view content) {
    names_.insert(name);
    check_ = check_of(check_, name, content);
    if (auto error = write(Encoder().bytes(name).u64(content.size()).view())) return error;
    if (auto error = write(content)) return error;
    return write(Encoder().u64(check_).view());
}

// An interrupted call may have given the file its second name already.
// A name that cannot be looked at is taken for free, and `finish` then reports the reason.
BackupWriter::Kept BackupWriter::keep_earlier(const std::string& stem) {
    for (int number = 1;; ++number) {
        const std::string name = number == 1 ? stem : stem + std::to_string(number);
        std::error_code failure;
        const fs::file_status found = fs::symlink_status(name, failure);
        const bool is_second_name = fs::is_regular_file(found) &&
                                    fs::equivalent(name, path_, failure) &&
                                    fs::canonical(name, failure) != fs::canonical(path_, failure);
        if (!fs::exists(found) || is_second_name) return {kept_ = name, number};
    }
}

Result<uint64_t> BackupWriter::finish(const Backup& backup) {
    Encoder about;
    about.bytes(backup.state.application).u64(backup.cluster);
    put_log_base(about.u64(static_cast<uint64_t>(backup.made_at)), backup.state.last);
    if (backup.state.origin) {
        if (auto error = add(kStatePart, encode(*backup.state.origin))) return *std::move(error);
    }
    if (auto error = add(kStatePart, backup.state.data)) return *std::move(error);
    if (auto error = add(kAboutPart, about.view())) return *std::move(error);
    const std::string part = unfinished(path_);
    if (::fsync(file_) != 0) return system_error("write", part);
    ::posix_fadvise(file_, 0, 0, POSIX_FADV_DONTNEED);  // so that it is read back from the disk
    if (const Result<Backup> read = read_backup(part); !read.ok()) return read.error();
    if (!kept_.empty()) {
        if (auto error = link_or_copy(path_, {.path = kept_, .draft = kept_ + ".link"}))
            return *std::move(error);
    }
    inherit_access(file_, path_);
    if (auto error = publish_draft({.path = path_, .draft = part})) return *std::move(error);
    finished_ = true;
    return bytes_;
}

}  // namespace wavetank
