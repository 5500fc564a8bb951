// The program's memory. It is real, but the guest chooses each address, so that it repeats.
#pragma once

#include "sim/hosting/sealed/guest/host_link.h"

namespace wavetank::sealed {

// Maps the program and its stack, as the channel's `start` describes them.
void load_program();

// mmap. `file` is null for anonymous memory. `at_host` is the simulated Linux's own mapping of a
// shared file, or zero.
long map_memory(const TrappedCall& call, const SentFile* file, long at_host);
// Before a fork. The host's present mappings then serve both processes, so neither may end them.
void pin_shared_files();
// The part of a range that lies in such a mapping, as the host has it. Zeros if there is none.
struct SharedPart {
    long at_host;
    long size;
    bool is_pinned;
};
SharedPart shared_part_of(uint64_t begin, uint64_t size);

long unmap_memory(uint64_t begin, uint64_t size);
long remap_memory(const TrappedCall& call, long at_host);
long protect_memory(const TrappedCall& call);
long advise_memory(const TrappedCall& call);
long report_resident_memory(const TrappedCall& call);
long move_heap_end(uint64_t wanted);

}  // namespace wavetank::sealed
