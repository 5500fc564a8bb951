// What a library can leave in the process that has run it. If nothing of this has changed, the
// loader has dropped the library with its globals, and the process can make another run. That is
// much cheaper than a new process for each seed.
#pragma once

#include <cstdint>

namespace wavetank {

class ProcessTraces {
 public:
    // Looks at this process before a run.
    ProcessTraces();
    // True if this process now has more libraries or open files, threads, children or much memory.
    // A library in Go always stays loaded.
    bool are_left() const;

 private:
    uint64_t libraries_;
    int first_free_descriptor_;
};

}  // namespace wavetank
