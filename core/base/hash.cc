// XXH3 from the system library.
#include "core/base/hash.h"

#define XXH_INLINE_ALL  // short keys are hashed often, so avoid the call into the library
#include <xxhash.h>

// The same function, but the library selects the widest vector instructions of this processor. Its
// header cannot be included together with XXH_INLINE_ALL.
#if defined(__x86_64__) && __has_include(<xxh_x86dispatch.h>)
#define WAVETANK_XXH3_DISPATCH
extern "C" uint64_t XXH3_64bits_dispatch(const void* input, std::size_t size);
#endif

namespace wavetank {

uint64_t hash_bytes(std::string_view bytes) {
#ifdef WAVETANK_XXH3_DISPATCH
    if (bytes.size() > XXH3_MIDSIZE_MAX) return XXH3_64bits_dispatch(bytes.data(), bytes.size());
#endif
    return XXH3_64bits(bytes.data(), bytes.size());
}

}  // namespace wavetank
