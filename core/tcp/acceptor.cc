// Accepted connections: the handshake, what may be sent on them, and which one is closed when there
// are too many.
#include "core/tcp/acceptor.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <tuple>

#include "core/application/omitted_reply.h"
#include "core/application/refuse.h"
#include "core/base/check.h"
#include "core/base/sizes.h"
#include "core/tcp/roster/roster_messages.h"
#include "core/wire/client_codec.h"
#include "core/wire/frame.h"
#include "core/wire/raft_codec.h"
#include "core/wire/refusal.h"

namespace wavetank {
namespace {

// The number of client ids that may use one connection, and the memory that each of them needs.
constexpr std::size_t kLanesPerConnectionMax = 65'536;
constexpr std::size_t kLaneBytes = 100;

bool may(const Rights& rights, RequestKind kind) {
    switch (kind) {
        case RequestKind::Query:
        case RequestKind::ConfirmIndex:
        case RequestKind::Figures:
            return rights.read;
        case RequestKind::ReadSnapshot:
            return rights.read && rights.administer;
        case RequestKind::Command:
        case RequestKind::OpenSession:
        case RequestKind::KeepAlive:
        case RequestKind::CloseSession:
            return rights.write;
        case RequestKind::Status:
            return true;
        case RequestKind::ChangeMembers:
        case RequestKind::Transfer:
        case RequestKind::TakeSnapshot:
            return rights.administer;
    }
    CHECK(false);
    return false;
}

// The address that identifies the caller's host. An IPv6 host can use any address of its /64
// network, so only the network part counts.
asio::ip::address host_of(const tcp::socket& socket) {
    boost::system::error_code gone;
    const asio::ip::address address = socket.remote_endpoint(gone).address();
    if (!address.is_v6()) return address;
    const asio::ip::address_v6 number = address.to_v6();
    if (number.is_v4_mapped()) return asio::ip::make_address_v4(asio::ip::v4_mapped, number);
    auto bytes = number.to_bytes();
    std::fill(bytes.begin() + 8, bytes.end(), uint8_t{0});
    return asio::ip::address_v6(bytes);
}

}  // namespace

class Acceptor::Incoming final : public Connection::User {
 public:
    Incoming(Acceptor& acceptor, tcp::socket socket, Hosts::iterator from)
        : host(from), timer(acceptor.accepts_.executor()), acceptor_(acceptor) {
        boost::system::error_code unknown;
        const tcp::endpoint there = socket.remote_endpoint(unknown);
        place =
            unknown ? "somewhere" : to_string(Address{there.address().to_string(), there.port()});
        auto tls = acceptor.setup_.credentials
                       ? acceptor.setup_.credentials->channel(TlsChannel::Side::IsCalled)
                       : nullptr;
        connection = Connection::make(
            Stream(std::move(socket), std::move(tls), acceptor.setup_.traffic), *this);
    }
    bool is_server() const { return who && who->server; }

    std::string place;
    Hosts::iterator host;
    std::optional<Handshake> who;  // nothing before the handshake
    Rights rights;                 // of a client
    std::string called = "a client";
    std::vector<ClientId> clients;
    std::shared_ptr<Connection> connection;
    asio::steady_timer timer;  // limits the time until the handshake
    uint64_t heard = 0;        // the acceptor's counter when something was last received
    std::size_t held = 0;      // bytes, when last measured
    bool unflushed = false;

 private:
    std::optional<Error> on_frame(const Frame& frame) override {
        heard = ++acceptor_.heard_;
        return who ? acceptor_.take(*this, frame) : acceptor_.welcome(*this, frame);
    }
    void on_read() override {
        // We answer a server on our own connection, so no data takes the acknowledgements along.
        constexpr uint32_t kReadsPerDelay = 64;
        if (is_server() && reads_++ % kReadsPerDelay == 0) connection->delay_acknowledgements();
        acceptor_.note_held(*this);
        acceptor_.limit_held();
    }
    void on_part() override {
        if (is_server()) acceptor_.user_.on_part(who->server);
    }
    void on_room() override { acceptor_.note_held(*this); }
    void on_end(const std::string& why) override { acceptor_.end(*this, why); }

    Acceptor& acceptor_;
    uint32_t reads_ = 0;
};

Acceptor::Acceptor(tcp::acceptor socket, Setup setup, User& user, const OperatorLog& log)
    : setup_(std::move(setup)),
      accepts_(std::move(socket),
               {.users = setup_.credentials ? nullptr : setup_.users,
                .refusal = refusal_frame,
                .take = [this](tcp::socket accepted) { begin(std::move(accepted)); },
                .log = log}),
      user_(user),
      log_(log),
      log_of_servers_(log) {}

Acceptor::~Acceptor() = default;

void Acceptor::begin(tcp::socket socket) {
    if (incoming_.size() - servers_.size() >= setup_.connections_max) make_room();
    const Hosts::iterator host = hosts_.try_emplace(host_of(socket)).first;
    ++host->second;
    auto made = std::make_unique<Incoming>(*this, std::move(socket), host);
    Incoming& incoming = *made;
    incoming_.emplace(&incoming, std::move(made));
    incoming.heard = ++heard_;
    incoming.timer.expires_after(std::chrono::nanoseconds(setup_.handshake_timeout.nanos));
    incoming.timer.async_wait([this, &incoming](const auto& error) {
        if (error || !incoming_.contains(&incoming) || incoming.who) return;
        end(incoming, "it sends nothing");
    });
    // Send our handshake at once, so that a caller with a wrong address can detect it as well.
    append_frame(setup_.ours, incoming.connection->out());
    incoming.connection->flush();
    incoming.connection->start();
}

std::optional<Error> Acceptor::welcome(Incoming& incoming, const Frame& frame) {
    const Expected expected{setup_.ours.cluster, std::nullopt, setup_.ours.server};
    Result<Handshake> theirs = decode_handshake(frame.bytes(), expected);
    if (!theirs.ok()) return theirs.error();
    const CertificateName* name = incoming.connection->peer();
    if (name != nullptr) {
        Handshake claimed = theirs.value();
        if (claimed.server == kRosterCaller && name->server && name->server != kRosterCaller) {
            claimed.server = name->server;
            theirs.value().server = ServerId();  // a client, but see take_request
        }
        if (auto lie = contradiction(*name, claimed)) return lie;
        incoming.called = words_of(*name);
    }
    incoming.rights = name == nullptr ? Rights::all() : name->rights;
    const ServerId server = theirs.value().server;
    if (server && !user_.knows(server)) {
        return Error{
            fmt::format("server {} is not in the cluster's file: add it there, and make this "
                        "server read the file again (SIGHUP)",
                        server.value())};
    }
    incoming.timer.cancel();
    if (server) {
        // The server has restarted, or it has closed its old connection and we have not noticed
        // yet.
        const auto before = servers_.find(server);
        if (before != servers_.end()) {
            if (before->second->host != incoming.host) {
                log_of_servers_(fmt::format(
                    "server {} connects from {} instead of {}; if this message repeats, there are "
                    "two servers with this id, and one must be stopped",
                    server.value(), incoming.place, before->second->place));
            }
            before->second->connection->close();
            forget(*before->second);
        }
        servers_[server] = &incoming;
        for (const Message& each : setup_.greeting) {
            CHECK(append_frame(each, incoming.connection->out()).ok());
            incoming.unflushed = true;
            unflushed_.push_back(&incoming);
        }
    }
    incoming.who = theirs.value();
    return std::nullopt;
}

std::optional<Error> Acceptor::take(Incoming& incoming, const Frame& frame) {
    const ServerId server = incoming.who->server;
    if (frame.kind == FrameKind::ServerMessage && server) {
        Result<Message> message = decode_message(frame.buffer, frame.body);
        if (!message.ok()) return message.error();
        user_.on_message(server, std::move(message.value()));
        return std::nullopt;
    }
    if (frame.kind == FrameKind::ClientRequest && !server) return take_request(incoming, frame);
    return Error{server ? "a server sends data that are not messages between servers"
                        : "a client sends data that are not requests"};
}

inline Acceptor::Incoming* Acceptor::route_of(ClientId client) {
    auto& recent = recent_[client.value() % recent_.size()];
    if (recent.first != client || recent.second == nullptr) {
        const auto found = clients_.find(client.value());
        recent = {client, found == clients_.end() ? nullptr : found->second};
    }
    return recent.second;
}

std::optional<Error> Acceptor::take_request(Incoming& incoming, const Frame& frame) {
    const Result<ClientRequest> request = decode_request(frame.buffer, frame.body);
    if (!request.ok()) return request.error();
    const CertificateName* name = incoming.connection->peer();
    const bool of_roster = is_roster_request(request.value());
    if (name != nullptr && name->server && !of_roster) return contradiction(*name, *incoming.who);
    const uint64_t client = request.value().client.value();
    if (route_of(request.value().client) != &incoming) {
        if (incoming.clients.size() >= kLanesPerConnectionMax) {
            return Error{
                fmt::format("one connection for more than {} clients", kLanesPerConnectionMax)};
        }
        clients_[client] = &incoming;
        recent_[client % recent_.size()] = {};
        incoming.clients.push_back(request.value().client);
    }
    if (of_roster) {
        user_.on_roster_request(request.value(), name);
    } else if (may(incoming.rights, request.value().kind)) {
        user_.on_request(request.value());
    } else {
        forbid(incoming, request.value());
    }
    return std::nullopt;
}

void Acceptor::forbid(const Incoming& incoming, const ClientRequest& request) {
    ClientReply refusal{
        .client = request.client, .request = request.request, .status = ReplyStatus::Forbidden};
    refusal.body = fmt::format("the certificate of {} has the rights {}, which is not enough",
                               incoming.called, to_string(incoming.rights));
    reply(refusal);
}

Connection* Acceptor::connection_of(ServerId server) const {
    const auto found = servers_.find(server);
    return found == servers_.end() ? nullptr : found->second->connection.get();
}

// The replicated state keeps the whole reply, so a repetition of the request also comes here.
static ClientReply in_place_of_large(const ClientReply& reply) {
    const std::size_t bytes = reply.body.size();
    return {.client = reply.client,
            .request = reply.request,
            .status = reply.status,
            .leader = reply.leader,
            .session = reply.session,
            .body = reply.body.starts_with(kRefusalMark)
                        ? refuse_size("the reason of the refusal", bytes, kClientPayloadBytesMax)
                        : omitted_reply(bytes, kClientPayloadBytesMax)};
}

void Acceptor::reply(const ClientReply& reply) {
    Incoming* const route = route_of(reply.client);
    if (route == nullptr) return;
    Incoming& incoming = *route;
    const Result<std::size_t> size = append_frame(reply, incoming.connection->out());
    if (!size.ok()) {
        log_(size.error().message);
        CHECK(append_frame(in_place_of_large(reply), incoming.connection->out()).ok());
    }
    if (std::exchange(incoming.unflushed, true)) return;
    unflushed_.push_back(&incoming);
}

void Acceptor::flush() {
    for (Incoming* incoming : std::exchange(unflushed_, {})) {
        incoming->unflushed = false;
        incoming->connection->flush();
        note_held(*incoming);
    }
    limit_held();
}

// --- Bounds ---

void Acceptor::make_room() {
    // Closes the connection with the highest cost.
    const auto cost = [](const Incoming& each) {
        return std::tuple(!each.is_server(), each.host->second, !each.who, ~each.heard);
    };
    Incoming* dearest = nullptr;
    for (const auto& [key, each] : incoming_) {
        if (dearest == nullptr || cost(*dearest) < cost(*each)) dearest = each.get();
    }
    if (dearest == nullptr || dearest->is_server()) return;
    end(*dearest, fmt::format("there are already {} connections, and a new one arrives",
                              incoming_.size() - servers_.size()));
}

void Acceptor::note_held(Incoming& incoming) {
    if (incoming.is_server()) return;
    const std::size_t now = incoming.connection->held() + incoming.clients.size() * kLaneBytes;
    held_ += now;
    held_ -= std::exchange(incoming.held, now);
}

void Acceptor::limit_held() {
    if (held_ <= setup_.held_bytes_max) return;
    Incoming* most = nullptr;
    for (const auto& [key, each] : incoming_) {
        note_held(*each);  // the kernel may have taken some bytes since the last measurement
        if (most == nullptr || most->held < each->held) most = each.get();
    }
    if (held_ <= setup_.held_bytes_max) return;
    end(*most, "it does not read its replies, or does not finish its requests");
}

// --- The end ---

void Acceptor::end(Incoming& incoming, const std::string& why) {
    incoming.connection->close();
    // Clients come and go. Operators only want to know about servers, and about callers that
    // violate the protocol.
    if (incoming.is_server()) {
        log_of_servers_(fmt::format("closed the connection from server {} at {}: {}",
                                    incoming.who->server.value(), incoming.place, why));
    } else if (!incoming.who || why != kClosedByOther) {
        log_(fmt::format("closed the connection from {} at {}: {}",
                         incoming.who ? incoming.called : "a stranger", incoming.place, why));
    }
    forget(incoming);
}

// The connection has ended, but code of this object may still be running, so it is destroyed later.
void Acceptor::forget(Incoming& incoming) {
    std::erase(unflushed_, &incoming);
    if (incoming.is_server()) {
        const auto found = servers_.find(incoming.who->server);
        if (found != servers_.end() && found->second == &incoming) servers_.erase(found);
    }
    for (const ClientId client : incoming.clients) {
        const auto found = clients_.find(client.value());
        if (found != clients_.end() && found->second == &incoming) clients_.erase(found);
        recent_[client.value() % recent_.size()] = {};
    }
    held_ -= std::exchange(incoming.held, 0);
    if (--incoming.host->second == 0) hosts_.erase(incoming.host);
    const auto found = incoming_.find(&incoming);
    CHECK(found != incoming_.end());
    asio::post(accepts_.executor(),
               [gone = std::shared_ptr<Incoming>(std::move(found->second))] {});
    incoming_.erase(found);
}

void Acceptor::close() {
    accepts_.close();
    for (const auto& [key, each] : incoming_) each->connection->close();
    incoming_.clear();
    servers_.clear();
    clients_.clear();
    recent_ = {};
    unflushed_.clear();
}

}  // namespace wavetank
