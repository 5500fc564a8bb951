// XXH3 from the system library.
#include "core/base/hash.h"

#define XXH_INLINE_ALL  // short keys are hashed often, so avoid the call into the library
#include <xxhash.h>

// The same function, but it selects the widest vector instructions of this processor. Only the
// shared library for x86 has it; otherwise its address is null.
extern "C" [[gnu::weak]] uint64_t XXH3_64bits_dispatch(const void* input, std::size_t size);

namespace wavetank {

uint64_t hash_bytes(std::string_view bytes) {
    if (bytes.size() > XXH3_MIDSIZE_MAX && XXH3_64bits_dispatch != nullptr) {
        return XXH3_64bits_dispatch(bytes.data(), bytes.size());
    }
    return XXH3_64bits(bytes.data(), bytes.size());
}

}  // namespace wavetank
