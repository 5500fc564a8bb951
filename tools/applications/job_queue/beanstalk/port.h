// Port: where a front end listens. It is a TCP port, a Unix socket, or a socket that the service
// manager has opened (sd_listen_fds(3)).
#pragma once

#include <memory>
#include <string>

#include "core/base/result.h"
#include "core/tcp/sockets/listener.h"

namespace wavetank::beanstalk {

class Port {
 public:
    static Result<Port> open(const Address& address);
    // Replaces a socket at which nobody listens, but no other file. The socket is removed with the
    // last copy of this object.
    static Result<Port> open_unix(const std::string& path);
    // True if the service manager has passed sockets to this process.
    static bool is_passed();
    // Requires is_passed().
    static Result<Port> passed();

    const std::string& name() const { return name_; }
    // Who may use it, if it is a loopback port.
    const std::shared_ptr<LocalUsers>& users() const { return users_; }
    // Asio's classes for TCP work with any stream socket while nobody asks for its addresses.
    tcp::acceptor accept_in(asio::io_context& io) const;

 private:
    struct Handle;
    std::string name_;
    Listener listener_;  // either this or the handle
    std::shared_ptr<Handle> handle_;
    std::shared_ptr<LocalUsers> users_ = std::make_shared<LocalUsers>();
};

}  // namespace wavetank::beanstalk
