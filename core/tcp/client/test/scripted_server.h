// A server with id 1 in cluster 1, whose replies a test decides.
#pragma once

#include <functional>
#include <memory>
#include <thread>
#include <vector>

#include "core/tcp/connection.h"
#include "core/tcp/sockets/address.h"
#include "core/tcp/sockets/asio.h"
#include "core/wire/client_codec.h"
#include "core/wire/frame.h"

namespace wavetank {

class ScriptedServer {
 public:
    // Is called in the server's thread for each request. Connections are numbered from 0.
    using Script = std::function<void(ScriptedServer&, std::size_t, const ClientRequest&)>;

    explicit ScriptedServer(Script script) : script_(std::move(script)) {
        accept();
        thread_ = std::thread([this] { io_.run(); });
    }
    ~ScriptedServer() { stop(); }
    void stop() {
        io_.stop();
        if (thread_.joinable()) thread_.join();
    }
    Address address() const { return {"127.0.0.1", port_}; }

    // Only for the script. The reply says that this server leads.
    void reply(std::size_t connection, const ClientRequest& request, ReplyStatus status) {
        Connection& to = *callers_.at(connection)->connection;
        const ClientReply reply{request.client, request.request, status, ServerId(1)};
        CHECK(append_frame(reply, to.out()).ok());
        to.flush();
    }
    void close(std::size_t connection) { callers_.at(connection)->connection->close(); }

 private:
    struct Caller final : Connection::User {
        Caller(ScriptedServer& owner, std::size_t place) : server(owner), number(place) {}
        std::optional<Error> on_frame(const Frame& frame) override {
            if (frame.kind == FrameKind::ClientRequest)
                server.script_(server, number, decode_request(frame.buffer, frame.body).value());
            return std::nullopt;
        }
        void on_room() override {}
        void on_end(const std::string&) override {}

        ScriptedServer& server;
        const std::size_t number;
        std::shared_ptr<Connection> connection;
    };

    void accept() {
        listener_.async_accept([this](const auto& error, tcp::socket socket) {
            if (error) return;
            Caller& caller =
                *callers_.emplace_back(std::make_unique<Caller>(*this, callers_.size()));
            caller.connection =
                Connection::make(Stream(std::move(socket), nullptr, nullptr), caller);
            append_frame(Handshake{ClusterId(1), ServerId(1)}, caller.connection->out());
            caller.connection->flush();
            caller.connection->start();
            accept();
        });
    }

    const Script script_;
    asio::io_context io_;
    tcp::acceptor listener_{io_, {asio::ip::address_v4::loopback(), 0}};
    const uint16_t port_ = listener_.local_endpoint().port();
    std::vector<std::unique_ptr<Caller>> callers_;
    std::thread thread_;
};

}  // namespace wavetank
