// Tests the wire format in every run. Messages travel through the simulator as plain structs. Some
// of them are encoded and decoded on their way as in a real network; with encoded links, all of
// them. The result must equal the original. If it does not, the codec or the core has a bug.
#pragma once

#include <optional>
#include <string>

#include "core/base/result.h"
#include "core/env/client_messages.h"
#include "core/raft/messages.h"

namespace wavetank {

// One of this number of messages is encoded and decoded even if the links are not encoded.
inline constexpr uint64_t kRoundTripEvery = 64;

// Encodes and decodes the message, and replaces it by the result.
void round_trip(Message& message);
void round_trip(ClientRequest& request);
void round_trip(ClientReply& reply);

// The same, but a difference is returned, and the message stays as it is then.
std::optional<std::string> try_round_trip(Message& message);

// A description of both, if the result differs from the original.
std::optional<std::string> difference(const Message& sent, const Result<Message>& arrived);
std::optional<std::string> difference(const ClientRequest& sent,
                                      const Result<ClientRequest>& arrived);
std::optional<std::string> difference(const ClientReply& sent, const Result<ClientReply>& arrived);

}  // namespace wavetank
