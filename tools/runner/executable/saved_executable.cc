#include "tools/runner/executable/saved_executable.h"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iostream>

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
    return is_inside(path, ".") &&
           ("/" + std::filesystem::relative(path, missing).string()).contains("/.") &&
           !std::filesystem::equivalent(path, ".", missing);
}

std::string_view protocol_of(const Executable& executable) {
    return std::string_view(executable.client).substr(0, executable.client.find(':'));
}

void add_missing(const std::vector<std::string>& more, std::vector<std::string>* all) {
    for (const std::string& each : more) {
        if (!std::ranges::contains(*all, each)) all->push_back(each);
    }
}

// The folders of the file that its commands get. With another command, those that are not allowed
// may have been only for the old one.
Result<std::vector<std::string>> allowed_folders(const Executable& saved, const Executable& given,
                                                 bool runs_saved_command) {
    const auto is_allowed = [&](const std::string& path) {
        return std::ranges::any_of(given.folders,
                                   [&](const auto& each) { return is_inside(path, each); });
    };
    const passwd* user = ::getpwuid(::getuid());
    if (runs_saved_command && user != nullptr && is_inside(user->pw_dir, ".") && !is_allowed(".")) {
        return Error{
            "has a command, which could read your whole home folder from here; run it in the "
            "folder of its project, or allow that with --read ."};
    }
    std::vector<std::string> folders;
    std::string missing;
    for (const std::string& folder : saved.folders) {
        const auto names_it = [&](const std::string& each) {
            return is_hidden_here(each) && is_inside(folder, each);
        };
        if (is_hidden_here(folder) ? std::ranges::any_of(given.folders, names_it)
                                   : is_inside(folder, ".") || is_allowed(folder)) {
            folders.push_back(folder);
        } else {
            missing += " --read " + shell_quoted(folder);
        }
    }
    if (missing.empty() || !given.command.empty()) return folders;
    return Error{
        "has a command that reads hidden files, or files outside this folder; allow that with" +
        missing};
}

}  // namespace

Result<SystemSetup> with_options(const ScenarioOrigin& origin, const SystemSetup& given) {
    const Executable& options = given.executable;
    SystemSetup system{.upgrade = given.upgrade.empty() ? origin.upgrade : given.upgrade,
                       .executable = origin.executable};
    Executable& all = system.executable;
    if (!options.command.empty()) all.command = options.command;
    if (!options.client.empty()) {
        if (protocol_of(options) != "http") all.http.clear();
        all.client = options.client;
    }
    if (!options.client_command.empty()) all.client_command = options.client_command;
    const auto name_of = [](const std::string& line) { return line.substr(0, line.find('=')); };
    std::erase_if(all.http, [&](const std::string& line) {
        return std::ranges::contains(options.http, name_of(line), name_of);
    });
    all.http.append_range(options.http);
    add_missing(options.status, &all.status);
    bool runs_saved_command = all.command != options.command ||
                              all.client_command != options.client_command ||
                              system.upgrade != given.upgrade;
    for (const auto& [name, commands] : kOwnCommands) {
        add_missing(options.*commands, &(all.*commands));
        runs_saved_command |= all.*commands != options.*commands;
    }
    auto folders = allowed_folders(origin.executable, options, runs_saved_command);
    if (!folders.ok()) return folders.error();
    all.folders = std::move(folders.value());
    add_missing(options.folders, &all.folders);
    return system;
}

Result<SystemSetup> load_saved_executable(const ScenarioOrigin& origin, const SystemSetup& given,
                                          Duration timeout) {
    const Result<SystemSetup> untried = with_options(origin, given);
    if (!untried.ok()) return untried.error();
    // A saved failure has its date in its command, unless that is the usual one.
    const bool keeps_date = !origin.directory.empty() && !given.is_executable();
    Result<SystemSetup> system =
        load_executable(untried.value().executable, untried.value().upgrade, timeout, keeps_date);
    if (system.ok()) return system;
    std::error_code none;
    const bool has_moved = !given.is_executable() && !origin.directory.empty() &&
                           !std::filesystem::equivalent(origin.directory, ".", none);
    if (!has_moved)
        return Error{"has an executable that cannot be tested; in the words of the options:\n" +
                     system.error().message};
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
        std::cerr << fmt::format(
            "warning: {} are not those with which '{}' was saved, so its seed may "
            "give another run\n",
            what, printable(file));
    };
    warn_if_other(&RealInputs::files, "the real files that the servers read");
    warn_if_other(&RealInputs::processor, "the features of this processor");
}

}  // namespace wavetank
