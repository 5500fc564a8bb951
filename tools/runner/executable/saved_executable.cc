#include "tools/runner/executable/saved_executable.h"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>

#include "core/base/text.h"
#include "tools/runner/executable/executable_trial.h"

namespace wavetank {
namespace {

// After all links are followed. A folder is inside itself.
bool is_inside(const std::filesystem::path& path, const std::filesystem::path& folder) {
    std::error_code missing;
    const std::filesystem::path outer = std::filesystem::canonical(folder, missing);
    if (missing) return false;
    const std::filesystem::path inner = std::filesystem::canonical(path, missing);
    return !missing && std::ranges::mismatch(outer, inner).in1 == outer.end();
}

// True if it is or lies in a hidden file or folder of the current directory.
bool is_hidden_here(const std::filesystem::path& path) {
    std::error_code missing;
    return ("/" + std::filesystem::relative(path, missing).string()).contains("/.") &&
           !std::filesystem::equivalent(path, ".", missing);
}

}  // namespace

Result<SystemSetup> load_saved_executable(const ScenarioOrigin& origin,
                                          const std::vector<std::string>& allowed) {
    const auto is_allowed = [&](const std::string& path) {
        return std::ranges::any_of(allowed,
                                   [&](const auto& each) { return is_inside(path, each); });
    };
    const passwd* user = ::getpwuid(::getuid());
    if (user != nullptr && is_inside(user->pw_dir, ".") && !is_allowed(".")) {
        return Error{
            "has a command, which could read your whole home folder from here; run it in the "
            "folder of its project, or allow that with --read ."};
    }
    Executable executable = origin.executable;
    std::string missing;
    for (const std::string& folder : executable.folders) {
        const bool is_hidden = is_inside(folder, ".") && is_hidden_here(folder);
        const auto names_it = [&](const std::string& each) {
            return is_inside(each, ".") && is_hidden_here(each) && is_inside(folder, each);
        };
        if (is_hidden ? std::ranges::none_of(allowed, names_it)
                      : !is_inside(folder, ".") && !is_allowed(folder))
            missing += " --read " + shell_quoted(folder);
    }
    if (!missing.empty())
        return Error{
            "has a command that reads hidden files, or files outside this folder; allow that with" +
            missing};
    for (const std::string& folder : allowed) {
        if (std::ranges::count(executable.folders, folder) == 0)
            executable.folders.push_back(folder);
    }
    // A saved failure has its date in its command, unless that is the usual one.
    const bool is_saved = !origin.directory.empty();
    Result<SystemSetup> system = load_executable(executable, origin.upgrade, kRunTimeout, is_saved);
    if (system.ok()) return system;
    std::error_code none;
    const bool has_moved =
        !origin.directory.empty() && !std::filesystem::equivalent(origin.directory, ".", none);
    if (!has_moved) return Error{"is a run with " + system.error().message};
    return Error{
        fmt::format("needs the files of the folder in which it was saved; first do cd {}\nHere it "
                    "is a run with {}",
                    shell_quoted(origin.directory), system.error().message)};
}

void warn_of_other_inputs(const ScenarioOrigin& origin, const SystemSetup& system,
                          const std::string& file) {
    const auto warn_if_other = [&](std::string RealInputs::*input, const char* what) {
        const std::string& then = origin.inputs.*input;
        const std::string& now = system.inputs.*input;
        if (then.empty() || now.empty() || then == now) return;
        fmt::print(stderr,
                   "warning: {} are not those with which '{}' was saved, so its seed may "
                   "give another run\n",
                   what, printable(file));
    };
    warn_if_other(&RealInputs::files, "the real files that the servers read");
    warn_if_other(&RealInputs::processor, "the features of this processor");
}

}  // namespace wavetank
