// Looks up the exported functions by their names.
#include "sim/library/system_library.h"

#include <dlfcn.h>
#include <fmt/format.h>

#include <filesystem>

#include "sim/library/library_libc.h"

namespace wavetank {

template <class Function>
bool SystemLibrary::find(const char* name, Function* function) {
    *function = reinterpret_cast<Function>(::dlsym(handle_, name));
    return *function != nullptr;
}

Result<std::unique_ptr<SystemLibrary>> SystemLibrary::load(const std::string& path) {
    // Without a slash, the loader would look in other folders.
    void* handle = ::dlopen(std::filesystem::absolute(path).c_str(), RTLD_NOW | RTLD_LOCAL);
    if (handle == nullptr) return Error{fmt::format("cannot load '{}': {}", path, ::dlerror())};
    std::unique_ptr<SystemLibrary> library(new SystemLibrary(handle));
    redirect_libc(handle);
    const char* missing = nullptr;
    if (!library->find("wavetank_create", &library->create)) missing = "wavetank_create";
    if (!library->find("wavetank_receive", &library->receive)) missing = "wavetank_receive";
    if (!library->find("wavetank_wake", &library->wake)) missing = "wavetank_wake";
    if (!library->find("wavetank_operation", &library->operation) &&
        !library->find("wavetank_request", &library->request)) {
        missing = "wavetank_request";
    }
    if (!library->find("wavetank_look", &library->look)) missing = "wavetank_look";
    library->find("wavetank_synced", &library->synced);
    library->find("wavetank_entry", &library->entry);
    library->find("wavetank_order", &library->order);
    library->find("wavetank_unsupported_orders", &library->unsupported_orders);
    library->find("wavetank_disk_faults", &library->disk_faults);
    library->find("wavetank_sync_failed", &library->sync_failed);
    library->find("wavetank_destroy", &library->destroy);
    if (library->disk_faults != nullptr && library->synced != nullptr &&
        library->sync_failed == nullptr) {
        missing = "wavetank_sync_failed";
    }
    if (missing != nullptr) {
        return Error{fmt::format("'{}' does not export {}; see wavetank_system.h", path, missing)};
    }
    return library;
}

SystemLibrary::~SystemLibrary() {
    if (handle_ != nullptr) ::dlclose(handle_);
}

std::shared_ptr<const SystemLibrary> SystemLibrary::for_a_start() const {
    return {std::shared_ptr<void>(), this};
}

std::string SystemLibrary::threads_of(void*) const {
    return {};
}

}  // namespace wavetank
