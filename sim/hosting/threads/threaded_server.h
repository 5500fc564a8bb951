// One start of a server whose library has threads (core/system/wavetank_threads.h). To the host it
// is a server without threads: each call makes a thread or wakes one, and returns when all threads
// wait. To the library it changes those functions of the host that threads have to share.
#pragma once

#include <array>
#include <deque>
#include <functional>
#include <map>
#include <string>

#include "core/system/wavetank_system.h"
#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {

// What a library with threads calls instead of an imported function; zero if there is nothing.
// `plain` has the functions that every library gets instead of its own.
uintptr_t threaded_replacement(std::string_view name, uintptr_t (*plain)(std::string_view));

class ThreadedServer {
 public:
    struct Library {
        LibraryCopy& copy;  // which no other server uses meanwhile
        int restrictions;   // the result of wavetank_threads
        decltype(&wavetank_create) create;
        decltype(&wavetank_look) look;
        // These may be null.
        decltype(&wavetank_wake) wake;
        decltype(&wavetank_synced) synced;
        decltype(&wavetank_sync_failed) sync_failed;
        LinuxPort& port;
    };
    using Tell = decltype(ThreadScheduler::Options::tell);
    // Begins with the constructors and wavetank_create. `host` is changed until this is destroyed.
    ThreadedServer(const Library& library, wt_host* host, Tell tell);
    ~ThreadedServer();
    ThreadedServer(const ThreadedServer&) = delete;
    ThreadedServer& operator=(const ThreadedServer&) = delete;

    // A request may wait for messages, so each kind has threads of its own.
    enum class Input : uint8_t { FromPeer, Request, Order, Other };
    // Calls `work` in a new thread, with what wavetank_create has returned. `call` names it.
    void give(Input kind, const char* call, std::function<void(void* server)> work);
    void wake();
    void on_synced(uint64_t token, bool failed);
    // Runs the threads that are ready.
    void run();

    // False until wavetank_create has returned. The next two functions require it.
    bool has_started() const { return server_ != nullptr; }
    bool is_behind() const { return is_behind_; }
    bool is_held_up() const { return process_.threads.is_busy(); }
    bool is_busy() const { return is_behind_ || is_held_up(); }
    // While a thread may have half changed the state, at most the ends of the log are up to date.
    void look(wt_state* state);
    // After `look`: the log may be half changed, too, so the adapter must not be asked about it.
    bool is_locked() const { return is_locked_; }
    void look_with(const std::function<void(void* server)>& work);
    std::string describe();
    std::string stuck_threads();

 private:
    struct Call {
        const char* name;
        std::function<void(void*)> work;
    };
    struct Calls {
        std::deque<Call> waiting;
        uint32_t running = 0;
    };
    // Who has asked for a sync.
    struct Syncer {
        int* result;  // of a thread that waits for it; null: the library, with this token
        uint64_t token;
    };
    class Running;
    static ThreadedServer& self();

    ThreadScheduler::Options options_of_threads(Tell tell);
    void change_host();
    void create();
    void queue(Input kind, Call call);
    void start_calls(Calls& calls);
    void begin_sync(const Syncer& syncer);
    wt_bytes kept(wt_bytes bytes);
    void refresh();

    static inline ThreadedServer* running_ = nullptr;

    const Library library_;
    wt_host* const host_;
    const wt_host plain_;  // as it was
    const bool has_trace_;
    ThreadedProcess process_;
    void* server_ = nullptr;
    std::array<Calls, 4> calls_;  // by Input
    std::map<uint64_t, Syncer> syncs_;
    uint64_t last_sync_ = 0;
    Instant own_alarm_ = Instant::never();   // of the library
    Instant host_alarm_ = Instant::never();  // as the host knows it
    wt_state shown_{};                       // the last one that was not half changed
    bool is_behind_ = false;                 // shown_ is older than the last look
    bool is_locked_ = false;
};

}  // namespace wavetank
