// An asio acceptor in an io_context that never runs, and duplicates of its handle.
#include "core/tcp/sockets/listener.h"

#include <fcntl.h>
#include <fmt/format.h>

#include "core/base/check.h"
#include "core/tcp/sockets/name_lookup.h"

namespace wavetank {
namespace {

boost::system::error_code listen_at(const tcp::endpoint& place, tcp::acceptor& acceptor) {
    boost::system::error_code error;
    acceptor.open(place.protocol(), error);
    if (error) return error;
    ::fcntl(acceptor.native_handle(), F_SETFD, FD_CLOEXEC);
    if (place.address().is_v6()) acceptor.set_option(asio::ip::v6_only(false), error);
    acceptor.set_option(tcp::acceptor::reuse_address(true), error);
    if (!error) acceptor.bind(place, error);
    if (!error) acceptor.listen(tcp::acceptor::max_listen_connections, error);
    return error;
}

}  // namespace

struct Listener::Socket {
    asio::io_context io;
    tcp::acceptor acceptor{io};
    const std::shared_ptr<LocalUsers> users = std::make_shared<LocalUsers>();
};

Result<Listener> Listener::open(const Address& address) {
    const auto failure = [&](const boost::system::error_code& error) {
        return Error{fmt::format("cannot listen at {}: {}{}", to_string(address), error.message(),
                                 error == asio::error::address_in_use
                                     ? "; choose another port, or stop the process that has it"
                                     : "")};
    };
    const Result<IpAddresses> numbers = resolve_name(address.host);
    if (!numbers.ok()) {
        return Error{fmt::format("cannot listen at {}: the name cannot be looked up: {}",
                                 to_string(address), numbers.error().message)};
    }
    boost::system::error_code error;
    for (const asio::ip::address& number : numbers.value()) {
        const auto socket = std::make_shared<Socket>();
        error = listen_at({number, address.port}, socket->acceptor);
        if (!error) return Listener(socket);
        // A name may also have addresses that this host lacks. But a port in use is a mistake.
        if (error == asio::error::address_in_use) break;
    }
    return failure(error);
}

tcp::acceptor Listener::accept_in(asio::io_context& io) const {
    CHECK(socket_ != nullptr);
    tcp::acceptor& ours = socket_->acceptor;
    const int handle = ::fcntl(ours.native_handle(), F_DUPFD_CLOEXEC, 0);
    CHECK(handle >= 0);
    return {io, ours.local_endpoint().protocol(), handle};
}

const std::shared_ptr<LocalUsers>& Listener::users() const {
    CHECK(socket_ != nullptr);
    return socket_->users;
}

uint16_t Listener::port() const {
    CHECK(socket_ != nullptr);
    return socket_->acceptor.local_endpoint().port();
}

}  // namespace wavetank
