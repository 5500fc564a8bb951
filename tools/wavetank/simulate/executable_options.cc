#include "tools/wavetank/simulate/executable_options.h"

#include <algorithm>
#include <filesystem>

#include "sim/hosting/trial.h"

namespace wavetank {
namespace {

// Who types the absolute path of a file into a command has named it. A file of a runtime is
// readable anyway, and must keep its links.
void allow_files_of(const std::string& command, std::vector<std::string>* folders) {
    for (const std::string& word : shell_words_of(command)) {
        const auto is_below = [&](const char* folder) { return word.starts_with(folder); };
        std::error_code missing;
        if (is_below("/") && std::filesystem::is_regular_file(word, missing) &&
            std::ranges::none_of(std::array{"/usr/", "/bin/", "/sbin/", "/proc/"}, is_below) &&
            std::ranges::count(*folders, word) == 0)
            folders->push_back(word);
    }
}

// Who types a program such as ./.venv/bin/python has named its hidden folder.
void allow_folder_of_program(const std::string& command, std::vector<std::string>* folders) {
    const std::vector<std::string> words = shell_words_of(command);
    const auto word =
        std::ranges::find_if(words, [](const auto& each) { return !each.contains('='); });
    std::error_code missing;
    if (word == words.end() || word->starts_with('/') ||
        !std::filesystem::is_regular_file(*word, missing))
        return;
    const std::string path = std::filesystem::path(*word).lexically_normal();
    const std::size_t hidden = ("/" + path).find("/.");
    if (hidden == path.npos || path.starts_with("../")) return;
    const std::string folder = path.substr(0, path.find('/', hidden));
    if (std::ranges::count(*folders, folder) == 0) folders->push_back(folder);
}

}  // namespace

Result<Executable> read_executable(const Arguments& given) {
    Executable executable{.command = option::kExec.text(given),
                          .client = option::kClient.text(given),
                          .client_command = option::kClientExec.text(given),
                          .http = option::kHttp.all(given),
                          .status = option::kStatus.all(given),
                          .folders = option::kRead.all(given),
                          .setups = option::kSetup.all(given),
                          .workloads = option::kWorkload.all(given),
                          .faults = option::kFault.all(given),
                          .checks = option::kCheck.all(given)};
    if (option::kExec.in(given) && executable.command.empty())
        return Error{"--exec: it names no program"};
    const std::string upgrade = option::kExec.in(given) ? option::kUpgrade.text(given) : "";
    std::vector<std::string> commands = {executable.command, executable.client_command, upgrade};
    for (const auto& [name, own] : kOwnCommands) commands.append_range(executable.*own);
    for (const std::string& command : commands) {
        allow_files_of(command, &executable.folders);
        allow_folder_of_program(command, &executable.folders);
    }
    return executable;
}

}  // namespace wavetank
