#include "sim/hosting/library/library_files.h"

#include <fmt/format.h>

#include <algorithm>

namespace wavetank {
namespace {

void add_copies(const Inode& file, const std::string& path, const WantedPair& wanted,
                std::vector<CopyInFile>* copies) {
    constexpr uint64_t kPartBytes = 256 << 10;
    const FileContent& content = file.data.seen;
    const uint64_t before = wanted.key.size() + wanted.gap_max;
    for (uint64_t begin = 0; begin < content.size(); begin += kPartBytes) {
        const std::string part = content.text(begin, kPartBytes + wanted.value.size() - 1);
        for (std::size_t at = 0; (at = part.find(wanted.value, at)) != std::string::npos; ++at) {
            const uint64_t offset = begin + at;
            const uint64_t size = std::min(offset, before);
            if (content.text(offset - size, size).contains(wanted.key))
                copies->push_back({file.number, offset, path});
        }
    }
}

// False if the files are too large.
bool search_below(const Inode& folder, const WantedPair& wanted, FoundCopies* found) {
    constexpr uint64_t kBytesMax = 1 << 30;
    for (const auto& [name, inode] : folder.entries) {
        if (inode->is_folder() && !search_below(*inode, wanted, found)) return false;
        if (!S_ISREG(inode->mode) || inode->is_in_memory || inode->source != Inode::Source::Server)
            continue;
        found->bytes += inode->data.seen.size();
        if (found->bytes > kBytesMax) return false;
        add_copies(*inode, path_for_people(folder, name), wanted, &found->copies);
    }
    return true;
}

}  // namespace

std::optional<FoundCopies> LibraryFiles::search(const WantedPair& wanted) const {
    FoundCopies found;
    return search_below(root_, wanted, &found) ? std::optional(std::move(found)) : std::nullopt;
}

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
