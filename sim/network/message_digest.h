// The digest of a message between servers. It covers every field, and the digests of the payloads.
// Everything that is sent goes into the digest of a run in this form.
#pragma once

#include <cstdint>

#include "core/raft/messages.h"

namespace wavetank {

uint64_t digest_of(const Message& message);

}  // namespace wavetank
