// Reads the files, and gives scenarios with the same name different ones.
#include "scenarios/run/loaded_scenarios.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <map>

#include "core/base/text.h"
#include "reports/failure_folder.h"

namespace wavetank {
namespace {

Result<std::string> file_content(const std::string& path) {
    if (std::filesystem::is_directory(path)) return Error{fmt::format("'{}' is a folder", path)};
    if (std::optional<std::string> text = read_file(path)) return *std::move(text);
    return Error{fmt::format("cannot read '{}': no such file, or no permission", path)};
}

// `shrink` and `hunt` write the seed into the first line of their scenarios.
std::optional<uint64_t> seed_in(std::string_view text) {
    if (!text.starts_with(kFailsWithSeed)) return std::nullopt;
    text.remove_prefix(kFailsWithSeed.size());
    const Result<uint64_t> seed =
        read_number("", std::string(text.substr(0, text.find_first_not_of("0123456789"))));
    return seed.ok() ? std::optional(seed.value()) : std::nullopt;
}

// A folder may also hold other files in Protobuf's text format, unless they end in .textproto.
bool is_of_another_program(const std::string& file, std::string_view text,
                           const std::vector<std::string>& paths) {
    const bool was_named = std::find(paths.begin(), paths.end(), file) != paths.end();
    return !was_named && !file.ends_with(".textproto") && text.find("story") == std::string::npos;
}

}  // namespace

Result<std::vector<LoadedScenario>> load_scenarios(const Engine& engine,
                                                   const std::vector<std::string>& paths) {
    const Result<std::vector<std::string>> files = engine.find(paths);
    if (!files.ok()) return files.error();
    std::vector<LoadedScenario> scenarios;
    std::map<std::string, int> uses_of_name;
    std::string mistakes;
    for (const std::string& file : files.value()) {
        Result<std::string> text = file_content(file);
        Result<Setup> setup = text.ok() ? engine.parse(text.value(), file) : text.error();
        if (!setup.ok() && text.ok() && is_of_another_program(file, text.value(), paths)) {
            std::cerr << fmt::format(
                "notice: {} is left out: it has no story, so it is no scenario\n", file);
            continue;
        }
        if (!setup.ok()) {
            mistakes += (mistakes.empty() ? "" : "\n") + setup.error().message;
            continue;
        }
        const Result<std::optional<RunName>> failed = recorded_run(file);
        if (!failed.ok()) return failed.error();
        LoadedScenario& scenario = scenarios.emplace_back();
        scenario.file = file;
        scenario.seed = seed_in(text.value());
        scenario.text = std::move(text.value());
        scenario.setup = std::move(setup.value());
        if (failed.value()) {
            scenario.setup.name = failed.value()->scenario;
            scenario.seed = failed.value()->seed;
        }
        ++uses_of_name[scenario.setup.name];
    }
    if (!mistakes.empty()) return Error{std::move(mistakes)};
    if (scenarios.empty()) return Error{"none of these files is a scenario"};
    for (LoadedScenario& scenario : scenarios) {
        for (const std::string& notice : scenario.setup.notices) std::cerr << notice << "\n";
        if (uses_of_name[scenario.setup.name] > 1) scenario.setup.name += "@" + scenario.file;
    }
    return scenarios;
}

}  // namespace wavetank
