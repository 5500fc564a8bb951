// What a process is to a real server: memory, threads and clocks. The functions that replace those
// of the C library have no argument for it, so a global says which one runs.
#pragma once

#include <csignal>
#include <ctime>
#include <map>
#include <string>
#include <vector>

#include "sim/hosting/linux/system_call.h"
#include "sim/hosting/loader/relocations.h"
#include "sim/hosting/threads/c_library_state.h"
#include "sim/hosting/threads/linux_calls.h"
#include "sim/hosting/threads/scheduler.h"
#include "sim/hosting/threads/server_memory.h"

namespace wavetank {

struct ProcessSignals {
    sighandler_t on_sigpipe = SIG_DFL;
    uint64_t blocked = 0;  // for each call of the host; bit 0 is signal 1
};

struct ThreadedProcess {
    ThreadedProcess(const LibraryCopy& copy, const ThreadScheduler::Options& options)
        : heap(options.server, AddressRange::Use::Heap),
          heap_of_looks(options.server, AddressRange::Use::HeapOfLooks),
          threads(options, copy, heap) {}

    ServerHeap heap;
    // How often wavetank_entry is called depends on the oracles. That must not move other objects.
    ServerHeap heap_of_looks;
    ThreadScheduler threads;
    ProcessSignals signals;
    CLibraryState c_library;
    struct Key {
        void (*destructor)(void*) = nullptr;
        bool in_use = false;
    };
    std::vector<Key> keys;          // by pthread_key_t
    unsigned short rand48[3] = {};  // the state of drand48 and its relatives

    // Both give never() for null.
    static ThreadDeadline time_of(clockid_t clock, const timespec* when);
    Instant after(const timespec* span) const;

    // Null while no code of a server runs.
    static inline ThreadedProcess* running = nullptr;
};

// Ends the process with a message if no server runs.
ThreadedProcess& this_process();
inline ThreadScheduler& scheduler() {
    return this_process().threads;
}

// False if Linux refuses this deadline with EINVAL. Null is no deadline.
inline bool is_valid(const timespec* when) {
    return when == nullptr || (when->tv_nsec >= 0 && when->tv_nsec < seconds(1).nanos);
}

// futex(2).
int simulated_futex(const int* word, int operation, int value, const timespec* when);
// gettid(2) and getpid(2). The numbers are higher than any of Linux, so a signal reaches nobody.
int simulated_thread_id();
int simulated_process_id();
// A cancellation point of pthread_cancel(3): ends the present thread if it must.
void end_if_cancelled();
// Calls the destructors of the present thread's thread-local variables and keys.
void destroy_locals();

// Each file of calls adds its functions, under the names that they replace.
using CallTable = std::map<std::string, uintptr_t, std::less<>>;
void add_atomic_calls(CallTable& table);
void add_calls_with_state(CallTable& table);
void add_lock_calls(CallTable& table);
void add_process_calls(CallTable& table);
void add_thread_calls(CallTable& table);

// For calls that have no meaning in a simulated process, and succeed.
inline int succeed() {
    return 0;
}
// The result of a function of <threads.h>, for that of its relative in <pthread.h>.
int c11_result(int error);
// For functions that return -1 and set errno.
int with_errno(int error);

}  // namespace wavetank
