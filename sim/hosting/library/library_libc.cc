// Replaces entries in the tables through which libraries call the C library.
#include "sim/hosting/library/library_libc.h"

#include <dlfcn.h>
#include <link.h>
#include <sys/time.h>
#include <sys/types.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/hash.h"
#include "sim/hosting/library/machine_calls.h"
#include "sim/hosting/loader/dependencies.h"
#include "sim/hosting/loader/relocations.h"
#include "sim/hosting/threads/linux_calls.h"

namespace wavetank {
namespace {

wt_host* running = nullptr;
uint64_t chance_of_loading = 0;

// So two readings differ, and a loop that waits for the clock ends.
constexpr Duration kTimeOfReading = nanoseconds(20);

// Without a running server, the library is being loaded or unloaded.
int64_t now() {
    if (running == nullptr) return kLibraryClockMin.nanos;
    const int64_t nanos = running->now(running);
    if (LinuxProcess::running != nullptr) LinuxProcess::running->spend(kTimeOfReading);
    return nanos;
}
// The processor has 1 GHz. This runs in a signal handler, so it must not change to another thread.
uint64_t cycles() {
    LinuxProcess::running->spend(kTimeOfReading);
    return static_cast<uint64_t>(LinuxProcess::running->port.spend({}).nanos);
}
uint64_t draw() {
    return running == nullptr ? mix(++chance_of_loading, 1) : running->random(running);
}

constexpr int64_t kSecond = 1'000'000'000;

int64_t wall() {
    const int64_t steady = now();
    LinuxProcess* process = LinuxProcess::running;
    return steady + (process == nullptr ? kLibraryWallAhead : process->port.wall_ahead()).nanos;
}
int clock_of_host(clockid_t clock, timespec* out) {
    const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    const int64_t nanos = is_wall ? wall() : now();
    *out = {nanos / kSecond, nanos % kSecond};
    return 0;
}
int time_of_day_of_host(timeval* out, void*) {
    const int64_t nanos = wall();
    *out = {nanos / kSecond, nanos % kSecond / 1000};
    return 0;
}
int timespec_of_host(timespec* out, int base) {
    clock_of_host(base == TIME_UTC ? CLOCK_REALTIME : CLOCK_MONOTONIC, out);
    return base;
}
clock_t ticks_of_host() {
    return (now() - kLibraryClockMin.nanos) / (kSecond / CLOCKS_PER_SEC);
}
time_t time_of_host(time_t* out) {
    const time_t seconds = wall() / kSecond;
    if (out != nullptr) *out = seconds;
    return seconds;
}
int random_of_host() {
    LinuxProcess* process = LinuxProcess::running;
    const bool is_seeded = process != nullptr && process->salt_of_rand;
    return static_cast<int>((is_seeded ? mix(++process->rand, 1) : draw()) >> 33);
}
long long_random_of_host() {
    return random_of_host();
}
// Servers start at the same instant, so the time as a seed must not give them the same numbers.
void seed_random(unsigned seed) {
    LinuxProcess* process = LinuxProcess::running;
    if (process == nullptr) return;
    if (!process->salt_of_rand) process->salt_of_rand = draw();
    process->rand = mix(*process->salt_of_rand, seed);
}
ssize_t getrandom_of_host(void* out, std::size_t size, unsigned) {
    fill_at_random(out, size);
    return static_cast<ssize_t>(size);
}
int getentropy_of_host(void* out, std::size_t size) {
    fill_at_random(out, size);
    return 0;
}
uint32_t word_of_host() {
    return static_cast<uint32_t>(draw());
}
uint32_t word_below(uint32_t bound) {
    return bound == 0 ? 0 : static_cast<uint32_t>(below(draw(), bound));
}
uint32_t word_of_device(void*) {
    return word_of_host();
}

// Zero if the function is not one of these.
uintptr_t replacement_of(std::string_view name, bool only_clocks) {
    struct Replacement {
        std::string_view name;
        uintptr_t function;
        bool is_clock = false;
    };
    static const Replacement kReplacements[] = {
        {"clock_gettime", address_of(clock_of_host), true},
        {"gettimeofday", address_of(time_of_day_of_host), true},
        {"time", address_of(time_of_host), true},
        {"timespec_get", address_of(timespec_of_host), true},
        {"clock", address_of(ticks_of_host), true},
        {"rand", address_of(random_of_host)},
        {"random", address_of(long_random_of_host)},
        {"srand", address_of(seed_random)},
        {"srandom", address_of(seed_random)},
        {"getrandom", address_of(getrandom_of_host)},
        {"getentropy", address_of(getentropy_of_host)},
        {"arc4random", address_of(word_of_host)},
        {"arc4random_uniform", address_of(word_below)},
        {"arc4random_buf", address_of(fill_at_random)},
        {"_ZNSt6chrono3_V212steady_clock3nowEv", address_of(now), true},
        {"_ZNSt6chrono3_V212system_clock3nowEv", address_of(wall), true},
        {"_ZNSt13random_device9_M_getvalEv", address_of(word_of_device)},
    };
    for (const Replacement& each : kReplacements) {
        if (each.name == name && (each.is_clock || !only_clocks)) return each.function;
    }
    return only_clocks ? 0 : machine_replacement(name);
}

void redirect(void* handle, uintptr_t (*replacement)(std::string_view)) {
    for_each_relocation(handle, [&](const Relocation& entry) {
        const uintptr_t function = entry.is_import ? replacement(entry.name) : 0;
        if (function != 0) overwrite(entry.place, function);
    });
}

}  // namespace

void redirect_libc(void* handle, uintptr_t (*replacement)(std::string_view)) {
    static const std::vector<void*> kOfProgram = loaded_with(::dlopen(nullptr, RTLD_NOW));
    const auto is_own = [](void* library) {
        return std::ranges::count(kOfProgram, library) == 0 &&
               !is_of_system(static_cast<link_map*>(library)->l_name);
    };
    for (void* library : loaded_with(handle)) {
        if (!is_own(library)) continue;
        redirect(library, replacement);
        for_each_relocation(library, [&](const Relocation& entry) {
            const bool is_address = entry.type == R_X86_64_JUMP_SLOT ||
                                    entry.type == R_X86_64_GLOB_DAT || entry.type == R_X86_64_64;
            if (!is_address || entry.is_variable || entry.addend != 0 ||
                entry.name.starts_with('_'))
                return;
            void* function = ::dlsym(handle, entry.name.data());
            if (function == ::dlsym(RTLD_DEFAULT, entry.name.data())) return;  // dladdr is slow
            Dl_info info{};
            void* owner = nullptr;
            if (::dladdr1(function, &info, &owner, RTLD_DL_LINKMAP) == 0 || !is_own(owner)) return;
            overwrite(entry.place, address_of(function));
        });
    }
}

uintptr_t libc_replacement(std::string_view name) {
    return replacement_of(name, false);
}

void redirect_own_clocks() {
    redirect(::dlopen(nullptr, RTLD_NOW),
             [](std::string_view name) { return replacement_of(name, true); });
    // clang links its sanitizers into the program, with their own versions of these.
    for (const std::string name : {"time", "clock_gettime", "gettimeofday", "timespec_get"}) {
        void* wrapper = ::dlsym(RTLD_DEFAULT, ("__interceptor_" + name).c_str());
        if (wrapper != nullptr) divert(wrapper, replacement_of(name, true));
    }
}

void begin_library_run(uint64_t seed) {
    chance_of_loading = mix(seed, 1);
    reset_machine_calls();
}

uint32_t running_server() {
    return running == nullptr ? 0 : running->id;
}

void fill_at_random(void* out, std::size_t size) {
    for (std::size_t at = 0; at < size; at += sizeof(uint64_t)) {
        const uint64_t word = draw();
        std::memcpy(static_cast<char*>(out) + at, &word, std::min(sizeof(word), size - at));
    }
}

InsideServer::InsideServer(wt_host* host, const Machine& machine)
    : host_before_(std::exchange(running, host)),
      process_before_(LinuxProcess::running),
      adapter_call_(machine.adapter_function),
      cycles_(machine.traps_cycles ? cycles : nullptr),
      trap_(machine.traps) {
    if (machine.process != nullptr) LinuxProcess::running = machine.process;
}

InsideServer::~InsideServer() {
    running = host_before_;
    LinuxProcess::running = process_before_;
}

}  // namespace wavetank
