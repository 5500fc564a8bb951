// A path is saved as the command had it, so it does not depend on where the failure is written.
#include "tools/runner/saved_failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "core/base/text.h"
#include "reports/stored/failure_folder.h"
#include "sim/record/oracles.h"
#include "tools/runner/executable/saved_executable.h"
#include "tools/runner/executable/system_file.h"

namespace wavetank {
namespace {

namespace fs = std::filesystem;

// Relative, if the file is below the current directory.
std::string short_path(const std::string& file) {
    std::error_code none;
    const fs::path below = fs::path(file).lexically_relative(fs::current_path(none));
    return below.empty() || *below.begin() == ".." ? file : "./" + below.string();
}

Error needs(const std::string& file, const std::string& what) {
    return Error{printable(fmt::format("'{}' is a run with {}", file, what))};
}

// `given` is no library and no executable.
Result<SystemSetup> executable_of(const LoadedScenario& file, const ScenarioOrigin& origin,
                                  const SystemSetup& given,
                                  std::map<std::string, SystemSetup>* loaded) {
    const std::string key = words_of({.upgrade = origin.upgrade, .executable = origin.executable});
    if (loaded->contains(key)) return loaded->at(key);
    const Result<SystemSetup> system = load_saved_executable(origin, given.executable.folders);
    if (!system.ok()) return Error{printable("'" + file.file + "' " + system.error().message)};
    return (*loaded)[key] = system.value();
}

// The servers for a file; `loaded` has those of earlier files.
Result<SystemSetup> system_of(const LoadedScenario& file, const SystemSetup& given,
                              std::map<std::string, SystemSetup>* loaded) {
    const ScenarioOrigin origin = origin_of(file.text);
    if (given.is_executable()) return given;
    if (!origin.executable.command.empty())
        return given.empty() ? executable_of(file, origin, given, loaded) : given;
    SystemSetup wanted = given;
    for (const auto& [saved, path] :
         {std::pair{&origin.system, &wanted.library}, {&origin.upgrade, &wanted.upgrade}}) {
        if (saved->empty() || !path->empty()) continue;
        const Result<std::string> found = find_library(*saved, origin, file.file);
        if (!found.ok()) return found.error();
        *path = found.value();
    }
    const std::string key = words_of(wanted);
    if (key == words_of(given)) return given;
    if (loaded->contains(key)) return loaded->at(key);
    const Result<SystemSetup> system = load_system_file(
        {wanted.library, wanted.upgrade.empty() ? std::nullopt : std::optional(wanted.upgrade)});
    if (!system.ok()) return needs(file.file, system.error().message);
    return (*loaded)[key] = system.value();
}

}  // namespace

ScenarioOrigin origin_of_run(const Runner& runner, const SystemSetup& system,
                             const RunRecord& record) {
    std::error_code none;
    return {
        .system = short_path(system.library),
        .upgrade = system.is_executable() ? system.upgrade : short_path(system.upgrade),
        .directory = system.empty() ? "" : fs::current_path(none),
        .application =
            runner.has_application() ? fs::path(runner.options().program).filename() : "",
        .real = runner.engine().system().real,
        .check_determinism =
            std::ranges::count(record.findings, kDeterminismRule, &Finding::oracle) > 0,
        .executable = system.library.empty() && !system.empty() ? system.executable : Executable(),
        .inputs = system.inputs};
}

Result<std::string> find_library(const std::string& library, const ScenarioOrigin& origin,
                                 const std::string& file) {
    std::error_code none;
    const fs::path saved = fs::absolute(fs::path(origin.directory) / library, none);
    std::vector<fs::path> found;
    // A test that is kept with its project must not load the library of another checkout.
    if (fs::path(library).is_absolute() || origin.directory.empty() ||
        fs::equivalent(origin.directory, ".", none) ||
        fs::exists(fs::path(file).parent_path() / kRecordFile, none))
        found.push_back(saved);
    for (fs::path above = fs::weakly_canonical(fs::absolute(file, none), none);
         above.has_relative_path();) {
        above = above.parent_path();
        // In a folder such as /tmp, the file may be the code of another user.
        if ((fs::status(above, none).permissions() & fs::perms::sticky_bit) == fs::perms::none)
            found.push_back(above / library);
    }
    std::erase_if(found, [&](const fs::path& each) { return !fs::is_regular_file(each, none); });
    const std::string option = &library == &origin.upgrade ? "--upgrade" : "--system";
    const auto lacks = [&](const std::string& why) {
        return needs(file,
                     fmt::format("{0} {1}, {2}; give the library with {0}", option, library, why));
    };
    if (found.empty()) {
        return lacks(fs::exists(saved, none) ? "which was not found here, but only as " +
                                                   saved.lexically_normal().string()
                                             : "which was not found");
    }
    for (const fs::path& other : found) {
        if (fs::equivalent(other, found[0], none) || read_file(other) == read_file(found[0]))
            continue;
        return lacks(fmt::format("which may be {} or {}", found[0].lexically_normal().string(),
                                 other.lexically_normal().string()));
    }
    return short_path(found[0].lexically_normal());
}

std::optional<Error> apply_checks(Runner& runner, const ScenarioOrigin& origin,
                                  const std::string& file) {
    const bool is_real = runner.engine().system().real;
    if (origin.real && !is_real) {
        return Error{
            printable(fmt::format("'{}' is a run on real servers, which no seed repeats; give "
                                  "--real to play it again, or --set origin= to simulate it",
                                  file))};
    }
    if (!origin.application.empty() && !runner.has_application())
        return needs(file, "the application of '" + origin.application + "'; use that program");
    const bool has_system = !origin.system.empty() || !origin.executable.command.empty();
    if (has_system && (is_real || runner.has_application()))
        return needs(file, "--system or --exec, which only simulated runs of `wavetank` can use");
    if (origin.check_determinism && !is_real) runner.check_determinism();
    return std::nullopt;
}

std::optional<Error> apply_libraries(Runner& runner, std::vector<LoadedScenario>* files,
                                     bool for_all) {
    const SystemSetup given = runner.engine().system();
    std::map<std::string, SystemSetup> loaded;
    for (LoadedScenario& file : *files) {
        const Result<SystemSetup> system = system_of(file, given, &loaded);
        if (!system.ok()) return system.error();
        warn_of_other_inputs(origin_of(file.text), system.value(), file.file);
        const std::string words = words_of(system.value());
        for_all &= words != words_of(given) && loaded.size() == 1;
        if (words == words_of(given)) continue;
        runner.use_system(system.value(), file.file);
        Result<Setup> setup = runner.engine().parse(file.text, file.file);
        if (!setup.ok()) return setup.error();
        setup.value().name = file.setup.name;
        setup.value().measure = file.setup.measure;
        file.setup = std::move(setup.value());
    }
    if (for_all && !loaded.empty()) runner.use_system(loaded.begin()->second);
    return std::nullopt;
}

}  // namespace wavetank
