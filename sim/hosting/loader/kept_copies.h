// Loading a copy of a library takes milliseconds, so the copies stay in the process for later runs.
#pragma once

#include <dlfcn.h>

#include <memory>
#include <string>

#include "sim/hosting/loader/library_copy.h"

namespace wavetank {

struct KeptCopy {
    std::unique_ptr<LibraryCopy> copy;
    bool in_use = false;
};

// A copy that is not in use; a new one if all are. Requires the same other arguments for one file.
Result<KeptCopy*> free_copy_of(const std::string& file,
                               const LibraryCopy::Replacements& replacements,
                               LibraryCopy::Threads threads);

// Null if the file has no copy yet. To ask one is much faster than a look into the file.
const LibraryCopy* kept_copy_of(const std::string& file);

// See LibraryCopy::original_at. A copy has no names of functions.
const ElfFile* original_of_copy_at(const void* base);

// A copy is in no folder, and has no run path. These give it what its original would get:
// dladdr(3), and dlopen(3) for the code at `caller`.
int describe_address(const void* address, Dl_info* info);
void* open_for(const void* caller, const char* name, int flags);

}  // namespace wavetank
