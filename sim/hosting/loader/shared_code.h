// The code that all servers share with this program: the program itself, the C library, the loader,
// and the runtimes of sanitizers.
#pragma once

#include <cstdint>
#include <vector>

namespace wavetank {

struct SharedCode {
    uintptr_t begin;
    uintptr_t bytes;
    bool is_c_library;
};

// Only the first call allocates, so later ones may come from a signal handler.
const std::vector<SharedCode>& shared_code();
// Null if the address is in no such code.
const SharedCode* shared_code_at(uintptr_t address);

}  // namespace wavetank
