// Checks how clients talk to the cluster (core/client/session.h). A client repeats its request
// until it has an answer or its time is over, and stops then. If a server does not answer or lead,
// the client asks another one. If a server names the leader, the client asks the leader, unless it
// has done so twice in vain. It may repeat a request once without a pause, and must pause before
// the next repetition. A client that breaks these rules may still get its answers, but late.
//
// A command also says from which number on the client still wants replies. Without this, servers
// would keep all replies and at last accept no more commands.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "core/env/client_messages.h"

namespace wavetank {

class ClientRules {
 public:
    struct Setup {
        uint32_t servers = 0;
        uint32_t clients = 0;
        Duration request_timeout;
        Duration operation_timeout;
        Duration pause_max;  // before a repetition
    };
    explicit ClientRules(const Setup& setup);

    // A client of the workload, by position, sends a request, receives a reply, or ends an
    // operation (`ok`: with an answer). The result describes a broken rule, if there is one.
    std::optional<std::string> on_request(uint64_t client, ServerId to,
                                          const ClientRequest& request, Instant now);
    // To be called before on_request. Describes it if the client lets the servers drop a reply for
    // which it still waits. That breaks safety: its command may then never get an answer.
    std::optional<std::string> false_claim(uint64_t client, const ClientRequest& request) const;
    void on_reply(uint64_t client, const ClientReply& reply, Instant now);
    std::optional<std::string> on_complete(uint64_t client, bool ok, Instant invoked, Instant now);
    // A new cluster gives out the same session ids again, so earlier requests do not refer to them.
    void forget_sessions();

 private:
    // The newest request of a client.
    struct Asked {
        uint64_t request = 0;
        ServerId server;
        Instant at;
        std::optional<ReplyStatus> answer = {};  // the first one since then
        Instant answered_at = {};
        ServerId hint = {};    // the leader that this answer named
        bool decided = false;  // an answer was final
        uint32_t at_once = 0;  // repetitions in a row without a pause
    };
    // A command that waits for its reply.
    struct Open {
        SessionId session;
        uint64_t sequence = 0;
    };
    std::optional<std::string> judge_first(uint64_t client, const ClientRequest& request);
    std::optional<std::string> judge_repetition(uint64_t client, const Asked& before) const;
    const Duration request_timeout_;
    const Duration operation_timeout_;
    const Duration pause_max_;
    const uint32_t servers_;
    std::vector<Asked> clients_;
    std::vector<Open> open_;                      // by client
    std::vector<uint64_t> last_for_old_cluster_;  // by client: the number of a request
    std::vector<std::vector<ServerId>> tried_;    // by client, since its last successful operation
};

}  // namespace wavetank
