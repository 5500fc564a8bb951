// The cache ends with a table of texts, which has the path of each library.
#include "sim/hosting/sealed/library_folders.h"

#include <filesystem>
#include <ranges>
#include <set>

#include "core/base/text.h"
#include "core/process/installation.h"

namespace wavetank {
namespace {

std::set<std::string> find_library_folders() {
    std::set<std::string> folders;
    const std::string cache = read_file(std::string(kLibraryCache)).value_or("");
    for (const auto piece : std::views::split(cache, '\0')) {
        const std::string_view text(piece);
        if (text.starts_with('/') && text.contains(".so"))
            folders.emplace(text.substr(0, text.rfind('/')));
    }
    for (const std::filesystem::path& library : loaded_gcc_libraries())
        folders.insert(library.lexically_normal().parent_path());
    return folders;
}

}  // namespace

bool is_library_folder(const std::string& path) {
    static const std::set<std::string> kFolders = find_library_folders();
    return kFolders.contains(path);
}

}  // namespace wavetank
