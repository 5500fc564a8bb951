// If a library were loaded into this process, all workers would inherit its globals.
#include "scenarios/run/load_system.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>

#include "core/base/text.h"
#include "scenarios/run/workers/isolated.h"
#include "sim/library/system_library.h"
#include "sim/loader/elf_file.h"
#include "worker.pb.h"

namespace wavetank {
namespace {

worker::LoadedLibrary load_here(const std::string& path) {
    worker::LoadedLibrary loaded;
    const auto library = SystemLibrary::load(path);
    if (!library.ok()) {
        loaded.set_error(library.error().message);
        return loaded;
    }
    // Its transport's own messages would count as the Raft's, and so a correct Raft could fail.
    if (!library.value()->has_threads() &&
        ElfFile(path).exported("wavetank_is_from_raft") != nullptr) {
        loaded.set_error(
            fmt::format("'{}' exports wavetank_is_from_raft, which is not supported; rebuild it "
                        "with the kit of this release, and without that function",
                        path));
        return loaded;
    }
    const LibraryExports exports = library.value()->exports();
    for (const auto field : LibraryExports::kFields) loaded.add_exports(exports.*field);
    loaded.add_exports(library.value()->passes_system_calls());
    return loaded;
}

Result<SystemSetup> load_in_worker(const std::string& path, bool& passes_system_calls) {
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
    passes_system_calls = place < loaded.exports_size() && loaded.exports(place);
    if (system.exports.no_machine_calls || system.exports.own_linux) return system;
    for (const std::string& sentence : SystemLibrary::unsimulated_calls(path)) {
        std::fputs(fmt::format("warning: {}\n", printable(sentence)).c_str(), stderr);
    }
    return system;
}

}  // namespace

Result<SystemSetup> load_system(const LibraryPaths& paths) {
    bool first_passes = false;
    bool later_passes = false;
    Result<SystemSetup> system = load_in_worker(paths.library, first_passes);
    if (!system.ok()) return Error{"--system: " + system.error().message};
    if (!paths.upgrade) return system;
    const Result<SystemSetup> upgrade = load_in_worker(*paths.upgrade, later_passes);
    if (!upgrade.ok()) return Error{"--upgrade: " + upgrade.error().message};
    if (system.value().exports.operation != upgrade.value().exports.operation) {
        return Error{"--upgrade: only one of the two libraries exports wavetank_operation"};
    }
    if (system.value().exports.own_linux != upgrade.value().exports.own_linux) {
        return Error{"--upgrade: only one of the two libraries has WT_OWN_SOCKETS_AND_FILES"};
    }
    if (!system.value().exports.crashes || !upgrade.value().exports.crashes)
        return Error{
            "--upgrade: a Maelstrom node has no disk, from which the new version could start"};
    if (first_passes != later_passes) {
        return Error{
            "--upgrade: the two libraries cannot share connections and files, because only one has "
            "WT_PASSES_SYSTEM_CALLS. In Go, build both with the same OwnSocketsAndFiles"};
    }
    system.value().upgrade = upgrade.value().library;
    system.value().exports = system.value().exports & upgrade.value().exports;
    return system;
}

}  // namespace wavetank
