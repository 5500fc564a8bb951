// Leads the system calls of a library to the simulated Linux, and lets its threads wait there. A
// library without threads cannot wait, except for its disk.
//
// The frequent functions of the C library are replaced. All others run unchanged, and their system
// calls are trapped (sim/hosting/loader/system_call_trap.h). That is slower, but no call gets past
// it.
#pragma once

#include <pthread.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/threads/server_memory.h"

namespace wavetank {

// What a library has of its machine.
class LinuxPort {
 public:
    virtual ~LinuxPort() = default;

    // As SimLinux::call.
    virtual long call(SystemCall& call) = 0;
    // The library's code has taken this long. Returns the time on its clock.
    virtual Instant spend(Duration span) = 0;
    // CLOCK_REALTIME minus CLOCK_MONOTONIC.
    virtual Duration wall_ahead() = 0;
    // The library ends its process, by `exit` or else by `abort`. True if that counts as wt_stop.
    virtual bool may_stop(bool exits) = 0;
    // Does not return. Requires may_stop.
    virtual void stop() = 0;
    // True if the runtime of the library's language ignores SIGPIPE before `main` begins.
    virtual bool ignores_sigpipe() = 0;

    // For LinuxHost::wake. A server with threads sets it while it exists.
    std::function<void(const void*)> wake_threads;
};

// What the C library and the real machine keep for one start of a server.
struct LinuxProcess {
    LinuxProcess(uint32_t server, LinuxPort& its_port)
        : port(its_port), mappings(server, AddressRange::Use::Mappings) {}

    // A crash loses what the streams have not written. Without threads, a global may still point to
    // one of them, so they are freed only by reset_linux_calls.
    void drop_streams(bool frees);
    // Code that is in no thread takes no time, because its calls must not change the run.
    void spend(Duration span);

    LinuxPort& port;
    AddressRange mappings;
    std::map<FILE*, pthread_mutex_t> stream_locks = {};  // its order has no effect
    bool has_mapped_file = false;
    // By descriptor: a copy of what it was before the server replaced it; zero if it has not.
    std::array<long, 3> replaced_streams = {};
    // Of `rand`, once the server has called `srand`: its own part of each seed, and the state.
    std::optional<uint64_t> salt_of_rand = {};
    uint64_t rand = 0;

    // Of the library whose code runs, or of the machine on which it is loaded.
    static inline LinuxProcess* running = nullptr;
};

// What a library calls instead of an imported function; zero if there is nothing. `others` has the
// replacements that come after these.
uintptr_t linux_replacement(std::string_view name, uintptr_t (*others)(std::string_view),
                            bool has_threads);
// For a machine that cannot catch system calls: a function that ends the run as UNKNOWN, if the
// named one opens a file or a socket. Otherwise zero.
uintptr_t refusal_of_machine(std::string_view name);
// Gives what the servers of a library without threads share the state of a new process.
void reset_linux_calls();
// Ends the run as UNKNOWN. `deed` is what the server does, such as "starts a program".
[[noreturn]] void end_as_not_simulated(const std::string& deed);

}  // namespace wavetank
