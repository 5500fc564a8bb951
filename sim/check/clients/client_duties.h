// Checks what a client must do by itself, for each option of ClientSession: it waits for
// request_timeout before it repeats a request, stops after operation_timeout, and keeps an idle
// session alive, in time and not more often. It uses a session until that has expired, and no
// longer.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/env/client_messages.h"

namespace wavetank {

class ClientDuties {
 public:
    struct Setup {
        uint32_t clients = 0;
        uint32_t lanes = 1;  // of each; they share a session
        Duration request_timeout;
        Duration operation_timeout;
        Duration keep_alive;  // zero: not checked
    };
    explicit ClientDuties(const Setup& setup)
        : setup_(setup),
          lanes_(std::size_t{setup.clients} * setup.lanes),
          sessions_(setup.clients) {}

    // The result describes a broken rule, if there is one.
    std::optional<std::string> on_request(uint32_t lane, const ClientRequest& request, Instant now);
    void on_reply(uint32_t lane, const ClientReply& reply, Instant now);
    // The clients begin again, with a new cluster.
    void forget_sessions() { sessions_.assign(sessions_.size(), {}); }

 private:
    // With its newest request.
    struct Lane {
        uint64_t request = 0;
        SessionId session;
        Instant sent;
        Instant busy_until;  // the final reply, or the end of its time
        bool opens = false;
        bool answered = false;  // since it was sent
    };
    struct Session {
        SessionId open;
        SessionId expired;
        Instant known_since;
        Instant used;  // the last reply, or the last request to keep it
    };
    std::string judge_repetition(const Lane& lane, Instant now) const;
    std::string judge_first(const Lane& lane, const Session& session, const ClientRequest& request,
                            Instant now) const;

    const Setup setup_;
    std::vector<Lane> lanes_;
    std::vector<Session> sessions_;
};

}  // namespace wavetank
