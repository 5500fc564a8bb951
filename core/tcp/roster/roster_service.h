// RosterService: answers the requests of roster_messages.h in the server's loop, and decides which
// reported addresses enter the roster. With TLS, a server can speak only for the id in its
// certificate. Without TLS every caller is trusted, as for all other requests.
#pragma once

#include <functional>
#include <map>

#include "core/tcp/roster/members_gate.h"
#include "core/tcp/roster/roster.h"
#include "core/tls/certificate_name.h"

namespace wavetank {

class RosterService {
 public:
    struct Setup {
        Roster& roster;
        const Replica& replica;
        MembersGate& gate;
        std::function<void(ClientReply)> reply;
        // True if our own connection to this server is open.
        std::function<bool(ServerId)> reaches;
        std::function<void(ServerId, const Address&)> connect;
    };
    explicit RosterService(Setup setup) : setup_(std::move(setup)) {}

    // `caller` is null without TLS.
    void request(const ClientRequest& request, const CertificateName* caller, Instant now);
    // Forgets joined servers that have been removed and stopped. Call it in every turn of the loop.
    void turn(Instant now);

 private:
    std::string objection(const RosterRequest& wanted, Instant now) const;
    void promote(const ClientRequest& request, ServerId server);
    RosterReply describe() const;
    void reply(const ClientRequest& request, ReplyStatus status, std::string body = {}) const;

    const Setup setup_;
    std::map<ServerId, Instant> heard_;  // when a server has last reported its address
    Instant next_sweep_;
};

}  // namespace wavetank
