// Watches the leader hints in replies, and asks for addresses at a limited rate.
#include "core/tcp/client/joined_leader.h"

#include "core/tcp/roster/roster_messages.h"

namespace wavetank {
namespace {

constexpr Duration kQuestionInterval = milliseconds(200);

}  // namespace

ServerId JoinedLeader::route(ServerId server, RequestKind kind) const {
    if (!leader_) return server;
    const bool for_leader = kind == RequestKind::Query || kind == RequestKind::Command ||
                            kind == RequestKind::OpenSession || kind == RequestKind::KeepAlive ||
                            kind == RequestKind::CloseSession ||
                            kind == RequestKind::ChangeMembers || kind == RequestKind::Transfer;
    return for_leader ? leader_ : server;
}

void JoinedLeader::on_reply(ServerId from, const ClientReply& reply, Instant now) {
    if (!silent_.empty()) silent_.erase(from);
    if (reply.status != ReplyStatus::NotLeader || !from) return;
    const bool known = addresses_.contains(reply.leader);
    leader_ = known && !setup_.listed.contains(reply.leader) ? reply.leader : ServerId();
    // A leader that does not answer may have joined again at another address.
    if (!reply.leader || (known && !silent_.contains(reply.leader)) || now < next_question_) return;
    next_question_ = now + kQuestionInterval;
    setup_.send(from, {.client = setup_.client,
                       .request = ++requests_,
                       .kind = RequestKind::Status,
                       .body = Payload::copy_of(encode(RosterRequest{}))});
}

void JoinedLeader::on_other_reply(const ClientReply& reply) {
    if (reply.client != setup_.client) return;
    const std::optional<RosterReply> roster = decode_roster_reply(reply.body);
    if (!roster) return;
    for (const auto& [id, server] : roster->servers) {
        if (!server.joined || id != roster->status.leader || id == roster->status.server) continue;
        if (addresses_[id] == server.address) continue;
        addresses_[id] = server.address;
        setup_.connect(id, server.address);
    }
}

void JoinedLeader::on_silence(ServerId server) {
    if (!server) return;
    silent_.insert(server);
    if (server == leader_) leader_ = ServerId();
}

}  // namespace wavetank
