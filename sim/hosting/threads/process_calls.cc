// Memory, and what a process learns about itself. Clocks, random numbers and the machine
// are replaced for every library (sim/hosting/library/library_libc.h).
#include <malloc.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>

#include "sim/hosting/threads/thread_words.h"
#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {
namespace {

// --- Memory. The C library has its own heap, and returns blocks from there, too. ---

void* allocate_aligned(std::size_t alignment, std::size_t bytes) {
    ThreadedProcess& process = this_process();
    ServerHeap& heap = process.threads.in_thread() ? process.heap : process.heap_of_looks;
    void* block = heap.allocate(bytes, std::bit_ceil(alignment));
    if (block == nullptr) errno = ENOMEM;
    return block;
}
void* allocate_block(std::size_t bytes) {
    return allocate_aligned(1, bytes);
}
int allocate_into(void** out, std::size_t alignment, std::size_t bytes) {
    if (!std::has_single_bit(alignment)) return EINVAL;
    *out = allocate_aligned(alignment, bytes);
    return *out == nullptr ? ENOMEM : 0;
}
std::size_t bytes_of_array(std::size_t count, std::size_t each) {
    return each != 0 && count > SIZE_MAX / each ? SIZE_MAX : count * each;
}
void* allocate_zeros(std::size_t count, std::size_t each) {
    const std::size_t bytes = bytes_of_array(count, each);
    void* block = allocate_block(bytes);
    return block == nullptr ? nullptr : std::memset(block, 0, bytes);
}

// Null if it is of the C library.
ServerHeap* heap_of(const void* block) {
    ThreadedProcess& process = this_process();
    if (process.heap.owns(block)) return &process.heap;
    return process.heap_of_looks.owns(block) ? &process.heap_of_looks : nullptr;
}
void free_block(void* block) {
    ServerHeap* heap = heap_of(block);
    if (heap == nullptr) return std::free(block);
    if (heap->release(block)) return;
    end_process(scheduler(), "memory is freed twice, or is damaged," + in_function(scheduler()));
}
std::size_t usable_bytes(void* block) {
    return heap_of(block) != nullptr ? ServerHeap::size_of(block) : ::malloc_usable_size(block);
}
void* resize_block(void* block, std::size_t bytes) {
    if (block == nullptr) return allocate_block(bytes);
    const std::size_t before = usable_bytes(block);
    if (bytes > 0 && bytes <= before && heap_of(block) != nullptr) return block;
    void* other = bytes == 0 ? nullptr : allocate_block(bytes);
    if (other == nullptr && bytes > 0) return nullptr;
    if (other != nullptr) std::memcpy(other, block, std::min(bytes, before));
    free_block(block);
    return other;
}
void* resize_array(void* block, std::size_t count, std::size_t each) {
    return resize_block(block, bytes_of_array(count, each));
}
char* copy_text(const char* text, std::size_t bytes_max) {
    const std::size_t bytes = ::strnlen(text, bytes_max);
    return static_cast<char*>(std::memcpy(allocate_zeros(bytes + 1, 1), text, bytes));
}
// The C library would resize the caller's buffer on the wrong heap.
ssize_t read_piece(char** buffer, std::size_t* bytes, int end, FILE* file) {
    char* piece = nullptr;
    std::size_t capacity = 0;
    const ssize_t length = ::getdelim(&piece, &capacity, end, file);
    const auto needed = static_cast<std::size_t>(length + 1);
    if (needed > 0 && (*buffer == nullptr || *bytes < needed)) {
        *buffer = static_cast<char*>(resize_block(*buffer, *bytes = needed));
    }
    std::copy_n(piece, needed, *buffer);
    std::free(piece);
    return length;
}
ssize_t read_line(char** buffer, std::size_t* bytes, FILE* file) {
    return read_piece(buffer, bytes, '\n', file);
}

void add_memory_calls(CallTable& table) {
    table.insert({
        {"malloc", address_of(allocate_block)},
        {"calloc", address_of(allocate_zeros)},
        {"realloc", address_of(resize_block)},
        {"reallocarray", address_of(resize_array)},
        {"aligned_alloc", address_of(allocate_aligned)},
        {"memalign", address_of(allocate_aligned)},
        {"posix_memalign", address_of(allocate_into)},
        {"free", address_of(free_block)},
        {"malloc_usable_size", address_of(usable_bytes)},
        {"strdup", address_of(+[](const char* text) { return copy_text(text, PTRDIFF_MAX); })},
        {"strndup", address_of(copy_text)},
        {"getdelim", address_of(read_piece)},
        {"__getdelim", address_of(read_piece)},
        {"getline", address_of(read_line)},
    });
}

// --- The machine ---

// With this the C++ library never takes a short cut, for example at a static variable that another
// thread is constructing.
const char kIsSingleThreaded = 0;

}  // namespace

ThreadedProcess& this_process() {
    if (ThreadedProcess::running != nullptr) return *ThreadedProcess::running;
    std::fputs(
        "fatal error: wavetank_threads, wavetank_disk_faults and wavetank_unsupported_orders "
        "run in no server, and must only return a number\n",
        stderr);
    std::abort();
}

ThreadDeadline ThreadedProcess::time_of(clockid_t clock, const timespec* when) {
    constexpr int64_t kSecondsMax = int64_t{1} << 32;  // no run gets there
    if (when == nullptr || when->tv_sec > kSecondsMax) return Instant::never();
    const Duration since_zero =
        seconds(std::max<int64_t>(when->tv_sec, 0)) + nanoseconds(when->tv_nsec);
    return {Instant{} + std::max(since_zero, Duration()), clock == CLOCK_REALTIME};
}

Instant ThreadedProcess::after(const timespec* span) const {
    const Instant end = time_of(CLOCK_MONOTONIC, span).at;
    return end == Instant::never() ? end : saturated(threads.now(), end - Instant{});
}

int simulated_process_id() {
    return kIdsOfLinux + static_cast<int>(scheduler().server());
}
int simulated_thread_id() {
    return 2 * kIdsOfLinux + scheduler().self().number;
}

void add_process_calls(CallTable& table) {
    add_memory_calls(table);
    add_calls_with_state(table);
    table.insert({
        {"getpid", address_of(simulated_process_id)},
        {"gettid", address_of(simulated_thread_id)},
        {"__libc_single_threaded", address_of(&kIsSingleThreaded)},
    });
    // A crash calls no handler. A std::random_device would ask the processor which source it has.
    for (const char* name :
         {"__cxa_atexit", "__cxa_at_quick_exit", "on_exit", "__register_atfork",
          "_ZNSt13random_device7_M_initERKNSt7__cxx1112basic_stringIcSt11char_traitsIcESaIcEEE",
          "_ZNSt13random_device7_M_finiEv"}) {
        table[name] = address_of(succeed);
    }
    table["_ZNKSt13random_device13_M_getentropyEv"] =
        address_of(+[] { return 32.0; });  // tidy: allow-float a constant for the library
}

}  // namespace wavetank
