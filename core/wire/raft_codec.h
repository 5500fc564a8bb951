// Encodes and decodes the messages between servers (body.h describes the format, raft.proto the
// heads). Equal messages have equal bytes, and decode(encode(m)) == m. The codec does not look at
// the content of payloads: they arrive with the digest that the sender gave, and the core verifies
// them.
#pragma once

#include <string>

#include "core/base/payload.h"
#include "core/base/result.h"
#include "core/raft/messages.h"

namespace wavetank {

// Appends `message` to `out` and returns its size in bytes. If it is larger than limits.h allows,
// returns an error and does not change `out`.
Result<std::size_t> encode(const Message& message, std::string& out);

// Decodes the message in `part` of `received`. Large payloads in it keep `received` alive. An error
// says what is wrong. Any bytes are safe: they are decoded or refused, and need no more memory than
// a small multiple of the head and the payloads that have arrived. Requires that `part` lies within
// `received`.
Result<Message> decode_message(const Payload& received, Payload::Part part);
// The same without the shortcut of quick_codec.h.
Result<Message> decode_any_message(const Payload& received, Payload::Part part);

}  // namespace wavetank
