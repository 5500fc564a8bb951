// Listener: a listening socket that does not belong to an event loop yet. A process opens its ports
// first, so that it can fail before it has created anything. Connections that arrive before they
// are accepted wait in the kernel.
#pragma once

#include <memory>

#include "core/base/result.h"
#include "core/tcp/sockets/address.h"
#include "core/tcp/sockets/asio.h"
#include "core/tcp/sockets/local_users.h"

namespace wavetank {

class Listener {
 public:
    // Resolves the address and listens there. At "::" it listens for IPv4 as well. An error says
    // why that is not possible.
    static Result<Listener> open(const Address& address);
    // An object that does not listen.
    Listener() = default;

    explicit operator bool() const { return socket_ != nullptr; }

    // Returns an acceptor for this event loop. Requires that the object listens. Several loops may
    // do so, one after the other. The port is closed when the last acceptor and the last copy of
    // this object are destroyed.
    tcp::acceptor accept_in(asio::io_context& io) const;
    // The port; if the address had port zero, the one that the system has chosen. Requires that the
    // object listens.
    uint16_t port() const;
    // Who may use the port, if it is on loopback and demands no certificate. Requires that the
    // object listens.
    const std::shared_ptr<LocalUsers>& users() const;

 private:
    struct Socket;
    explicit Listener(std::shared_ptr<Socket> socket) : socket_(std::move(socket)) {}
    std::shared_ptr<Socket> socket_;
};

}  // namespace wavetank
