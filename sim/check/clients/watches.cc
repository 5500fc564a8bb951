// The waiting clients of each server, and their check.
#include "sim/check/clients/watches.h"

#include <utility>

#include "sim/record/history.h"
#include "sim/record/oracles.h"

namespace wavetank {

void Watches::on_request(ServerId id, const ClientRequest& request) {
    Server& server = servers_[id];
    server.last_was_watch = request.known_answer != 0;
    if (!server.last_was_watch) return;
    std::erase_if(server.waiting,
                  [&](const Watch& watch) { return watch.request.client == request.client; });
    server.waiting.push_back({request, 0, std::nullopt});
}

void Watches::on_read(ServerId id, uint64_t ticket) {
    Server& server = servers_[id];
    if (std::exchange(server.last_was_watch, false)) server.waiting.back().ticket = ticket;
}

void Watches::on_confirmed(ServerId id, uint64_t ticket, LogIndex index) {
    for (Watch& watch : servers_[id].waiting) {
        if (watch.ticket == ticket) watch.confirmed = index;
    }
}

void Watches::on_reply(ServerId id, const ClientReply& reply) {
    Server& server = servers_[id];
    const auto is_answered = [&](const Watch& watch) {
        return watch.request.client == reply.client && watch.request.request == reply.request;
    };
    if (!server.waiting.empty() && is_answered(server.waiting.back()))
        server.last_was_watch = false;
    std::erase_if(server.waiting, is_answered);
}

void Watches::judge(ServerId id, const Machine& machine, LogIndex index, Findings& findings) {
    for (auto& [request, ticket, confirmed, judged] : servers_[id].waiting) {
        if (!confirmed || *confirmed > index || std::exchange(judged, index) == index) continue;
        const std::string answer = machine.query(request.body.bytes());
        if (digest_of_answer(answer) == request.known_answer) continue;
        findings.report(kReplies,
                        "server {} has applied the log up to index {}, where the answer to "
                        "'{}' is '{}'; but it does not tell client {}, which waits for another "
                        "answer than its last one",
                        id, index, words_of_command(request.body.bytes()), words_of_command(answer),
                        request.client);
    }
}

}  // namespace wavetank
