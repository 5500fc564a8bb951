// Encodes and decodes the messages between clients and servers (body.h describes the format,
// client.proto the heads). The body of a request arrives with the digest that the client computed,
// and both are stored in the log.
#pragma once

#include <string>

#include "core/base/payload.h"
#include "core/base/result.h"
#include "core/env/client_messages.h"

namespace wavetank {

// Appends the message to `out` and returns its size in bytes. If it is larger than limits.h allows,
// returns an error and does not change `out`.
Result<std::size_t> encode(const ClientRequest& request, std::string& out);
Result<std::size_t> encode(const ClientReply& reply, std::string& out);

// Decodes the message in `part` of `received`. A large body of a request keeps `received` alive. An
// error says what is wrong. Requires that `part` lies within `received`.
Result<ClientRequest> decode_request(const Payload& received, Payload::Part part);
Result<ClientReply> decode_reply(const Payload& received, Payload::Part part);
// The same without the shortcut of quick_codec.h.
Result<ClientRequest> decode_any_request(const Payload& received, Payload::Part part);
Result<ClientReply> decode_any_reply(const Payload& received, Payload::Part part);

}  // namespace wavetank
