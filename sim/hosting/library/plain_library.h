// A library without simulated threads. Each run gets a private copy of it and of its dependencies,
// in the state of a new process (sim/hosting/loader/library_copy.h). The servers of the run share
// that copy.
//
// Some libraries keep state where no copy can reset it: the runtime of Go, and sanitizers. Such a
// library is loaded as usual, and its process is not used for another seed.
#pragma once

#include <memory>
#include <string>

#include "core/base/result.h"

namespace wavetank {

class LibraryCopy;

struct PlainLibrary {
    // The constructors have run; the destructors run when it is released. Without a copy, it is for
    // dlsym.
    std::shared_ptr<void> handle;
    // Its system calls go to the simulated Linux. Otherwise it runs other threads or processes, and
    // has its own way to do that: the kit for Go, and the adapter for Maelstrom.
    bool is_sealed = true;
    bool may_read_cycles = is_sealed;  // see LibraryCopy
    const LibraryCopy* copy = nullptr;
};
// `file` is an absolute path.
Result<PlainLibrary> open_plain_library(const std::string& file);

// True if this process has more than one real thread.
bool has_other_threads();

}  // namespace wavetank
