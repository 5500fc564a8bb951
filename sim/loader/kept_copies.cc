// Like the copies, their list is never destroyed.
#include "sim/loader/kept_copies.h"

#include <list>
#include <map>

namespace wavetank {

Result<KeptCopy*> free_copy_of(const std::string& file,
                               const LibraryCopy::Replacements& replacements,
                               LibraryCopy::Threads threads) {
    struct KeptLibrary {
        std::vector<LibraryFile> files;
        std::list<KeptCopy> copies;
    };
    static auto& kept = *new std::map<std::string, KeptLibrary>();
    KeptLibrary& library = kept[file];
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
