// SOMETIMES("name") is a coverage probe. It marks a rare code path that some test or run must
// reach, such as "majority holds an entry of an earlier term". A run can list the probes that it
// did not reach, which shows whether it injected enough faults. (FoundationDB has the same and
// calls them code probes.)
//
// Each probe is a static object, and a pointer to it is placed in a linker section of its own. So
// the list is complete without any registration at start-up. Use SOMETIMES only in functions of .cc
// files, not in inline functions or templates.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>

namespace wavetank {

struct SometimesMark {
    const char* name;
    const char* file;
    int line;
    std::atomic<bool> reached;
};

// The last probes that this thread has passed. Number n is in `marks[n % kKept]`.
struct RecentMarks {
    static constexpr uint64_t kKept = 16;
    uint64_t count = 0;
    const SometimesMark* marks[kKept] = {};
    void add(const SometimesMark* mark) { marks[count++ % kKept] = mark; }
};
inline constinit thread_local RecentMarks recent_marks;

// All probes of the program, in link order.
std::span<SometimesMark* const> sometimes_marks();

// Marks all probes as not reached. Call it before a run whose probes are to be counted.
void reset_sometimes();

}  // namespace wavetank

#define SOMETIMES(name)                                                                     \
    do {                                                                                    \
        static constinit ::wavetank::SometimesMark mark_here{name, __FILE__, __LINE__, {}}; \
        [[gnu::section("wavetank_marks"), gnu::used,                                        \
          gnu::retain]] static constinit ::wavetank::SometimesMark* const mark_pointer =    \
            &mark_here;                                                                     \
        ::wavetank::recent_marks.add(&mark_here);                                           \
        if (!mark_here.reached.load(std::memory_order_relaxed)) {                           \
            mark_here.reached.store(true, std::memory_order_relaxed);                       \
        }                                                                                   \
    } while (false)
