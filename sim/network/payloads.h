// The payloads of messages: their size, and corruption on the way. A corrupted payload keeps the
// digest that it was created with, so every receiver that verifies it notices the change.
#pragma once

#include <cstdint>

#include "core/raft/messages.h"

namespace wavetank {

// Bytes of all payloads in the message.
uint64_t payload_bytes(const Message& message);

// Changes one byte of one payload, selected by `bits`. Other messages that share this payload are
// not changed. Returns false and changes nothing if the message has no payload.
bool corrupt_one_byte(Message& message, uint64_t bits);

}  // namespace wavetank
