// The processor as sealed processes see it, and how the thread that runs them uses the real one.
//
// rdtsc faults in a sealed process, and so does cpuid if the processor can do that. The guest then
// answers with the simulated clock, and with the features below. They hide rdrand, which never
// faults, and the number of the core. For other processors, see RandomInstructions in channel.h.
#pragma once

#include <array>
#include <cstdint>

namespace wavetank::sealed {

// eax, ebx, ecx and edx.
std::array<uint32_t, 4> shown_cpuid(uint32_t leaf, uint32_t subleaf);

// While one of these exists, the calling thread and the processes that it starts stay on one core.
// They take turns, so a second core would only make each turn dearer.
class TurnTaking {
 public:
    TurnTaking();
    ~TurnTaking();
    TurnTaking(const TurnTaking&) = delete;
    TurnTaking& operator=(const TurnTaking&) = delete;

    // Lets rdtsc and cpuid fault in this thread too, until it uses one of them. Otherwise each turn
    // would change two control registers, which is very slow in a virtual machine.
    static void prepare_turn();
};

}  // namespace wavetank::sealed
