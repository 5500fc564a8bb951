// The messages of every command, written and read in one pass, without Protobuf objects: a client's
// request and reply, AppendEntries and its reply. The bytes are exactly those of the general
// codecs. A function declines whatever is unusual or wrong, and changes nothing then. So the
// general codecs still define the format, and give all errors.
#pragma once

#include <string>

#include "core/env/client_messages.h"
#include "core/raft/messages.h"

namespace wavetank::quick {

// Appends a body after `gap` bytes that the caller fills in.
bool encode(const Message& message, std::size_t gap, std::string& out);
bool encode(const ClientRequest& request, std::size_t gap, std::string& out);
bool encode(const ClientReply& reply, std::size_t gap, std::string& out);

// If these return false, the message has no meaning.
bool decode(const Payload& received, Payload::Part part, Message& message);
bool decode(const Payload& received, Payload::Part part, ClientRequest& request);
bool decode(const Payload& received, Payload::Part part, ClientReply& reply);

}  // namespace wavetank::quick
