#include "sim/hosting/library/library_files.h"

#include <fmt/format.h>

namespace wavetank {

// Null unless a regular file has this name.
InodeRef LibraryFiles::file_named(const char* name) const {
    const auto found = folder_->entries.find(std::string_view(name));
    return found != folder_->entries.end() && S_ISREG(found->second->mode) ? found->second
                                                                           : nullptr;
}

void LibraryFiles::give_name(const FolderEntry& from, const char* to, const InodeRef& file) {
    if (to != nullptr && folder_->entries.contains(std::string_view(to)) && !file_named(to))
        start_.broken(fmt::format("uses the name of its folder '{}' for a file", to));
    linux_.without_faults()->change_name(
        {from, to == nullptr ? FolderEntry() : FolderEntry{folder_, to}, file});
}

int LibraryFiles::write(const char* name, uint64_t offset, std::string_view bytes) {
    if (refuses_write()) return WT_FAILED;
    if (start_.has_ended) return 0;
    InodeRef file = file_named(name);
    if (file == nullptr) {
        file = linux_.without_faults()->make_inode(S_IFREG | 0644, false);
        give_name({}, name, file);
    }
    if (!bytes.empty() && linux_.without_faults()->write(*file, offset, bytes) < 0)
        start_.broken(
            fmt::format("writes at byte {} of a file, which ext4 does not allow", offset));
    disk_.add_unsynced(bytes.size());
    disk_.on_write(/*is_by_host=*/true);
    return 0;
}

int LibraryFiles::truncate(const char* name, uint64_t size) {
    if (refuses_write()) return WT_FAILED;
    const InodeRef file = file_named(name);
    if (file != nullptr && size < file->data.seen.size() && !start_.has_ended)
        linux_.without_faults()->resize(*file, size);
    return 0;
}

std::size_t LibraryFiles::read(const char* name, uint64_t offset, void* to, std::size_t size) {
    if (refuses_read()) return static_cast<std::size_t>(WT_FAILED);
    const InodeRef file = file_named(name);
    if (file == nullptr) return 0;
    return static_cast<std::size_t>(
        linux_.without_faults()->read(*file, offset, {static_cast<char*>(to), size}));
}

int LibraryFiles::rename(const char* from, const char* to) {
    if (refuses_write()) return WT_FAILED;
    const InodeRef file = file_named(from);
    if (file == nullptr) return WT_NO_FILE;
    if ((to != nullptr && std::string_view(to) == from) || start_.has_ended) return 0;
    give_name({folder_, from}, to, file);
    disk_.add_unsynced(std::string_view(from).size() + 1);  // of the folder
    return 0;
}

int64_t LibraryFiles::file_size(const char* name) {
    if (refuses_read()) return WT_FAILED;
    const InodeRef file = file_named(name);
    return file == nullptr ? WT_NO_FILE : static_cast<int64_t>(file->data.seen.size());
}

int LibraryFiles::list_files(wt_bytes* names) {
    *names = {"", 0};
    if (refuses_read()) return WT_FAILED;
    names_.clear();
    for (const auto& [name, file] : folder_->entries) {
        if (S_ISREG(file->mode)) names_.append(name).push_back('\0');
    }
    *names = {names_.data(), names_.size()};
    return 0;
}

}  // namespace wavetank
