// The errors name the file that the caller knows, not its draft.
#include "core/process/durable_file.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <tuple>

#include "core/process/descriptor.h"
#include "core/process/private_files.h"

namespace wavetank {
namespace {

Error cannot_write(const std::string& path) {
    return Error{fmt::format("cannot write {}: {}", path, std::strerror(errno))};
}

// `written` is the open draft.
std::optional<Error> sync_and_rename(const OwnedDescriptor& written, const Draft& file) {
    if (written.number() < 0 || ::fsync(written.number()) != 0 ||
        std::rename(file.draft.c_str(), file.path.c_str()) != 0) {
        return cannot_write(file.path);
    }
    const std::string folder = std::filesystem::path(file.path).parent_path();
    return sync_path(folder.empty() ? "." : folder);
}

}  // namespace

std::optional<Error> sync_path(const std::string& path) {
    const OwnedDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    if (file.number() >= 0 && ::fsync(file.number()) == 0) return std::nullopt;
    return Error{fmt::format("cannot sync {}: {}", path, std::strerror(errno))};
}

// The name of a folder is durable only after a sync of the folder above it.
std::optional<Error> create_durable_folders(const std::string& path) {
    std::error_code failure;
    std::filesystem::path folder;
    for (const std::filesystem::path& name : std::filesystem::absolute(path, failure)) {
        const std::filesystem::path above = folder;
        folder /= name;
        if (create_private_folder(folder)) {
            if (auto error = sync_path(above)) return error;
        } else if (const int why = errno; !std::filesystem::is_directory(folder, failure)) {
            failure.assign(why, std::generic_category());
        }
        if (failure) break;
    }
    if (!failure) return std::nullopt;
    return Error{fmt::format("cannot create {}: {}", path, failure.message())};
}

std::optional<Error> publish_draft(const Draft& file) {
    return sync_and_rename(OwnedDescriptor(::open(file.draft.c_str(), O_RDONLY | O_CLOEXEC)), file);
}

std::optional<Error> replace_durably(const Draft& file, std::string_view content) {
    const OwnedDescriptor draft(open_private_file(file.draft, O_WRONLY | O_TRUNC));
    struct stat old {};
    if (::lstat(file.draft.c_str(), &old) == 0 && S_ISREG(old.st_mode) &&
        ::stat(file.path.c_str(), &old) == 0) {
        // Only root may give a file away. Others keep at least its mode.
        std::ignore = ::fchown(draft.number(), old.st_uid, old.st_gid);
        ::fchmod(draft.number(), old.st_mode & ACCESSPERMS);
    }
    const bool is_written = draft.number() >= 0 && write_all(draft.number(), content);
    std::optional<Error> error =
        is_written ? sync_and_rename(draft, file) : cannot_write(file.path);
    if (error) ::unlink(file.draft.c_str());
    return error;
}

}  // namespace wavetank
