// XXH3 from the system library.
#include "core/base/hash.h"

#include "core/base/inlining.h"

#define XXH_INLINE_ALL  // short keys are hashed often, so avoid the call into the library
#include <xxhash.h>

// The same function, but it selects the widest vector instructions of this processor. Only the
// shared library for x86 has it; otherwise its address is null.
extern "C" [[gnu::weak]] uint64_t XXH3_64bits_dispatch(const void* input, std::size_t size);

namespace wavetank {

[[gnu::noinline]] static uint64_t hash_long(std::string_view bytes) {
    if (bytes.size() > XXH3_MIDSIZE_MAX && XXH3_64bits_dispatch != nullptr) {
        return XXH3_64bits_dispatch(bytes.data(), bytes.size());
    }
    return XXH3_64bits(bytes.data(), bytes.size());
}

// Short inputs need few registers, so their code is apart.
WAVETANK_FLATTEN uint64_t hash_bytes(std::string_view bytes) {
    return bytes.size() <= 64 ? XXH3_64bits(bytes.data(), bytes.size()) : hash_long(bytes);
}

}  // namespace wavetank
