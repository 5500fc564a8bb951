// What a library can leave in the process that has run it. If nothing of this has changed, the
// loader has dropped the library with its globals, and the process can make another run. That is
// much cheaper than a new process for each seed.
#pragma once

#include <cstdint>

#include "sim/setup/system_setup.h"

namespace wavetank {

class ProcessTraces {
 public:
    // Looks at this process before a run.
    ProcessTraces();
    // True if this process now has more libraries or open files, threads, children or much memory,
    // or if a library of `system` is still loaded, as one in Go always is.
    bool left_by(const SystemSetup& system) const;

 private:
    uint64_t libraries_;
    int first_free_descriptor_;
};

}  // namespace wavetank
