// Only calls that open something are listed, because `read` and `write` also serve stderr and
// pipes.
#include "sim/loader/unsimulated_calls.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "sim/loader/dependencies.h"
#include "sim/loader/elf_file.h"

namespace wavetank {
namespace {

struct KindOfCalls {
    std::string_view names;  // each between spaces
    const char* consequence;
    bool without_threads = true;
    bool with_threads = true;
};
constexpr KindOfCalls kKindsOfCalls[] = {
    {.names = " pthread_create thrd_create std::thread sleep usleep nanosleep clock_nanosleep "
              "thrd_sleep pthread_cond_timedwait pthread_cond_clockwait sem_timedwait ",
     .consequence = "threads and sleeps are simulated only if the library exports "
                    "wavetank_threads, in C++ as extern \"C\" (docs/threads.md)",
     .with_threads = false},
    {.names = " socket socketpair connect accept accept4 listen getaddrinfo gethostbyname ",
     .consequence = "sockets are not simulated; use wt_send"},
    {.names = " open open64 __open_2 __open64_2 openat openat64 creat creat64 fopen fopen64 "
              "opendir mkdir mkstemp rename unlink fsync fdatasync std::fstream std::filesystem ",
     .consequence = "files are not simulated; use wt_write, wt_sync and wt_read"},
    {.names = " epoll_wait epoll_pwait eventfd timerfd_create timer_create setitimer sigwait ",
     .consequence = "event loops and signals of the kernel are not simulated"},
    {.names = " times getrusage sysinfo ftime getloadavg gethostid RAND_bytes RAND_priv_bytes ",
     .consequence = "these tell of the real machine, so a seed may not repeat"},
    {.names = " pipe pipe2 ",
     .consequence = "a thread that waits for a pipe stops the run",
     .without_threads = false},
    {.names = " pthread_cancel __pthread_register_cancel ",
     .consequence = "threads cannot be cancelled, and pthread_exit calls no cleanup handler in C",
     .without_threads = false},
};

// The C++ library makes the calls for these classes.
std::string_view name_for_people(std::string_view name) {
    if (name.starts_with("_ZNSt6thread15_M_start_thread")) return "std::thread";
    if (name.starts_with("_ZNSt10filesystem") && name.find("4path") != name.npos &&
        !name.starts_with("_ZNSt10filesystem7__cxx114path")) {
        return "std::filesystem";
    }
    for (const char* stream : {"_ZNSt13basic_filebuf", "_ZNSt13basic_fstream",
                               "_ZNSt14basic_ifstream", "_ZNSt14basic_ofstream"}) {
        if (name.starts_with(stream)) return "std::fstream";
    }
    return name;
}

std::set<std::string_view> suspicious_imports(const ElfFile& file) {
    std::set<std::string_view> names;
    // The runtime of Go starts threads and sleeps, and makes its other calls without an import.
    if (file.exported("crosscall2") != nullptr) return names;
    for (const std::string_view name : file.imports()) names.insert(name_for_people(name));
    // Every library in Rust can open itself, to print the stack of a panic.
    if (names.contains("_Unwind_Backtrace") && names.contains("dl_iterate_phdr")) {
        names.erase("open64");
    }
    return names;
}

}  // namespace

std::vector<std::string> unsimulated_calls_of(const std::string& path, bool has_threads) {
    std::vector<std::string> sentences;
    for (const LibraryFile& each : files_of_library(path)) {
        if (is_cpp_runtime(each.name)) continue;
        const ElfFile file(each.path);
        const std::set<std::string_view> imports = suspicious_imports(file);
        for (const KindOfCalls& kind : kKindsOfCalls) {
            if (!(has_threads ? kind.with_threads : kind.without_threads)) continue;
            std::vector<std::string_view> found;
            std::ranges::copy_if(imports, std::back_inserter(found), [&](std::string_view name) {
                return kind.names.find(fmt::format(" {} ", name)) != kind.names.npos;
            });
            if (found.empty()) continue;
            sentences.push_back(
                fmt::format("{} uses {}: {}", each.name, fmt::join(found, ", "), kind.consequence));
        }
    }
    return sentences;
}

}  // namespace wavetank
