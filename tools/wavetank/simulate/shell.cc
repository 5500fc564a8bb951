// Uses popen and mkdtemp.
#include "tools/wavetank/simulate/shell.h"

#include <sys/wait.h>

#include <cstdio>
#include <cstdlib>
#include <filesystem>

namespace wavetank {

ShellResult run_in_shell(const std::string& command) {
    std::FILE* output = ::popen(command.c_str(), "r");
    if (output == nullptr) return {.code = 127};
    ShellResult result;
    for (int c = std::fgetc(output); c != EOF; c = std::fgetc(output)) {
        result.output += static_cast<char>(c);
    }
    const int status = ::pclose(output);
    result.code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    return result;
}

TemporaryFolder::TemporaryFolder() {
    std::error_code failed;
    const std::filesystem::path parent = std::filesystem::temp_directory_path(failed);
    std::string pattern = std::filesystem::absolute(parent / "wavetank_XXXXXX");
    if (!failed && ::mkdtemp(pattern.data()) != nullptr) path_ = pattern;
}

TemporaryFolder::~TemporaryFolder() {
    std::error_code ignored;
    if (!path_.empty()) std::filesystem::remove_all(path_, ignored);
}

std::string TemporaryFolder::path_of(const std::string& name) const {
    return path_.empty() ? "" : path_ + "/" + name;
}

}  // namespace wavetank
