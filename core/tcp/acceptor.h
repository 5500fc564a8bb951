// Acceptor: all incoming connections. Each one begins with a handshake, in which the other side
// says who it is. Servers send their messages over their connection; clients send requests and
// receive replies. With TLS, the certificate must contain the same name as the handshake. A client
// may only request what its certificate has rights for; only this class decides that.
//
// Anybody who can reach the port can open connections, send nothing, and leave frames incomplete or
// replies unread. So there are limits. A new connection is never refused; instead the connection
// that uses the most resources is closed. Connections of servers are not counted, and never closed
// for this reason.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "core/env/client_messages.h"
#include "core/raft/messages.h"
#include "core/tcp/connection.h"
#include "core/tcp/operator_log.h"
#include "core/tcp/sockets/accept_loop.h"
#include "core/tcp/sockets/listener.h"
#include "core/tls/credentials.h"
#include "core/wire/handshake.h"

namespace wavetank {

class Acceptor {
 public:
    class User {
     public:
        virtual ~User() = default;
        // False if the cluster has no such server.
        virtual bool knows(ServerId server) = 0;
        virtual void on_message(ServerId from, Message&& message) = 0;
        // More bytes of an incomplete message have arrived.
        virtual void on_part(ServerId /*from*/) {}
        virtual void on_request(const ClientRequest& request) = 0;
        // See roster_messages.h. The certificate is null without TLS; it may be that of a server.
        virtual void on_roster_request(const ClientRequest& request, const CertificateName*) {
            on_request(request);
        }
    };
    struct Setup {
        Handshake ours;
        // Without credentials, every caller that is admitted is trusted to be who it claims, and
        // may request everything.
        std::shared_ptr<Credentials> credentials;
        std::shared_ptr<LocalUsers> users = std::make_shared<LocalUsers>();
        Traffic* traffic =
            nullptr;  // counts the bytes of all connections; must outlive the acceptor
        Duration handshake_timeout = seconds(5);
        // The maximum number of connections of clients and of callers without a handshake. When
        // another one arrives, the host with the most connections loses one: first one without a
        // handshake, then the one that has been silent for longest.
        std::size_t connections_max = 4096;
        // The maximum number of bytes that these connections make us store, in incomplete frames
        // and unread replies. Beyond this, the connection with the most bytes is closed.
        std::size_t held_bytes_max = 256 << 20;
        std::vector<Message> greeting = {};  // the first messages to a server
    };

    Acceptor(tcp::acceptor socket, Setup setup, User& user, const OperatorLog& log);
    ~Acceptor();

    uint16_t port() const { return accepts_.port(); }
    // Starts to accept connections.
    void open() { accepts_.start(); }
    // The connection that this server has opened to us; null if there is none. Valid until the
    // current handler of the event loop returns.
    Connection* connection_of(ServerId server) const;
    // Sends the reply on the connection that sent the newest request of this client. If that
    // connection is closed, the reply is lost.
    void reply(const ClientReply& reply);
    // Sends all replies since the last flush.
    void flush();
    void close();

 private:
    class Incoming;
    // The number of connections from each host. An IPv6 host has a whole /64 network of addresses.
    using Hosts = std::map<asio::ip::address, std::size_t>;

    void begin(tcp::socket socket);
    std::optional<Error> welcome(Incoming& incoming, const Frame& frame);
    std::optional<Error> take(Incoming& incoming, const Frame& frame);
    std::optional<Error> take_request(Incoming& incoming, const Frame& frame);
    Incoming* route_of(ClientId client);
    void forbid(const Incoming& incoming, const ClientRequest& request);
    void make_room();
    void note_held(Incoming& incoming);
    void limit_held();
    void end(Incoming& incoming, const std::string& why);
    void forget(Incoming& incoming);

    const Setup setup_;
    AcceptLoop accepts_;
    User& user_;
    // Two logs, so that lines caused by clients and strangers never suppress lines about servers.
    LimitedLog log_;
    LimitedLog log_of_servers_;
    Hosts hosts_;
    std::unordered_map<const Incoming*, std::unique_ptr<Incoming>> incoming_;
    std::map<ServerId, Incoming*> servers_;
    std::unordered_map<uint64_t, Incoming*> clients_;  // by ClientId
    // Some of these, by the low bits of the id. A search in the map misses the cache twice.
    std::array<std::pair<ClientId, Incoming*>, 1024> recent_{};
    std::vector<Incoming*> unflushed_;
    std::size_t held_ = 0;  // sum of `held` over `incoming_`
    uint64_t heard_ = 0;    // increases whenever any connection receives something
};

}  // namespace wavetank
