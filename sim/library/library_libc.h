// Time and random numbers of the C library, for the servers of a system library: they come from the
// host, so that code which uses them still repeats a run. Only the library's own calls are changed,
// not those of this program.
#pragma once

#include "core/base/time.h"
#include "core/system/wavetank_system.h"

namespace wavetank {

// No real host has a negative clock. So a library's clock is that of its node plus the first value,
// and never below the second one. In milliseconds, both fit into 31 bits.
constexpr Duration kLibraryClockStart = seconds(int64_t{24} * 3600);
constexpr Duration kLibraryClockMin = kLibraryClockStart / 2;

// Redirects the calls of a library that was loaded with this handle (dlopen). Calls that it makes
// through other shared libraries are not redirected, except those of std::chrono and
// std::random_device.
void redirect_libc(void* handle);
// The same for this program's own calls, but only for clocks. There is no way back.
void redirect_own_clocks();

// While this exists, the code of this host's server runs.
class InsideServer {
 public:
    explicit InsideServer(wt_host* host);
    ~InsideServer();
    InsideServer(const InsideServer&) = delete;
    InsideServer& operator=(const InsideServer&) = delete;
};

}  // namespace wavetank
