// A shared library calls functions of others through a table of addresses, which the loader has
// filled in. This replaces some of them (System V ABI, "Global Offset Table").
#include "sim/library/library_libc.h"

#include <dlfcn.h>
#include <elf.h>
#include <link.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <string_view>

#include "core/base/check.h"

namespace wavetank {
namespace {

wt_host* running = nullptr;

// Without a running server, the library is being loaded or unloaded.
int64_t now() {
    return running == nullptr ? kLibraryClockMin.nanos : running->now(running);
}
uint64_t draw() {
    return running == nullptr ? 0 : running->random(running);
}

constexpr int64_t kSecond = 1'000'000'000;
constexpr int64_t kEpoch = 1'700'000'000 * kSecond;  // the wall clock when a run begins

int64_t wall() {
    return kEpoch + (now() - kLibraryClockStart.nanos);
}
int clock_of_host(clockid_t clock, timespec* out) {
    const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
    const int64_t nanos = is_wall ? wall() : now();
    *out = {nanos / kSecond, nanos % kSecond};
    return 0;
}
int time_of_day_of_host(timeval* out, void*) {
    *out = {wall() / kSecond, wall() % kSecond / 1000};
    return 0;
}
time_t time_of_host(time_t* out) {
    const time_t seconds = wall() / kSecond;
    if (out != nullptr) *out = seconds;
    return seconds;
}
int random_of_host() {
    return static_cast<int>(draw() >> 33);
}
long long_random_of_host() {
    return random_of_host();
}
void ignore_seed(unsigned) {}
void fill_at_random(void* out, std::size_t size) {
    for (std::size_t at = 0; at < size; at += sizeof(uint64_t)) {
        const uint64_t word = draw();
        std::memcpy(static_cast<char*>(out) + at, &word, std::min(sizeof(word), size - at));
    }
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
uint32_t word_of_device(void*) {
    return word_of_host();
}

template <class Function>
void* address_of(Function* function) {
    return reinterpret_cast<void*>(function);
}

// Null if the function is not one of these.
void* replacement_of(std::string_view name, bool only_clocks) {
    struct Replacement {
        std::string_view name;
        void* function;
        bool is_clock = false;
    };
    static const Replacement kReplacements[] = {
        {"clock_gettime", address_of(clock_of_host), true},
        {"gettimeofday", address_of(time_of_day_of_host), true},
        {"time", address_of(time_of_host), true},
        {"rand", address_of(random_of_host)},
        {"random", address_of(long_random_of_host)},
        {"srand", address_of(ignore_seed)},
        {"srandom", address_of(ignore_seed)},
        {"getrandom", address_of(getrandom_of_host)},
        {"getentropy", address_of(getentropy_of_host)},
        {"arc4random", address_of(word_of_host)},
        {"arc4random_buf", address_of(fill_at_random)},
        {"_ZNSt6chrono3_V212steady_clock3nowEv", address_of(now), true},
        {"_ZNSt6chrono3_V212system_clock3nowEv", address_of(wall), true},
        {"_ZNSt13random_device9_M_getvalEv", address_of(word_of_device)},
    };
    for (const Replacement& each : kReplacements) {
        if (each.name == name && (each.is_clock || !only_clocks)) return each.function;
    }
    return nullptr;
}

// The table may have become read-only after the library was loaded.
void replace(void** place, void* function) {
    const auto page = static_cast<uintptr_t>(::sysconf(_SC_PAGESIZE));
    const uintptr_t begin = reinterpret_cast<uintptr_t>(place) / page * page;
    CHECK(::mprotect(reinterpret_cast<void*>(begin), page, PROT_READ | PROT_WRITE) == 0);
    *place = function;
}

void redirect(void* handle, bool only_clocks) {
    link_map* map = nullptr;
    CHECK(::dlinfo(handle, RTLD_DI_LINKMAP, &map) == 0);
    const ElfW(Sym)* symbols = nullptr;
    const char* names = nullptr;
    struct Table {
        const ElfW(Rela) * begin;
        std::size_t bytes;
    } tables[2] = {};
    for (const ElfW(Dyn)* entry = map->l_ld; entry->d_tag != DT_NULL; ++entry) {
        const auto address = entry->d_un.d_ptr;
        if (entry->d_tag == DT_SYMTAB) symbols = reinterpret_cast<const ElfW(Sym)*>(address);
        if (entry->d_tag == DT_STRTAB) names = reinterpret_cast<const char*>(address);
        if (entry->d_tag == DT_RELA) tables[0].begin = reinterpret_cast<const ElfW(Rela)*>(address);
        if (entry->d_tag == DT_RELASZ) tables[0].bytes = entry->d_un.d_val;
        if (entry->d_tag == DT_JMPREL) {
            tables[1].begin = reinterpret_cast<const ElfW(Rela)*>(address);
        }
        if (entry->d_tag == DT_PLTRELSZ) tables[1].bytes = entry->d_un.d_val;
    }
    for (const Table& table : tables) {
        for (std::size_t i = 0; i < table.bytes / sizeof(ElfW(Rela)); ++i) {
            const ElfW(Rela)& entry = table.begin[i];
            const std::size_t symbol = ELF64_R_SYM(entry.r_info);
            if (symbol == 0 || symbols[symbol].st_shndx != SHN_UNDEF) continue;
            void* function = replacement_of(names + symbols[symbol].st_name, only_clocks);
            if (function == nullptr) continue;
            replace(reinterpret_cast<void**>(map->l_addr + entry.r_offset), function);
        }
    }
}

}  // namespace

void redirect_libc(void* handle) {
    redirect(handle, false);
}

void redirect_own_clocks() {
    redirect(::dlopen(nullptr, RTLD_NOW), true);
}

InsideServer::InsideServer(wt_host* host) {
    running = host;
}
InsideServer::~InsideServer() {
    running = nullptr;
}

}  // namespace wavetank
