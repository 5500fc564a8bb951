// The kernel tells the program's real path, also when it was called through a link.
#include "core/process/installation.h"

#include <filesystem>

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

}  // namespace wavetank
