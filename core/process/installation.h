// Where this program is installed. An installation can be moved, so its place is derived from that
// of the program: PREFIX/bin/NAME or PREFIX/libexec/wavetank/NAME.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace wavetank {

// The path of `relative`, such as "share/wavetank/scenarios", below the prefix. Nothing if the
// program is not installed, or the installation has no such file or folder.
std::optional<std::string> installed_path(const std::string& relative);

// The files of libstdc++ and libgcc_s that this process runs with. They need not be the system's.
std::vector<std::filesystem::path> loaded_gcc_libraries();

}  // namespace wavetank
