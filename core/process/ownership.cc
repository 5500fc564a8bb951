// Asks the kernel for access, and changes owners without following links.
#include "core/process/ownership.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <tuple>

namespace wavetank {
namespace {

// The nearest folder on the way to `folder` that exists, and the one after it, if there is one.
struct KnownPart {
    std::filesystem::path existing;
    std::filesystem::path next;
};

KnownPart known_part_of(const std::string& folder) {
    std::error_code unknown;
    const std::filesystem::path whole = std::filesystem::absolute(folder, unknown);
    KnownPart part{.existing = whole, .next = whole};
    while (part.existing.has_relative_path() && !std::filesystem::exists(part.existing, unknown)) {
        part.next = part.existing;
        part.existing = part.existing.parent_path();
    }
    return part;
}

std::optional<Error> refuse_without_access(const std::string& path, int access) {
    if (::faccessat(AT_FDCWD, path.c_str(), access, AT_EACCESS) == 0) return std::nullopt;
    if (errno == EROFS) return Error{path + " is on a read-only file system"};
    struct stat file {};
    if (errno != EACCES || ::stat(path.c_str(), &file) != 0) return std::nullopt;
    if (file.st_uid == ::geteuid()) {
        return Error{fmt::format("no permission to change {}, because its mode is {:o}; use chmod",
                                 path, file.st_mode & 0777U)};
    }
    return Error{fmt::format(
        "no permission to change {}, because its owner is {}, and this program runs as user {}. "
        "Run it as the owner, or give the data directory to this user (chown -R)",
        path, file.st_uid == 0 ? "root" : fmt::format("user {}", file.st_uid), ::geteuid())};
}

}  // namespace

std::optional<Error> refuse_without_permission(const std::string& folder) {
    std::error_code unknown;
    const std::filesystem::path existing = known_part_of(folder).existing;
    if (!std::filesystem::is_directory(existing, unknown)) return std::nullopt;
    if (auto error = refuse_without_access(existing, W_OK | X_OK)) return error;
    for (std::filesystem::directory_iterator file(folder, unknown), end; file != end;
         file.increment(unknown)) {
        const std::string name = file->path().filename();
        if (!name.starts_with("raft.") && !name.starts_with("log-")) continue;
        if (auto error = refuse_without_access(file->path(), R_OK | W_OK)) return error;
    }
    return std::nullopt;
}

OwnerKeeper::OwnerKeeper(const std::string& folder) {
    const KnownPart part = known_part_of(folder);
    struct stat owner {};
    if (::geteuid() != 0 || ::stat(part.existing.c_str(), &owner) != 0 || owner.st_uid == 0) return;
    top_ = part.next;
    user_ = owner.st_uid;
    group_ = owner.st_gid;
    for_each_file([this](const std::string& path) { before_.insert(path); });
}

void OwnerKeeper::for_each_file(const std::function<void(const std::string&)>& each) const {
    std::error_code unknown;
    if (!std::filesystem::exists(top_, unknown)) return;
    each(top_);
    for (std::filesystem::recursive_directory_iterator file(top_, unknown), end; file != end;
         file.increment(unknown)) {
        each(file->path());
    }
}

OwnerKeeper::~OwnerKeeper() {
    for_each_file([this](const std::string& path) {
        if (!before_.contains(path)) std::ignore = ::lchown(path.c_str(), user_, group_);
    });
}

}  // namespace wavetank
