// The folders in which this machine keeps shared libraries for all programs: those of the loader's
// cache, and that of the C++ runtime. A compiler below /opt has its libraries there.
#pragma once

#include <string>
#include <string_view>

namespace wavetank {

inline constexpr std::string_view kLibraryCache = "/etc/ld.so.cache";

// Requires a path without "." and "..", and without a slash at its end.
bool is_library_folder(const std::string& path);

}  // namespace wavetank
