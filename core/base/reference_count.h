// Reference counting that is atomic only if the process has several threads. With one thread
// (always so in the simulator) a plain increment is enough and takes a fifth of the time. glibc
// provides the flag.
#pragma once

#include <sys/single_threaded.h>

#include <atomic>
#include <cstdint>

namespace wavetank {

inline void add_reference(std::atomic<uint32_t>& count) noexcept {
    if (__libc_single_threaded) {
        count.store(count.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    } else {
        count.fetch_add(1, std::memory_order_relaxed);
    }
}

// True if this was the last reference.
[[nodiscard, gnu::always_inline]] inline bool drop_reference(
    std::atomic<uint32_t>& count) noexcept {
    const uint32_t before = count.load(std::memory_order_acquire);
    if (before == 1) return true;  // so no other thread can change it
    if (__libc_single_threaded) {
        count.store(before - 1, std::memory_order_relaxed);
        return false;
    }
    return count.fetch_sub(1, std::memory_order_acq_rel) == 1;
}

}  // namespace wavetank
