// Answers the instructions rdtsc and rdtscp of a library, which read the processor's clock. Linux
// turns them into the signal SIGSEGV (PR_SET_TSC). It works on x86-64 only.
#pragma once

#include <cstdint>

namespace wavetank {

class CycleCounterTrap {
 public:
    // While this exists and system calls are trapped (system_call_trap.h), a library's code reads
    // `cycles`. Null changes nothing.
    explicit CycleCounterTrap(uint64_t (*cycles)());
    ~CycleCounterTrap();
    CycleCounterTrap(const CycleCounterTrap&) = delete;
    CycleCounterTrap& operator=(const CycleCounterTrap&) = delete;

    // The signal stays on between events, which saves two system calls for each. A program that is
    // started would inherit that, so call this before.
    static void end();

 private:
    uint64_t (*const before_)();
};

}  // namespace wavetank
