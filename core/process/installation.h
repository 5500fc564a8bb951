// Where this program is installed. An installation can be moved, so its place is derived from that
// of the program: PREFIX/bin/NAME or PREFIX/libexec/wavetank/NAME.
#pragma once

#include <optional>
#include <string>

namespace wavetank {

// The path of `relative`, such as "share/wavetank/scenarios", below the prefix. Nothing if the
// program is not installed, or the installation has no such file or folder.
std::optional<std::string> installed_path(const std::string& relative);

}  // namespace wavetank
