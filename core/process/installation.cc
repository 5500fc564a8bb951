// The kernel tells the program's real path, also when it was called through a link.
#include "core/process/installation.h"

#include <link.h>

namespace wavetank {

std::optional<std::string> installed_path(const std::string& relative) {
    std::error_code failed;
    const std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe", failed);
    if (failed) return std::nullopt;
    std::filesystem::path prefix = program.parent_path().parent_path();
    if (program.parent_path().string().ends_with("/libexec/wavetank")) {
        prefix = prefix.parent_path();
    }
    if (!std::filesystem::exists(prefix / relative, failed)) return std::nullopt;
    return (prefix / relative).string();
}

std::vector<std::filesystem::path> loaded_gcc_libraries() {
    std::vector<std::filesystem::path> files;
    for (const link_map* loaded = _r_debug.r_map; loaded != nullptr; loaded = loaded->l_next) {
        const std::filesystem::path name = std::filesystem::path(loaded->l_name).filename();
        if (name == "libstdc++.so.6" || name == "libgcc_s.so.1") files.emplace_back(loaded->l_name);
    }
    return files;
}

}  // namespace wavetank
