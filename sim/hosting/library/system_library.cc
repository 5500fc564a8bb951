// Looks up the exported functions by their names.
#include "sim/hosting/library/system_library.h"

#include <dlfcn.h>
#include <fmt/format.h>

#include <filesystem>

#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/library/loading_linux.h"
#include "sim/hosting/library/machine_calls.h"
#include "sim/hosting/library/plain_library.h"
#include "sim/hosting/library/threaded_library.h"
#include "sim/hosting/threads/linux_calls.h"

namespace wavetank {
namespace {

// Exports that run in no server have the machine of the constructors (loading_linux.h).
template <class Function, class... Arguments>
auto call_outside_of_servers(Function* function, Arguments... arguments) {
    const InsideServer outside(nullptr, {.process = LinuxProcess::running, .traps = true});
    return function(arguments...);
}

}  // namespace

template <class Function>
bool SystemLibrary::find(const char* name, Function* function) {
    *function = reinterpret_cast<Function>(copy_ != nullptr ? copy_->exported(name)
                                                            : ::dlsym(plain_.get(), name));
    return *function != nullptr;
}

const char* SystemLibrary::find_all(bool has_threads) {
    const char* missing = nullptr;
    decltype(&wavetank_create) plain_create = nullptr;
    if (!find("wavetank_create", &plain_create)) missing = "wavetank_create";
    create = plain_create;
    decltype(&wavetank_threads) threads = nullptr;
    if (has_threads && find("wavetank_threads", &threads))
        options_of_threads_ = call_outside_of_servers(threads);
    if (!find("wavetank_receive", &receive) && !has_threads) missing = "wavetank_receive";
    if (!find("wavetank_wake", &wake) && !has_threads) missing = "wavetank_wake";
    if (!find("wavetank_operation", &operation) && !find("wavetank_request", &request)) {
        missing = "wavetank_request";
    }
    if (!find("wavetank_look", &look)) missing = "wavetank_look";
    find("wavetank_synced", &synced);
    find("wavetank_entry", &entry);
    find("wavetank_order", &order);
    find("wavetank_learners", &learners);
    const auto declaration = [this](const char* name) -> std::function<int()> {
        int (*function)() = nullptr;
        if (!find(name, &function)) return nullptr;
        if (!is_sealed_) return function;
        return [answer = call_outside_of_servers(function)] { return answer; };
    };
    unsupported_orders = declaration("wavetank_unsupported_orders");
    disk_faults = declaration("wavetank_disk_faults");
    traits = declaration("wavetank_traits");
    find("wavetank_sync_failed", &sync_failed);
    find("wavetank_destroy", &destroy);
    find("wavetank_describe", &describe);
    find("wavetank_deadlock", &deadlock);
    if (decltype(&wavetank_checks) function = nullptr;
        !has_threads && find("wavetank_checks", &function)) {
        checks = [function, is_sealed = is_sealed_](const wt_check** all) {
            return is_sealed ? call_outside_of_servers(function, all) : function(all);
        };
    }
    if (!has_threads) find("wavetank_hold_ups", &hold_ups);
    if (disk_faults != nullptr && synced != nullptr && sync_failed == nullptr) {
        missing = "wavetank_sync_failed";
    }
    if (synced == nullptr && passes_system_calls()) missing = "wavetank_synced";
    return missing;
}

Result<std::unique_ptr<SystemLibrary>> SystemLibrary::load(const std::string& path) {
    // Without a slash, the loader would look in other folders.
    const std::string file = std::filesystem::absolute(path);
    const bool has_threads = asks_for_threads(file);
    const auto failure = [&](const Error& why) {
        return Error{fmt::format("cannot load '{}': {}", path, why.message)};
    };
    auto library = std::make_unique<SystemLibrary>();
    library->path_ = file;
    library->has_threads_ = library->is_sealed_ = has_threads;
    begin_loading_linux();
    reset_linux_calls();
    hide_real_variables();
    if (has_threads) {
        const Result<const LibraryCopy*> copy = any_copy_of(file);
        if (!copy.ok()) return failure(copy.error());
        library->copy_ = copy.value();
        library->may_read_cycles_ = copy.value()->may_read_cycles();
    } else {
        const Result<PlainLibrary> plain = open_plain_library(file);
        CycleCounterTrap::end();
        if (!plain.ok()) return failure(plain.error());
        library->plain_ = plain.value().handle;
        library->copy_ = plain.value().copy;
        library->is_sealed_ = plain.value().is_sealed;
        library->may_read_cycles_ = plain.value().may_read_cycles;
    }
    if (const char* missing = library->find_all(has_threads)) {
        return Error{fmt::format("'{}' does not export {}; see wavetank_system.h", path, missing)};
    }
    return library;
}

// Only the library that was loaded has its code, not its starts.
SystemLibrary::~SystemLibrary() {
    if (copy_ == nullptr && plain_ == nullptr) return;
    plain_.reset();
    CycleCounterTrap::end();
    reset_machine_calls();
}

// Its standard library leaves the paths of its source in each program.
bool SystemLibrary::has_rust() const {
    const SystemCallTrap trap(false);
    return ElfFile(path_).bytes().find("library/std/src/") != std::string_view::npos;
}

std::shared_ptr<const SystemLibrary> SystemLibrary::for_a_start(World& world,
                                                                LinuxPort& port) const {
    if (!has_threads_) return {std::shared_ptr<void>(), this};
    const auto start = std::make_shared<SystemLibrary>();
    start->path_ = path_;
    start->may_read_cycles_ = may_read_cycles_;
    start->has_threads_ = start->is_sealed_ = true;
    pass_to_threads(*this, path_, world, port, start.get());
    return start;
}

bool SystemLibrary::has_started(void* server) const {
    return !has_threads_ || threaded_server_of(server).has_started();
}

bool SystemLibrary::is_held_up(void* server) const {
    return has_threads_ && threaded_server_of(server).is_held_up();
}

std::string SystemLibrary::stuck_threads_of(void* server) const {
    return has_threads_ ? threaded_server_of(server).stuck_threads() : "";
}

bool SystemLibrary::is_behind(void* server) const {
    return has_threads() && threaded_server_of(server).is_behind();
}

std::string SystemLibrary::threads_of(void* server) const {
    return has_threads_ ? threaded_server_of(server).describe() : "";
}

}  // namespace wavetank
