// What the guest has in place of a C library. The guest is a small kernel inside a sealed process.
// It uses no vector registers and no thread-local storage, because these belong to the program.
#pragma once

#include <sys/syscall.h>

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <ctime>

#include "sim/hosting/sealed/channel.h"

namespace wavetank::sealed {

inline constexpr int64_t kNanosPerSecond = 1'000'000'000;
inline constexpr int64_t kNanosPerClockRead = 40;
inline constexpr int kUser = 1000;  // as in the simulated Linux
// A thread that only reads the clock yields after so many reads.
inline constexpr int64_t kClockReadsMax = 256;

template <class Thing = char, class Number>
Thing* pointer_to(Number address) {
    return reinterpret_cast<Thing*>(address);  // NOLINT(performance-no-int-to-ptr)
}
template <class Thing>
long as_word(Thing* pointer) {
    return reinterpret_cast<long>(pointer);
}
template <class Number>
long as_word(Number number) {
    return static_cast<long>(number);
}

inline Channel& channel() {
    return *pointer_to<Channel>(kChannelAt);
}

struct TrappedCall {
    long number = 0;
    long arguments[6] = {};

    int integer(int i) const { return static_cast<int>(arguments[i]); }
    uint64_t word(int i) const { return static_cast<uint64_t>(arguments[i]); }
    template <class Thing = char>
    Thing* pointer(int i) const {
        return pointer_to<Thing>(arguments[i]);
    }
};

// The instruction `syscall`. It reaches the real kernel from the guest, but not from its vDSO.
template <class... Values>
long system_call(long number, Values... values) {
    const long all[6] = {as_word(values)...};
    __asm__ volatile("mov %4, %%r10\n mov %5, %%r8\n mov %6, %%r9\n syscall"
                     : "+a"(number)
                     : "D"(all[0]), "S"(all[1]), "d"(all[2]), "g"(all[3]), "g"(all[4]), "g"(all[5])
                     : "rcx", "r8", "r9", "r10", "r11", "memory");
    return number;
}

template <class Number>
constexpr Number least(Number a, Number b) {
    return a < b ? a : b;
}
template <class Number>
constexpr Number greatest(Number a, Number b) {
    return a < b ? b : a;
}

template <class Size>
void copy_bytes(void* to, const void* from, Size count) {
    auto left = static_cast<std::size_t>(count);
    __asm__ volatile("rep movsb" : "+D"(to), "+S"(from), "+c"(left) : : "memory");
}
template <class Size>
void clear_bytes(void* to, Size count) {
    auto left = static_cast<std::size_t>(count);
    __asm__ volatile("rep stosb" : "+D"(to), "+c"(left) : "a"(0) : "memory");
}
// Null is valid.
inline bool is_valid(const timespec* time) {
    return time == nullptr ||
           (time->tv_sec >= 0 && time->tv_nsec >= 0 && time->tv_nsec < kNanosPerSecond);
}
// No run lasts longer than the limit, and sums with it do not overflow.
inline int64_t nanos_of(const timespec& span) {
    return least<int64_t>(span.tv_sec, int64_t{1} << 32) * kNanosPerSecond + span.tv_nsec;
}
inline timespec timespec_of_nanos(int64_t nanos) {
    return {nanos / kNanosPerSecond, nanos % kNanosPerSecond};
}
// With its final zero.
inline long size_of_text(const char* text) {
    long size = 1;
    while (*text++ != '\0') ++size;
    return size;
}

}  // namespace wavetank::sealed
