// A path is saved as the command had it, so it does not depend on where the failure is written.
#include "tools/runner/saved_failures.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>

#include "core/base/text.h"
#include "reports/causes.h"
#include "reports/stored/failure_folder.h"
#include "sim/record/oracles.h"
#include "sim/setup/rule_needs.h"
#include "tools/runner/executable/executable_trial.h"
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

// `loaded` has the servers of earlier files.
Result<SystemSetup> executable_of(const LoadedScenario& file, const ScenarioOrigin& origin,
                                  const Runner& runner,
                                  std::map<std::string, SystemSetup>* loaded) {
    const SystemSetup given = runner.engine().system();
    const bool has_block = !origin.executable.command.empty();
    const auto of_file = [&](const Error& error) {
        return Error{printable("'" + file.file + "' " + error.message)};
    };
    const Result<SystemSetup> untried = has_block ? with_options(origin, given) : given;
    if (!untried.ok()) return of_file(untried.error());
    const std::string key = words_of(untried.value());
    if (given.traits && key == words_of(given)) return given;
    if (loaded->contains(key)) return loaded->at(key);
    const Duration timeout = runner.options().timeout;
    const Result<SystemSetup> system =
        has_block ? load_saved_executable(origin, given, timeout)
                  : load_executable(given.executable, given.upgrade, timeout);
    if (!system.ok()) return has_block ? of_file(system.error()) : system.error();
    return (*loaded)[key] = system.value();
}

Result<SystemSetup> system_of(const LoadedScenario& file, const Runner& runner,
                              std::map<std::string, SystemSetup>* loaded) {
    const SystemSetup given = runner.engine().system();
    const ScenarioOrigin origin = origin_of(file.text);
    const bool has_block = !origin.executable.command.empty();
    if (!given.library.empty() && (given.is_executable() || has_block)) return given;
    if (given.is_executable() || has_block)
        return executable_of(file, with_block_of_system(origin, file.file), runner, loaded);
    if (auto error = refuse_options(given.executable); error && origin.system.empty())
        return *error;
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
        {wanted.library, wanted.upgrade.empty() ? std::nullopt : std::optional(wanted.upgrade)},
        given.executable);
    if (!system.ok()) return needs(file.file, system.error().message);
    return (*loaded)[key] = system.value();
}

}  // namespace

ScenarioOrigin origin_of_run(const Runner& runner, const SystemSetup& system,
                             const RunRecord& record) {
    std::error_code none;
    const Finding* failure = record.verdict() == Verdict::Fail ? main_finding(record) : nullptr;
    return {.system = system.is_executable() ? "" : short_path(system.library),
            .upgrade = system.is_executable() ? system.upgrade : short_path(system.upgrade),
            .directory = system.empty() ? "" : fs::current_path(none),
            .application =
                runner.has_application() ? fs::path(runner.options().program).filename() : "",
            .real = runner.engine().system().real,
            .check_determinism =
                std::ranges::count(record.findings, kDeterminismRule, &Finding::oracle) > 0,
            .executable = system.is_executable() ? system.executable : Executable(),
            .inputs = system.inputs,
            .times = system.times,
            .needs = system.empty() || failure == nullptr
                         ? std::vector<std::string>()
                         : names_of_needs(system.can(), failure->oracle)};
}

ScenarioOrigin with_block_of_system(ScenarioOrigin origin, const std::string& file) {
    if (origin.system.empty()) return origin;
    const Result<std::string> path = find_library(origin.system, origin, file);
    const Result<Executable> block = path.ok() ? executable_in(path.value()) : path.error();
    if (!block.ok() || block.value().command.empty()) return origin;
    origin.system.clear();
    origin.executable = block.value();
    return origin;
}

std::optional<Error> apply_options(Runner& runner) {
    const SystemSetup given = runner.engine().system();
    if (!given.is_executable()) return refuse_options(given.executable);
    if (given.traits) return std::nullopt;
    const Result<SystemSetup> system =
        load_executable(given.executable, given.upgrade, runner.options().timeout);
    if (!system.ok()) return system.error();
    runner.use_system(system.value());
    return std::nullopt;
}

std::string lost_need(const ScenarioOrigin& origin, const SystemSetup& system) {
    for (const std::string& need : origin.needs) {
        if (has_need_named(system.can(), need)) continue;
        return printable(fmt::format(
            "it failed in a system with {}, which this one does not show or have", need));
    }
    return "";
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
        Result<SystemSetup> system = system_of(file, runner, &loaded);
        if (!system.ok()) return system.error();
        const ScenarioOrigin origin = origin_of(file.text);
        warn_of_other_inputs(origin, system.value(), file.file);
        if (origin.times != ServerTimes() && system.value().is_executable())
            system.value().times = origin.times;
        const bool is_given = words_of(system.value()) == words_of(given) &&
                              system.value().times == given.times &&
                              system.value().traits.has_value() == given.traits.has_value();
        for_all &= !is_given && loaded.size() == 1;
        if (is_given) continue;
        runner.use_system(system.value(), file.file);
        Result<Setup> setup = runner.engine().parse(file.text, file.file);
        if (!setup.ok()) return setup.error();
        setup.value().name = file.setup.name;
        setup.value().measure = file.setup.measure;
        file.setup = std::move(setup.value());
    }
    // What the trial run of --exec has shown holds for the command, even if some files add to it.
    const bool is_untried = given.is_executable() && !given.traits;
    if (is_untried && loaded.contains(words_of(given))) {
        runner.use_system(loaded.at(words_of(given)));
    } else if (for_all && !loaded.empty()) {
        runner.use_system(loaded.begin()->second);
    }
    // The scenarios that `shrink` derives from a file have no origin.
    if (files->size() == 1 && runner.engine().system().is_executable()) {
        SystemSetup system = runner.engine().system();
        system.times = files->front().setup.system.times;
        runner.use_system(system);
    }
    return std::nullopt;
}

}  // namespace wavetank
