#include "core/process/entropy.h"

#include <unistd.h>

#include "core/base/check.h"

namespace wavetank {

uint64_t random_word() {
    uint64_t word = 0;
    CHECK(::getentropy(&word, sizeof word) == 0);
    return word;
}

}  // namespace wavetank
