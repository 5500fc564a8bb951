// A shared library that implements a Raft server with core/system/wavetank_system.h.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/system/wavetank_system.h"
#include "core/system/wavetank_threads.h"
#include "sim/world/capabilities.h"

namespace wavetank {

class World;
struct LinuxPort;

class SystemLibrary {
 public:
    // The error says what is missing.
    static Result<std::unique_ptr<SystemLibrary>> load(const std::string& path);
    // What the library imports although it is not simulated, in sentences. It is not loaded.
    static std::vector<std::string> unsimulated_calls(const std::string& path);
    // How many libraries stay in this process on purpose. They keep nothing from run to run.
    static uint64_t libraries_kept();
    // For functions that are part of the program.
    SystemLibrary() = default;
    SystemLibrary(const SystemLibrary&) = delete;
    SystemLibrary& operator=(const SystemLibrary&) = delete;

    std::function<decltype(wavetank_create)> create;
    decltype(&wavetank_receive) receive = nullptr;
    decltype(&wavetank_wake) wake = nullptr;
    decltype(&wavetank_request) request = nullptr;      // or
    decltype(&wavetank_operation) operation = nullptr;  // this one
    decltype(&wavetank_look) look = nullptr;
    // These may be null.
    decltype(&wavetank_synced) synced = nullptr;
    decltype(&wavetank_entry) entry = nullptr;
    decltype(&wavetank_order) order = nullptr;
    decltype(&wavetank_learners) learners = nullptr;
    decltype(&wavetank_unsupported_orders) unsupported_orders = nullptr;
    decltype(&wavetank_disk_faults) disk_faults = nullptr;
    decltype(&wavetank_sync_failed) sync_failed = nullptr;
    decltype(&wavetank_destroy) destroy = nullptr;
    decltype(&wavetank_describe) describe = nullptr;
    decltype(&wavetank_deadlock) deadlock = nullptr;
    decltype(&wavetank_traits) traits = nullptr;
    decltype(&wavetank_checks) checks = nullptr;
    decltype(&wavetank_hold_ups) hold_ups = nullptr;

    // The functions for one start of a server. This object must outlive the result. A library with
    // threads gets new globals, and tells the trace of `world` what its threads do.
    // `port` is for one with its own sockets and files, and otherwise null.
    std::shared_ptr<const SystemLibrary> for_a_start(World& world, LinuxPort* port) const;
    // `option` is one of those that wavetank_threads returns.
    bool asks_for(int option) const { return (options_of_threads_ & option) != 0; }
    bool has_threads() const { return !threaded_path_.empty(); }
    // False while the wavetank_create of a library with threads waits. It shows nothing then.
    bool has_started(void* server) const;
    // True if the last look at a library with threads has given an older state, but the new log.
    bool is_behind(void* server) const;
    // Lines about what the threads of `server` wait for; empty if the library has none.
    std::string threads_of(void* server) const;

    // `fault` is WT_DISK_ERRORS or WT_DISK_DAMAGE.
    bool handles(int fault) const { return disk_faults != nullptr && (disk_faults() & fault) != 0; }
    bool declares(int trait) const { return traits != nullptr && (traits() & trait) != 0; }
    bool stops_on_purpose() const { return declares(WT_STOPS_ON_PURPOSE); }
    bool passes_system_calls() const { return !has_threads() && declares(WT_PASSES_SYSTEM_CALLS); }
    LibraryExports exports() const {
        const int excluded = unsupported_orders != nullptr ? unsupported_orders() : 0;
        const int own = traits != nullptr ? traits() : 0;
        return {.order = order != nullptr,
                .entry = entry != nullptr,
                .operation = operation != nullptr,
                .disk_errors = handles(WT_DISK_ERRORS),
                .disk_damage = handles(WT_DISK_DAMAGE),
                .old_ids = (excluded & WT_NO_OLD_IDS) == 0,
                .transfers = (excluded & WT_NO_TRANSFERS) == 0,
                .leader_removal = (excluded & WT_NO_LEADER_REMOVAL) == 0,
                .demotion = (excluded & WT_NO_DEMOTION) == 0,
                .indexes = (own & WT_SHOWS_ONLY_APPLIED) == 0,
                .no_machine_calls = (own & WT_NO_MACHINE_CALLS) != 0,
                .learners = learners != nullptr && (own & WT_NO_LEARNERS) == 0,
                .own_clocks = (own & WT_SHARES_CLOCK) == 0,
                .hold_ups = hold_ups != nullptr && (own & WT_HOLDS_UP) != 0,
                .own_linux = asks_for(WT_OWN_SOCKETS_AND_FILES),
                .crashes = (own & WT_SURVIVES_CRASHES) == 0,
                .replaces_leaders = (own & WT_REPLACES_USELESS_LEADERS) != 0,
                .completes_orders = (own & WT_COMPLETES_ORDERS) != 0};
    }

 private:
    template <class Function>
    bool find(const char* name, Function* function);
    // Returns the name of one that is missing; or null.
    const char* find_all(bool has_threads);

    void* handle_ = nullptr;
    std::shared_ptr<void>
        plain_;  // the same handle, if the library has no threads (plain_library.h)
    // Of a library with threads; otherwise empty. Its handle is of a copy, which is never closed.
    std::string threaded_path_;
    int options_of_threads_ = 0;
};

// What a server runs at its first start, and at all later ones.
struct Libraries {
    const SystemLibrary* first = nullptr;
    const SystemLibrary* later = nullptr;
};

}  // namespace wavetank
