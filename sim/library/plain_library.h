// A library without simulated threads. Each run gets a private copy of it and of its dependencies,
// in the state of a new process (sim/loader/library_copy.h). The servers of the run share that
// copy.
//
// Some libraries keep state where no copy can reset it: the runtime of Go, sanitizers, and what a
// library loads itself with dlopen. Such a library is loaded as usual, and its process is not used
// for another seed.
#pragma once

#include <memory>
#include <string>

#include "core/base/result.h"

namespace wavetank {

// Returns a handle for dlsym. The constructors have run; the destructors run when it is released.
// `file` is an absolute path.
Result<std::shared_ptr<void>> open_plain_library(const std::string& file);

// True if this process has more than one real thread.
bool has_other_threads();

}  // namespace wavetank
