// The waiting clients of each server, and their check.
#include "sim/check/clients/watches.h"

#include "sim/record/history.h"
#include "sim/record/oracles.h"

namespace wavetank {

void Watches::on_request(ServerId server, const ClientRequest& request) {
    if (request.known_answer == 0) return;
    std::vector<ClientRequest>& waiting = servers_[server].waiting;
    std::erase_if(waiting, [&](const ClientRequest& r) { return r.client == request.client; });
    waiting.push_back(request);
}

void Watches::on_reply(ServerId server, const ClientReply& reply) {
    const auto found = servers_.find(server);
    if (found == servers_.end()) return;
    std::erase_if(found->second.waiting, [&](const ClientRequest& request) {
        return request.client == reply.client && request.request == reply.request;
    });
}

void Watches::judge(const Machine& fresh, LogIndex index, Findings& findings) const {
    for (const auto& [id, server] : servers_) {
        if (server.applied != index) continue;
        for (const ClientRequest& request : server.waiting) {
            const std::string answer = fresh.query(request.body.bytes());
            if (digest_of_answer(answer) == request.known_answer) continue;
            findings.report(kReplies,
                            "server {} has applied the log up to index {}, where the answer to "
                            "'{}' is '{}'; but it does not tell client {}, which waits for another "
                            "answer than its last one",
                            id, index, words_of_command(request.body.bytes()),
                            words_of_command(answer), request.client);
        }
    }
}

}  // namespace wavetank
