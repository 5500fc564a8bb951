// The file functions of wt_host. Their files are in the first working folder of the server's Linux.
#include <fmt/format.h>

#include "sim/hosting/library/library_server.h"

namespace wavetank {

bool LibraryServer::refuses_write() {
    return fails(is_told_of_errors() && errors_.write_fails(), DiskError::Write);
}

bool LibraryServer::refuses_read() {
    return fails(is_told_of_errors() && errors_.read_fails(), DiskError::Read);
}

// Null unless a regular file has this name.
InodeRef LibraryServer::file_named(const char* name) const {
    const auto found = folder_->entries.find(std::string_view(name));
    return found != folder_->entries.end() && S_ISREG(found->second->mode) ? found->second
                                                                           : nullptr;
}

void LibraryServer::give_name(const FolderEntry& from, const char* to, const InodeRef& file) {
    if (to != nullptr && folder_->entries.contains(std::string_view(to)) && !file_named(to))
        broken(fmt::format("uses the name of its folder '{}' for a file", to));
    linux_.without_faults()->change_name(
        {from, to == nullptr ? FolderEntry() : FolderEntry{folder_, to}, file});
}

int LibraryServer::write(const char* name, uint64_t offset, std::string_view bytes) {
    if (refuses_write()) return WT_FAILED;
    if (has_ended_) return 0;
    InodeRef file = file_named(name);
    if (file == nullptr) {
        file = linux_.without_faults()->make_inode(S_IFREG | 0644, false);
        give_name({}, name, file);
    }
    if (!bytes.empty() && linux_.without_faults()->write(*file, offset, bytes) < 0)
        broken(fmt::format("writes at byte {} of a file, which ext4 does not allow", offset));
    unsynced_bytes_ += bytes.size();
    has_written_ = writes_by_host_ = true;
    return 0;
}

int LibraryServer::truncate(const char* name, uint64_t size) {
    if (refuses_write()) return WT_FAILED;
    const InodeRef file = file_named(name);
    if (file != nullptr && size < file->data.seen.size() && !has_ended_)
        linux_.without_faults()->resize(*file, size);
    return 0;
}

std::size_t LibraryServer::read(const char* name, uint64_t offset, void* to, std::size_t size) {
    if (refuses_read()) return static_cast<std::size_t>(WT_FAILED);
    const InodeRef file = file_named(name);
    if (file == nullptr) return 0;
    return static_cast<std::size_t>(
        linux_.without_faults()->read(*file, offset, {static_cast<char*>(to), size}));
}

int LibraryServer::rename(const char* from, const char* to) {
    if (refuses_write()) return WT_FAILED;
    const InodeRef file = file_named(from);
    if (file == nullptr) return WT_NO_FILE;
    if ((to != nullptr && std::string_view(to) == from) || has_ended_) return 0;
    give_name({folder_, from}, to, file);
    unsynced_bytes_ += std::string_view(from).size() + 1;  // of the folder
    return 0;
}

int64_t LibraryServer::file_size(const char* name) {
    if (refuses_read()) return WT_FAILED;
    const InodeRef file = file_named(name);
    return file == nullptr ? WT_NO_FILE : static_cast<int64_t>(file->data.seen.size());
}

int LibraryServer::list_files(wt_bytes* names) {
    *names = {"", 0};
    if (refuses_read()) return WT_FAILED;
    names_.clear();
    for (const auto& [name, file] : folder_->entries) {
        if (S_ISREG(file->mode)) names_.append(name).push_back('\0');
    }
    *names = {names_.data(), names_.size()};
    return 0;
}

int LibraryServer::sync_all(std::optional<uint64_t> token) {
    if (!has_ended_) linux_.without_faults()->begin_sync(nullptr);
    return sync(token, /*is_of_linux=*/false);
}

}  // namespace wavetank
