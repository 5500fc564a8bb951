// Looks up the exported functions by their names.
#include "sim/library/system_library.h"

#include <dlfcn.h>
#include <fmt/format.h>

#include <filesystem>

#include "sim/library/plain_library.h"
#include "sim/library/threaded_library.h"
#include "sim/loader/unsimulated_calls.h"

namespace wavetank {

template <class Function>
bool SystemLibrary::find(const char* name, Function* function) {
    *function = reinterpret_cast<Function>(::dlsym(handle_, name));
    return *function != nullptr;
}

const char* SystemLibrary::find_all(bool has_threads) {
    const char* missing = nullptr;
    decltype(&wavetank_create) plain_create = nullptr;
    if (!find("wavetank_create", &plain_create)) missing = "wavetank_create";
    create = plain_create;
    decltype(&wavetank_threads) threads = nullptr;
    if (has_threads && find("wavetank_threads", &threads)) options_of_threads_ = threads();
    if (!find("wavetank_receive", &receive) && !asks_for(WT_OWN_SOCKETS_AND_FILES))
        missing = "wavetank_receive";
    if (!find("wavetank_wake", &wake) && !has_threads) missing = "wavetank_wake";
    if (!find("wavetank_operation", &operation) && !find("wavetank_request", &request)) {
        missing = "wavetank_request";
    }
    if (!find("wavetank_look", &look)) missing = "wavetank_look";
    find("wavetank_synced", &synced);
    find("wavetank_entry", &entry);
    find("wavetank_order", &order);
    find("wavetank_learners", &learners);
    find("wavetank_unsupported_orders", &unsupported_orders);
    find("wavetank_disk_faults", &disk_faults);
    find("wavetank_sync_failed", &sync_failed);
    find("wavetank_destroy", &destroy);
    find("wavetank_describe", &describe);
    find("wavetank_deadlock", &deadlock);
    find("wavetank_traits", &traits);
    if (!has_threads) find("wavetank_checks", &checks);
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
    if (has_threads) {
        const Result<void*> handle = handle_of_a_copy(file);
        if (!handle.ok()) return failure(handle.error());
        library->handle_ = handle.value();
        library->threaded_path_ = file;
    } else {
        const Result<std::shared_ptr<void>> handle = open_plain_library(file);
        if (!handle.ok()) return failure(handle.error());
        library->plain_ = handle.value();
        library->handle_ = library->plain_.get();
    }
    if (const char* missing = library->find_all(has_threads)) {
        return Error{fmt::format("'{}' does not export {}; see wavetank_system.h", path, missing)};
    }
    return library;
}

std::vector<std::string> SystemLibrary::unsimulated_calls(const std::string& path) {
    const std::string file = std::filesystem::absolute(path);
    return unsimulated_calls_of(file, asks_for_threads(file));
}

uint64_t SystemLibrary::libraries_kept() {
    return LibraryCopy::libraries_added();
}

std::shared_ptr<const SystemLibrary> SystemLibrary::for_a_start(World& world,
                                                                LinuxPort* port) const {
    if (threaded_path_.empty()) return {std::shared_ptr<void>(), this};
    const auto start = std::make_shared<SystemLibrary>();
    start->threaded_path_ = threaded_path_;
    pass_to_threads(*this, threaded_path_, world, port, start.get());
    return start;
}

bool SystemLibrary::has_started(void* server) const {
    return threaded_path_.empty() || threaded_server_of(server).has_started();
}

bool SystemLibrary::is_behind(void* server) const {
    return has_threads() && threaded_server_of(server).is_behind();
}

std::string SystemLibrary::threads_of(void* server) const {
    return threaded_path_.empty() ? "" : threaded_server_of(server).describe();
}

}  // namespace wavetank
