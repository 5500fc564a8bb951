// The program is in a folder below its sources (build/release/wavetank), or installed with its
// scenarios in PREFIX/share/wavetank/scenarios. The program of an application may be anywhere; then
// the scenarios are those of the Wavetank that it was built with, or of the one on this machine.
#include "tools/runner/scenario_libraries.h"

#include <filesystem>

#include "core/process/installation.h"

namespace wavetank {

// Defined by <wavetank/application.h> in the programs of other projects; otherwise null.
[[gnu::weak]] const char* scenarios_at_build_time();

std::vector<std::string> scenario_libraries() {
    std::vector<std::string> folders;
    std::error_code failed;
    const std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe", failed);
    if (const auto own = installed_path("share/wavetank/scenarios")) folders.push_back(*own);
    for (std::filesystem::path above = program.parent_path(); above.has_relative_path();
         above = above.parent_path()) {
        const std::filesystem::path library = above / "scenarios/library";
        if (!std::filesystem::is_directory(library, failed)) continue;
        folders.push_back(library.string());
        break;
    }
    folders.emplace_back("scenarios/library");
    if (scenarios_at_build_time != nullptr) folders.emplace_back(scenarios_at_build_time());
    folders.emplace_back("/usr/share/wavetank/scenarios");
    folders.emplace_back("/usr/local/share/wavetank/scenarios");
    return folders;
}

}  // namespace wavetank
