// Time and random numbers of the C library, for the servers of a system library: they come from the
// host, so that code which uses them still repeats a run. The calls of this program are not
// changed.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/base/time.h"
#include "core/system/wavetank_system.h"
#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/loader/adapter_call.h"
#include "sim/hosting/loader/cycle_counter_trap.h"
#include "sim/hosting/loader/system_call_trap.h"

namespace wavetank {

struct LinuxProcess;

// No real host has a negative clock. So a library's clock is that of its node plus the first value,
// and never below the second one. In milliseconds, both fit into 31 bits.
constexpr Duration kLibraryClockStart = seconds(int64_t{24} * 3600);
constexpr Duration kLibraryClockMin = kLibraryClockStart / 2;
// The wall clock minus a library's clock.
constexpr Duration kLibraryWallAhead = kUsualDate - kLibraryClockStart;

// Redirects the calls of a library that was loaded with this handle (dlopen), and of all that it
// needs. Libraries that this program needs itself stay as they are; but calls of std::chrono and
// std::random_device are redirected where they are made. Its own functions come before those of the
// program. `replacement` is libc_replacement, or has more.
void redirect_libc(void* handle, uintptr_t (*replacement)(std::string_view name));
// The address of the function that takes the place of this one; zero if none does.
uintptr_t libc_replacement(std::string_view name);
// Redirects this program's own calls, but only for clocks. There is no way back.
void redirect_own_clocks();

// Undoes what the last run has changed in the process. Constructors of globals draw from `seed`.
void begin_library_run(uint64_t seed);

// The id of the server whose code runs; zero if none does.
uint32_t running_server();
// With the random numbers of that server.
void fill_at_random(void* out, std::size_t size);

// While this exists, the code of this host's server runs.
class InsideServer {
 public:
    struct Machine {
        LinuxProcess* process = nullptr;  // null: its system calls are not ours to simulate
        bool traps = false;
        bool traps_cycles = false;               // requires `process`
        const char* adapter_function = nullptr;  // see AdapterCall
    };
    // Without a host, the library is being loaded or unloaded.
    InsideServer(wt_host* host, const Machine& machine);
    explicit InsideServer(wt_host* host) : InsideServer(host, {}) {}
    ~InsideServer();
    InsideServer(const InsideServer&) = delete;
    InsideServer& operator=(const InsideServer&) = delete;

 private:
    wt_host* const host_before_;
    LinuxProcess* const process_before_;
    const AdapterCall adapter_call_;
    const CycleCounterTrap cycles_;
    const SystemCallTrap trap_;
};

}  // namespace wavetank
