// The JSON texts (RFC 8259) that the gateway writes and reads.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"
#include "core/client/members_change.h"
#include "core/http/exchange.h"
#include "core/tcp/sockets/address.h"

namespace wavetank {

// {"key": ..., "value": ...}. Bytes that are not UTF-8 are given as "key_base64" or "value_base64".
std::string value_json(std::string_view key, std::string_view value);
// {"stored": true}
std::string flag_json(const char* name, bool value);
// {"done": true}, with "notice" unless that is empty.
std::string done_json(std::string_view notice);
// The state of a server; `reason` is empty if it is healthy.
std::string health_json(const ServerStatus& status, std::string_view reason);
// The configuration as the leader knows it, and how far each member has caught up.
std::string members_json(const ServerStatus& leader, const std::map<ServerId, Address>& places);

// Parse the bodies of POST /v1/members and /v1/transfer. Unknown fields and wrong types are errors.
struct MembersOrder {
    bool add = false;  // false: remove
    ServerId server;
    MemberRole as = MemberRole::Voter;
    std::string notice;  // for the answer; usually empty
};
Result<MembersOrder> parse_members_order(std::string_view body);
Result<TransferRequest> parse_transfer_order(std::string_view body);

}  // namespace wavetank
