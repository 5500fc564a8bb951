// The messages of every command, written and read in one pass, without Protobuf objects: a client's
// request and reply, AppendEntries and its reply. The bytes are exactly those of the general
// codecs. A function declines whatever is unusual or wrong, and changes nothing then. So the
// general codecs still define the format, and give all errors.
#pragma once

#include <array>
#include <string>

#include "core/env/client_messages.h"
#include "core/raft/messages.h"

namespace wavetank::quick {

// The entries that were encoded last. A leader sends the same ones to each follower.
struct EncodedRange {
    EntryRange entries;
    std::string buffer;           // only grows, so it is not filled with zeros each time
    std::size_t field_bytes = 0;  // the field of the head; small payloads follow it
};
// The entries of one turn may lie in several chunks, each of which makes a message.
using EncodedRanges = std::array<EncodedRange, 4>;

// Appends a body after `gap` bytes that the caller fills in.
bool encode(const Message& message, std::size_t gap, std::string& out,
            EncodedRanges* last = nullptr);
bool encode(const ClientRequest& request, std::size_t gap, std::string& out);
bool encode(const ClientReply& reply, std::size_t gap, std::string& out);

// If these return false, the message has no meaning.
bool decode(const Payload& received, Payload::Part part, Message& message);
bool decode(const Payload& received, Payload::Part part, ClientRequest& request);
bool decode(const Payload& received, Payload::Part part, ClientReply& reply);

}  // namespace wavetank::quick
