// If a library were loaded into this process, all workers would inherit its globals.
#include "scenarios/run/library_abilities.h"

#include <fmt/format.h>

#include <csignal>
#include <cstdio>

#include "core/base/text.h"
#include "scenarios/run/workers/isolated.h"
#include "sim/library/system_library.h"
#include "worker.pb.h"

namespace wavetank {
namespace {

struct LibraryAbility {
    bool SystemSetup::*field;
    bool (*is_in)(const SystemLibrary& library);
};
// A new ability needs only a line here.
constexpr LibraryAbility kLibraryAbilities[] = {
    {&SystemSetup::takes_orders, [](const SystemLibrary& it) { return it.order != nullptr; }},
    {&SystemSetup::shows_log, [](const SystemLibrary& it) { return it.entry != nullptr; }},
    {&SystemSetup::is_store, [](const SystemLibrary& it) { return it.operation != nullptr; }},
    {&SystemSetup::handles_disk_errors,
     [](const SystemLibrary& it) { return it.handles(WT_DISK_ERRORS); }},
    {&SystemSetup::handles_disk_damage,
     [](const SystemLibrary& it) { return it.handles(WT_DISK_DAMAGE); }},
};

worker::LoadedLibrary load_here(const std::string& path) {
    worker::LoadedLibrary loaded;
    const auto library = SystemLibrary::load(path);
    if (!library.ok()) {
        loaded.set_error(library.error().message);
        return loaded;
    }
    for (const LibraryAbility& ability : kLibraryAbilities)
        loaded.add_abilities(ability.is_in(*library.value()));
    return loaded;
}

Result<SystemSetup> load_in_worker(const std::string& path) {
    const auto result = run_isolated<worker::LoadedLibrary>({}, [&] { return load_here(path); });
    if (const auto* end = std::get_if<ProcessEnd>(&result)) {
        if (end->signal != 0) std::raise(end->signal);  // as if this process had loaded it
        return Error{
            fmt::format("loading '{}' ends the process: {}", path, finding_of(*end).message)};
    }
    const auto& loaded = std::get<worker::LoadedLibrary>(result);
    if (!loaded.error().empty()) return Error{loaded.error()};
    for (const std::string& sentence : SystemLibrary::unsimulated_calls(path)) {
        std::fputs(fmt::format("warning: {}\n", printable(sentence)).c_str(), stderr);
    }
    SystemSetup system{.library = path};
    int place = 0;
    for (const LibraryAbility& ability : kLibraryAbilities) {
        system.*ability.field = place < loaded.abilities_size() && loaded.abilities(place);
        ++place;
    }
    return system;
}

}  // namespace

Result<SystemSetup> load_system(const LibraryPaths& paths) {
    Result<SystemSetup> system = load_in_worker(paths.library);
    if (!system.ok()) return Error{"--system: " + system.error().message};
    if (!paths.upgrade) return system;
    const Result<SystemSetup> upgrade = load_in_worker(*paths.upgrade);
    if (!upgrade.ok()) return Error{"--upgrade: " + upgrade.error().message};
    if (system.value().is_store != upgrade.value().is_store) {
        return Error{"--upgrade: only one of the two libraries exports wavetank_operation"};
    }
    system.value().upgrade = upgrade.value().library;
    for (const LibraryAbility& ability : kLibraryAbilities) {
        system.value().*ability.field &= upgrade.value().*ability.field;
    }
    return system;
}

}  // namespace wavetank
