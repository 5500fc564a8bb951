// A shared library that implements a Raft server with core/system/wavetank_system.h.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/system/wavetank_system.h"
#include "core/system/wavetank_threads.h"
#include "sim/world/capabilities.h"
#include "sim/world/node.h"

namespace wavetank {

class LibraryCopy;
class LinuxPort;

// What a server that is a process has shown, beyond wt_state.
struct OutputFacts {
    bool has_state = false;   // it has printed a term
    bool is_durable = false;  // so are its term and vote, once the disk has nothing left to do
    std::optional<Instant> last_message = {};  // see HostedServer
    bool hides_entries = false;                // it has more than its state shows
    LogIndex snapshot = {};                    // see LibraryStep::loaded
};

// The host of each server. The C interface has no use for these functions, because a library
// neither keeps connections to clients nor answers that it does not know.
struct FullHost : wt_host {
    // Tells the client of a write that its outcome is unknown.
    void (*answer_unknown)(wt_host* host, uint64_t request) = nullptr;
    // True if the client has gone on to another operation.
    bool (*is_given_up)(wt_host* host, uint64_t request) = nullptr;
};

class SystemLibrary {
 public:
    // The error says what is missing.
    static Result<std::unique_ptr<SystemLibrary>> load(const std::string& path);
    // For functions that are part of the program.
    SystemLibrary() = default;
    ~SystemLibrary();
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
    std::function<decltype(wavetank_unsupported_orders)> unsupported_orders;
    std::function<decltype(wavetank_disk_faults)> disk_faults;
    decltype(&wavetank_sync_failed) sync_failed = nullptr;
    decltype(&wavetank_destroy) destroy = nullptr;
    decltype(&wavetank_describe) describe = nullptr;
    decltype(&wavetank_deadlock) deadlock = nullptr;
    std::function<decltype(wavetank_traits)> traits;
    std::function<decltype(wavetank_checks)> checks;
    decltype(&wavetank_hold_ups) hold_ups = nullptr;
    // For a system whose state comes from its output; otherwise null. Each state then counts as
    // spoken.
    OutputFacts (*output_facts)(void* server) = nullptr;
    // For the same systems, after each event: whether its node has sent new data to another one.
    void (*on_end_of_event)(void* server, bool has_sent) = nullptr;
    // See LinuxOptions::real_paths.
    std::vector<std::string> real_paths;
    std::optional<Duration> date;  // instead of kUsualDate

    // The functions for one start of a server. This object must outlive the result. A library with
    // threads gets new globals, and tells the trace of `world` what its threads do.
    std::shared_ptr<const SystemLibrary> for_a_start(World& world, LinuxPort& port) const;
    // False if it is part of the program.
    bool is_loaded() const { return !path_.empty(); }
    // True if its own system calls go to the simulated Linux (plain_library.h).
    bool is_sealed() const { return is_sealed_; }
    bool may_read_cycles() const { return may_read_cycles_; }
    bool has_rust() const;
    bool has_threads() const { return has_threads_; }
    // False while the wavetank_create of a library with threads waits. It shows nothing then.
    bool has_started(void* server) const;
    // True if the last look at a library with threads has given an older state, but the new log.
    bool is_behind(void* server) const;
    // True if a thread of `server` could run, but the seed has stopped it.
    bool is_held_up(void* server) const;
    // Lines about what the threads of `server` wait for; empty if the library has none.
    std::string threads_of(void* server) const;
    // The same, but only for those that may keep it from working.
    std::string stuck_threads_of(void* server) const;

    // `fault` is WT_DISK_ERRORS or WT_DISK_DAMAGE.
    bool handles(int fault) const { return disk_faults != nullptr && (disk_faults() & fault) != 0; }
    bool declares(int trait) const { return traits != nullptr && (traits() & trait) != 0; }
    bool stops_on_purpose() const { return declares(WT_STOPS_ON_PURPOSE); }
    bool passes_system_calls() const { return !has_threads() && declares(WT_PASSES_SYSTEM_CALLS); }
    bool syncs_cover_all_names() const {
        if (passes_system_calls()) return !declares(WT_EXACT_FOLDER_SYNCS);
        return (options_of_threads_ & WT_SYNCS_COVER_ALL_NAMES) != 0;
    }
    LibraryExports exports() const {
        const int excluded = unsupported_orders != nullptr ? unsupported_orders() : 0;
        const int own = traits != nullptr ? traits() : 0;
        return {.order = order != nullptr,
                .entry = entry != nullptr,
                .operation = operation != nullptr,
                .cas = (own & WT_NO_CAS) == 0,
                .disk_errors = handles(WT_DISK_ERRORS),
                .disk_damage = handles(WT_DISK_DAMAGE),
                .old_ids = (excluded & WT_NO_OLD_IDS) == 0,
                .transfers = (excluded & WT_NO_TRANSFERS) == 0,
                .leader_removal = (excluded & WT_NO_LEADER_REMOVAL) == 0,
                .demotion = (excluded & WT_NO_DEMOTION) == 0,
                .indexes = (own & WT_SHOWS_ONLY_APPLIED) == 0,
                .learners = learners != nullptr && (own & WT_NO_LEARNERS) == 0,
                .own_clocks = (own & WT_SHARES_CLOCK) == 0,
                .hold_ups = hold_ups != nullptr && (own & WT_HOLDS_UP) != 0,
                .own_linux = is_sealed_,
                .replaces_leaders = (own & WT_REPLACES_USELESS_LEADERS) != 0,
                .completes_orders = (own & WT_COMPLETES_ORDERS) != 0};
    }

 private:
    template <class Function>
    bool find(const char* name, Function* function);
    // Returns the name of one that is missing; or null.
    const char* find_all(bool has_threads);

    const LibraryCopy* copy_ = nullptr;  // null: it is loaded as usual, or is part of the program
    std::shared_ptr<void> plain_;        // see PlainLibrary::handle; null if it has threads
    std::string path_;
    bool has_threads_ = false;
    bool is_sealed_ = false;
    bool may_read_cycles_ = false;
    int options_of_threads_ = 0;
};

// What a server runs at its first start, and at all later ones.
struct Libraries {
    const SystemLibrary* first = nullptr;
    const SystemLibrary* later = nullptr;
    LibraryHabits habits = {};
    std::optional<ExecutableTraits> of_executable = {};  // if its functions drive a process

    // In an upgrade, both versions must support an order.
    Capabilities can() const {
        if (of_executable) return capabilities_of_executable(*of_executable);
        LibraryExports both = first->exports() & later->exports();
        both.habits = habits;
        return capabilities_of_library(both);
    }
};

// For Node::Setup::server: the servers of one world. The libraries must outlive it.
Node::MakeServer library_servers(const Libraries& libraries);

}  // namespace wavetank
