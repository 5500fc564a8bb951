// Like the copies, their list is never destroyed.
#include "sim/loader/kept_copies.h"

#include <list>
#include <map>

namespace wavetank {
namespace {

struct KeptLibrary {
    std::vector<LibraryFile> files;
    std::list<KeptCopy> copies;
};
std::map<std::string, KeptLibrary>* kept_libraries = nullptr;

}  // namespace

const ElfFile* original_of_copy_at(const void* base) {
    if (kept_libraries == nullptr) return nullptr;
    for (const auto& [file, library] : *kept_libraries) {
        for (const KeptCopy& kept : library.copies) {
            if (const ElfFile* original = kept.copy->original_at(base)) return original;
        }
    }
    return nullptr;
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
