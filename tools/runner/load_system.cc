// If a library were loaded into this process, all workers would inherit its globals.
#include "tools/runner/load_system.h"

#include <fmt/format.h>

#include <csignal>

#include "sim/hosting/trial.h"
#include "tools/runner/library_trial.h"
#include "tools/runner/workers/isolated.h"
#include "worker.pb.h"

namespace wavetank {
namespace {

worker::LoadedLibrary load_here(const std::string& path) {
    worker::LoadedLibrary loaded;
    const Result<LibraryExports> exports = exports_of_library(path);
    if (!exports.ok()) {
        loaded.set_error(exports.error().message);
        return loaded;
    }
    for (const auto field : LibraryExports::kFields) loaded.add_exports(exports.value().*field);
    return loaded;
}

Result<SystemSetup> load_in_worker(const std::string& path, Duration timeout) {
    const auto result = run_isolated<worker::LoadedLibrary>({}, [&] { return load_here(path); });
    if (const auto* end = std::get_if<ProcessEnd>(&result)) {
        if (end->signal != 0) std::raise(end->signal);  // as if this process had loaded it
        return Error{
            fmt::format("loading '{}' ends the process: {}", path, finding_of(*end).message)};
    }
    const auto& loaded = std::get<worker::LoadedLibrary>(result);
    if (!loaded.error().empty()) return Error{loaded.error()};
    SystemSetup system{.library = path};
    int place = 0;
    for (const auto field : LibraryExports::kFields) {
        system.exports.*field = place < loaded.exports_size() && loaded.exports(place);
        ++place;
    }
    system.exports.habits = habits_of(system, timeout);
    return system;
}

}  // namespace

Result<SystemSetup> load_system(const LibraryPaths& paths, Duration timeout) {
    Result<SystemSetup> system = load_in_worker(paths.library, timeout);
    if (!system.ok()) return Error{"--system: " + system.error().message};
    if (!paths.upgrade) return system;
    const Result<SystemSetup> upgrade = load_in_worker(*paths.upgrade, timeout);
    if (!upgrade.ok()) return Error{"--upgrade: " + upgrade.error().message};
    if (system.value().exports.operation != upgrade.value().exports.operation) {
        return Error{"--upgrade: only one of the two libraries exports wavetank_operation"};
    }
    system.value().upgrade = upgrade.value().library;
    system.value().exports = system.value().exports & upgrade.value().exports;
    return system;
}

}  // namespace wavetank
