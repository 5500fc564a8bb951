// Checks the caller, then the id and the address, and only then changes the roster.
#include "core/tcp/roster/roster_service.h"

#include <fmt/format.h>

namespace wavetank {
namespace {

using Kind = RosterRequest::Kind;

constexpr std::size_t kServersMax = 256;
// For this time after a report, the id is in use even if we have no connection to the server yet.
constexpr Duration kReserved = seconds(5);

}  // namespace

void RosterService::request(const ClientRequest& request, const CertificateName* caller,
                            Instant now) {
    const std::optional<RosterRequest> wanted = decode_roster_request(request.body.bytes());
    if (!wanted) return reply(request, ReplyStatus::Refused, "the request to join is not valid");
    if (wanted->kind == Kind::Describe) return reply(request, ReplyStatus::Ok, encode(describe()));
    if (caller != nullptr && caller->server != wanted->server) {
        return reply(request, ReplyStatus::Forbidden,
                     fmt::format("the certificate of {} cannot speak for server {}",
                                 words_of(*caller), wanted->server.value()));
    }
    if (wanted->kind != Kind::Introduce && setup_.replica.raft().role() != Role::Leader) {
        return reply(request, ReplyStatus::NotLeader);
    }
    if (std::string why = objection(*wanted, now); !why.empty()) {
        return reply(request, ReplyStatus::Refused, std::move(why));
    }
    setup_.roster.report(wanted->server, wanted->address);
    setup_.connect(wanted->server, wanted->address);
    heard_[wanted->server] = now;
    if (wanted->kind == Kind::Promote) return promote(request, wanted->server);
    reply(request, ReplyStatus::Ok, encode(describe()));
}

// Why this server cannot have this id and address; empty if it can.
std::string RosterService::objection(const RosterRequest& wanted, Instant now) const {
    const RosterReply known = describe();
    const Configuration& members = known.status.configuration;
    const uint32_t id = wanted.server.value();
    for (const auto& [other, server] : known.servers) {
        if (other == wanted.server || server.address != wanted.address) continue;
        if (!members.contains(other) || wanted.kind != Kind::Admit) continue;
        return fmt::format("{} is the address of server {}, which is a member",
                           to_string(wanted.address), other.value());
    }
    const bool is_taken = wanted.kind == Kind::Admit && members.contains(wanted.server);
    const auto before = known.servers.find(wanted.server);
    if (before != known.servers.end() && (before->second.address != wanted.address || is_taken)) {
        const auto heard = heard_.find(wanted.server);
        const bool reserved = !is_taken && heard != heard_.end() && now < heard->second + kReserved;
        if (before->second.reached || reserved) {
            return fmt::format("the id {} is in use by the server that runs at {}; choose another",
                               id, to_string(before->second.address));
        }
    }
    if (is_taken) {
        // It would vote again under its old identity, without its earlier votes and entries.
        return fmt::format(
            "server {0} is a member, but this data directory is empty; choose another id, or, if "
            "its disk was lost, first run `client member remove {0}`",
            id);
    }
    if (before == known.servers.end() && known.servers.size() >= kServersMax) {
        return fmt::format("the cluster knows {} servers already", kServersMax);
    }
    return "";
}

void RosterService::promote(const ClientRequest& request, ServerId server) {
    const Raft& raft = setup_.replica.raft();
    if (raft.configuration().joint()) return reply(request, ReplyStatus::Busy);
    if (raft.configuration().is_voter(server)) return reply(request, ReplyStatus::Ok);
    MembersRequest wanted{.expected = raft.configuration_index(),
                          .members = raft.configuration().members()};
    std::erase(wanted.members.learners, server);
    wanted.members.voters.push_back(server);
    if (setup_.gate.holds_other_than(Configuration(wanted.members))) {
        return reply(request, ReplyStatus::Busy);
    }
    setup_.gate.request({.client = request.client,
                         .request = request.request,
                         .kind = RequestKind::ChangeMembers,
                         .body = Payload::copy_of(encode(wanted))});
}

void RosterService::turn(Instant now) {
    if (now < next_sweep_) return;
    next_sweep_ = now + seconds(1);
    const Raft& raft = setup_.replica.raft();
    if (!raft.leader()) return;  // our configuration may be old
    for (const auto& [id, joined] : setup_.roster.joined()) {
        Instant& heard = heard_.try_emplace(id, now).first->second;
        if (raft.configuration().contains(id) || setup_.reaches(id)) continue;
        if (now < heard + kReserved * 2) continue;
        setup_.roster.forget(id);
        heard_.erase(id);
    }
}

RosterReply RosterService::describe() const {
    RosterReply reply = setup_.roster.describe();
    reply.status = setup_.replica.status();
    for (auto& [id, server] : reply.servers) {
        server.reached = id == reply.status.server || setup_.reaches(id);
    }
    return reply;
}

void RosterService::reply(const ClientRequest& request, ReplyStatus status,
                          std::string body) const {
    setup_.reply({.client = request.client,
                  .request = request.request,
                  .status = status,
                  .leader = setup_.replica.raft().leader(),
                  .body = std::move(body)});
}

}  // namespace wavetank
