// The messages between clients and servers. A command is named by (session, sequence). Repeating it
// is safe, with the same server or another one: the replicated session table makes sure that it is
// carried out once.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/payload.h"

namespace wavetank {

enum class RequestKind : uint8_t {
    Query,         // `body` is a query for the state machine; needs no session
    Command,       // `body` is a command for the state machine
    OpenSession,   // the reply contains the new `session`; repeating the request opens another one
    KeepAlive,     // keeps `session` open
    CloseSession,  // drops `session` and its replies

    // For operators; administration.h describes `body`. These need no session: repeating one is
    // harmless, because the cluster then already has the requested state.
    Status,         // of the server that receives the request
    ChangeMembers,  // for the leader
    Transfer,       // of the leadership; for the leader
    TakeSnapshot,   // of the state of the server that receives the request
    ConfirmIndex,   // like a Query, but the answer is an index that contains all answered commands
    ReadSnapshot,   // a piece of the snapshot of the server that receives the request
    Figures,        // of the application at the server that receives the request
};

struct ClientRequest {
    ClientId client;
    uint64_t request =
        0;  // number of the request, repeated in the reply; increases, but is the same on retry
    RequestKind kind = RequestKind::Query;
    SessionId session;      // Command, KeepAlive, CloseSession; with a request id: request_id.h
    uint64_t sequence = 0;  // Command: its number in the session, from 1; the same on retry
    // Command: the client has received the replies to all smaller sequences, so they can be
    // dropped.
    uint64_t unacknowledged = 0;
    // Query: digest_of_answer() of the answer that the client already has. The server replies when
    // it has another answer. Zero: it replies at once.
    uint64_t known_answer = 0;
    Payload body;
    friend bool operator==(const ClientRequest&, const ClientRequest&) = default;
};

// Never zero.
inline uint64_t digest_of_answer(std::string_view answer) {
    return hash_bytes(answer) | 1;
}

enum class ReplyStatus : uint8_t {
    Ok,              // `body` is the state machine's reply
    NotLeader,       // this copy of the request had no effect; try `leader`
    Busy,            // this copy of the request had no effect; try later
    Unknown,         // it may or may not have taken effect; ask again
    SessionExpired,  // this session does not exist (any more). This copy of the request had no
                     // effect; an earlier copy of it may have had
    Refused,         // a request for operators, or a Command whose request id names another one:
                     // not done; `body` says why, in words
    Forbidden,       // who asks has no right to it, and no server of the cluster does it for him;
                     // `body` says what he has, in words
};

struct ClientReply {
    ClientId client;
    uint64_t request = 0;
    ReplyStatus status = ReplyStatus::Ok;
    ServerId leader;    // if the server knows it, otherwise zero
    SessionId session;  // OpenSession
    std::string body;
    friend bool operator==(const ClientReply&, const ClientReply&) = default;
};

}  // namespace wavetank
