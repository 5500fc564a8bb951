// `wavetank list`: the scenarios that `run` would run, with their stories.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>

#include "core/base/text.h"
#include "reports/causes.h"
#include "tools/runner/scenario_libraries.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/simulate/commands.h"
#include "tools/wavetank/simulate/selection_options.h"

namespace wavetank {
namespace {

constexpr std::size_t kNameColumnsMax = 48;  // a longer name moves only its own story

std::optional<std::string> first_library() {
    for (const std::string& folder : scenario_libraries()) {
        std::error_code none;
        if (std::filesystem::is_directory(folder, none)) return folder;
    }
    return std::nullopt;
}

std::string list_json(const std::vector<LoadedScenario>& scenarios,
                      const std::vector<std::string>& names) {
    nlohmann::json all = nlohmann::json::array();
    for (std::size_t i = 0; i < scenarios.size(); ++i) {
        std::vector<std::string> known;
        for (const KnownFailure& each : scenarios[i].setup.known_failures)
            known.push_back(printable(words_of(each)));
        all.push_back({{"name", printable(names[i])},
                       {"file", printable(scenarios[i].file)},
                       {"story", printable(scenarios[i].setup.story)},
                       {"known_failures", known}});
    }
    return nlohmann::json{{"version", kCommandJsonVersion}, {"scenarios", all}}.dump(1) + "\n";
}

Result<int> list_scenarios(const Program& program, const Arguments& arguments, std::string* json) {
    const Result<NameFilter> filter = read_filter(arguments);
    if (!filter.ok()) return filter.error();
    const std::optional<std::string> library = first_library();
    std::vector<std::string> paths = arguments.words;
    if (paths.empty() && !library) return Error{"no scenario library was found; name a folder"};
    if (paths.empty()) paths = {*library};
    const Result<LoadedScenarios> loaded = load_scenarios(*program.engine, paths, filter.value());
    if (!loaded.ok()) {
        program.err << loaded.error().message << "\n";
        return kExitUsage;
    }
    std::vector<std::string> names;
    std::size_t width = 0;
    for (const LoadedScenario& scenario : loaded.value().scenarios) {
        std::filesystem::path name = scenario.file;
        if (arguments.words.empty()) name = name.lexically_relative(*library).replace_extension();
        names.push_back(first_line_of(name.string()));
        if (names.back().size() <= kNameColumnsMax) width = std::max(width, names.back().size());
    }
    auto name = names.begin();
    for (const LoadedScenario& scenario : loaded.value().scenarios) {
        std::string story = scenario.setup.story;
        for (const KnownFailure& known : scenario.setup.known_failures) {
            story += fmt::format(" [known failure: {}]", words_of(known));
        }
        program.out << fmt::format("{:<{}}  {}\n", *name++, width, printable(story));
    }
    if (json != nullptr) *json = list_json(loaded.value().scenarios, names);
    return kExitPassed;
}

Result<int> run_list(const Program& program, const Arguments& arguments) {
    return run_with_json(program, arguments, [&](const Program& shown, std::string* json) {
        return list_scenarios(shown, arguments, json);
    });
}

}  // namespace

constexpr CommandRow kListScenariosRows[] = {
    row::text(R"(usage: wavetank list [SCENARIO...] [OPTIONS]

Prints a line for each scenario: the name that 'run' accepts, its story, and its
known failures. SCENARIO is the name of a scenario or folder in the library, or
a path. The default is the whole library.

)"),
    row::option(option::kFilter, "TEXT", "only the scenarios with this text in their names"),
    row::option(option::kExclude, "TEXT", "skip those. Both are repeatable and accept * and ?"),
    kJsonRow,
    row::text(R"(
examples:
  wavetank list -k lease --exclude clock
  wavetank list scenarios

exit code: 0 listed, 64 a file has errors, nothing matches, or wrong usage
)"),
};

constexpr CommandTable kListScenariosCommand{
    .name = "list",
    .summary = "list scenarios with their one-line descriptions",
    .rows = kListScenariosRows,
    .run = run_list};

}  // namespace wavetank
