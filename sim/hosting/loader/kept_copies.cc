// Like the copies, their list is never destroyed.
#include "sim/hosting/loader/kept_copies.h"

#include <filesystem>
#include <list>
#include <map>
#include <sstream>

namespace wavetank {
namespace {

struct KeptLibrary {
    std::vector<LibraryFile> files;
    std::list<KeptCopy> copies;
};
std::map<std::string, KeptLibrary>* kept_libraries = nullptr;

}  // namespace

const LibraryCopy* kept_copy_of(const std::string& file) {
    if (kept_libraries == nullptr) return nullptr;
    const auto found = kept_libraries->find(file);
    if (found == kept_libraries->end() || found->second.copies.empty()) return nullptr;
    return found->second.copies.front().copy.get();
}

const ElfFile* original_of_copy_at(const void* base) {
    if (kept_libraries == nullptr) return nullptr;
    for (const auto& [file, library] : *kept_libraries) {
        for (const KeptCopy& kept : library.copies) {
            if (const ElfFile* original = kept.copy->original_at(base)) return original;
        }
    }
    return nullptr;
}

int describe_address(const void* address, Dl_info* info) {
    if (::dladdr(address, info) == 0) return 0;
    if (const ElfFile* original = original_of_copy_at(info->dli_fbase))
        info->dli_fname = original->path().c_str();
    return 1;
}

void* open_for(const void* caller, const char* name, int flags) {
    constexpr std::string_view kOrigin = "$ORIGIN";
    Dl_info info{};
    const ElfFile* file =
        ::dladdr(caller, &info) == 0 ? nullptr : original_of_copy_at(info.dli_fbase);
    if (file == nullptr || name == nullptr) return ::dlopen(name, flags);
    if (name == file->path()) return ::dlopen(info.dli_fname, flags);
    const auto open = [&](std::string path) {
        if (path.starts_with(kOrigin))
            path.replace(0, kOrigin.size(), std::filesystem::path(file->path()).parent_path());
        return ::dlopen(path.c_str(), flags);
    };
    const bool is_searched = std::string_view(name).find('/') == std::string_view::npos;
    for (const Elf64_Dyn& entry : file->entries<Elf64_Dyn>(file->dynamic_section())) {
        if (!is_searched || (entry.d_tag != DT_RPATH && entry.d_tag != DT_RUNPATH)) continue;
        std::istringstream folders(
            std::string(file->text(file->texts_of(file->dynamic_section()), entry.d_un.d_val)));
        for (std::string folder; std::getline(folders, folder, ':');) {
            if (void* handle = open(folder + "/" + name)) return handle;
        }
    }
    return open(name);
}

Result<KeptCopy*> free_copy_of(const std::string& file,
                               const LibraryCopy::Replacements& replacements,
                               LibraryCopy::Threads threads) {
    if (kept_libraries == nullptr) kept_libraries = new std::map<std::string, KeptLibrary>();
    KeptLibrary& library = (*kept_libraries)[file];
    for (KeptCopy& copy : library.copies) {
        if (!copy.in_use) return &copy;
    }
    if (library.files.empty()) library.files = files_of_library(file);
    Result<std::unique_ptr<LibraryCopy>> loaded =
        LibraryCopy::load(library.files, replacements, threads);
    if (!loaded.ok()) return loaded.error();
    return &library.copies.emplace_back(KeptCopy{std::move(loaded.value())});
}

}  // namespace wavetank
