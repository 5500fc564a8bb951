#include "tools/wavetank/simulate/reach_of_file.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/characters.h"
#include "scenarios/language/parse.h"
#include "tools/runner/saved_failures.h"

namespace wavetank {
namespace {

void add_reach_of_executable(const Executable& executable, std::vector<Reach>* all) {
    all->push_back({"command", "each server runs", executable.command});
    if (!executable.client_command.empty())
        all->push_back({"command", "each client runs", executable.client_command});
    for (const auto& [name, commands] : kOwnCommands) {
        for (const std::string& command : executable.*commands)
            all->push_back({"command", fmt::format("a {} runs", name), command});
    }
    all->push_back({"folder", "it reads the current folder", "."});
    for (const std::string& folder : executable.folders)
        all->push_back({"folder", "it reads the folder", folder});
}

// `name` is a field of `origin`. It names a library, or a file that has a command.
void add_reach_of_system(const std::string& name, const ScenarioOrigin& origin,
                         const std::string& file, std::vector<Reach>* all) {
    if (name.empty()) return;
    const Result<std::string> path = find_library(name, origin, file);
    if (!path.ok()) {
        all->push_back({"system", "a library or a command, not found here", name});
        return;
    }
    const Result<std::string> text = read_scenario_file(path.value());
    const Executable executable = text.ok() ? origin_of(text.value()).executable : Executable();
    if (executable.command.empty()) {
        all->push_back({"library", "a library, with all your rights", path.value()});
        return;
    }
    all->push_back({"system", "the command is in the file", path.value()});
    add_reach_of_executable(executable, all);
}

}  // namespace

std::vector<Reach> reach_of(const LoadedScenario& scenario,
                            const std::vector<LoadedScenario>& variants) {
    const ScenarioOrigin origin = origin_of(scenario.text);
    std::vector<Reach> all;
    const bool has_command = !origin.executable.command.empty();
    if (has_command) add_reach_of_executable(origin.executable, &all);
    add_reach_of_system(origin.system, origin, scenario.file, &all);
    if (!has_command) {
        add_reach_of_system(origin.upgrade, origin, scenario.file, &all);
    } else if (!origin.upgrade.empty()) {
        all.push_back({"command", "an upgraded server runs", origin.upgrade});
    }
    for (const Step& step : scenario.setup.timeline) {
        const auto* run = step.action ? std::get_if<RunCommand>(&*step.action) : nullptr;
        const auto* restart = step.action ? std::get_if<Restart>(&*step.action) : nullptr;
        if (run == nullptr && (restart == nullptr || !restart->command)) continue;
        const Reach reach{"command", "a step runs", run ? run->command() : *restart->command};
        if (!std::ranges::contains(all, reach)) all.push_back(reach);
    }
    for (const LoadedScenario& variant : variants) {
        for (const Reach& each : reach_of(variant, {})) {
            if (!std::ranges::contains(all, each)) all.push_back(each);
        }
    }
    return all;
}

std::string reach_text(const std::vector<Reach>& all) {
    std::string text = all.empty() ? "" : "This file runs other code than Wavetank's:\n";
    for (const Reach& each : all) {
        std::string line;
        for (const char character : each.text)
            line += character == '\n' ? std::string("\\n") : std::string(1, character);
        text += fmt::format("  {}: {}\n", each.words, visible_line(line));
    }
    return all.empty() ? text : text + "\n";
}

}  // namespace wavetank
