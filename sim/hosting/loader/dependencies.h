// The files that are loaded together with a shared library. None of their code runs to find them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace wavetank {

struct LibraryFile {
    std::string name;  // by which other libraries ask for it
    std::string path;
};

// The parts of the C library, the unwinder of exceptions, and the runtimes of sanitizers.
bool is_of_system(std::string_view name);
// The library itself, and then all that it needs, in the order in which the loader searches them
// for a name. Those of the system are left out. If one is missing, there is only the first.
std::vector<LibraryFile> files_of_library(const std::string& path);

// True if a debugger was attached to this process at the first call.
bool is_debugged();

inline bool is_cpp_runtime(std::string_view name) {
    return name.starts_with("libstdc++.so") || name.starts_with("libc++.so") ||
           name.starts_with("libc++abi.so");
}

}  // namespace wavetank
