// One socket for each attempt, and a timer that begins the next one.
#include "core/tcp/sockets/address_race.h"

#include <algorithm>
#include <chrono>

#include "core/base/check.h"

namespace wavetank {

IpAddresses interleave_families(const IpAddresses& addresses) {
    IpAddresses first;
    IpAddresses second;
    for (const asio::ip::address& each : addresses) {
        (each.is_v6() == addresses.front().is_v6() ? first : second).push_back(each);
    }
    IpAddresses mixed;
    for (std::size_t i = 0; i < std::max(first.size(), second.size()); ++i) {
        if (i < first.size()) mixed.push_back(first[i]);
        if (i < second.size()) mixed.push_back(second[i]);
    }
    return mixed;
}

AddressRace::AddressRace(asio::io_context& io, IpAddresses addresses, uint16_t port, OnEnd on_end)
    : addresses_(std::move(addresses)), port_(port), on_end_(std::move(on_end)), timer_(io) {
    CHECK(!addresses_.empty());
}

void AddressRace::try_next() {
    if (!on_end_ || sockets_.size() == addresses_.size()) return;
    const asio::ip::address address = addresses_[sockets_.size()];
    tcp::socket& socket = sockets_.emplace_back(timer_.get_executor());
    socket.async_connect({address, port_},
                         [self = shared_from_this(), &socket, address](const auto& error) {
                             self->on_result(socket, address, error);
                         });
    if (sockets_.size() == addresses_.size()) return;
    timer_.expires_after(std::chrono::nanoseconds(kDelay.nanos));
    timer_.async_wait([self = shared_from_this()](const auto& cancelled) {
        if (!cancelled) self->try_next();
    });
}

void AddressRace::on_result(tcp::socket& socket, const asio::ip::address& address,
                            const boost::system::error_code& error) {
    if (!on_end_) return;
    if (error && ++failures_ < addresses_.size()) return try_next();
    Winner winner{std::move(socket), address};
    const OnEnd on_end = std::move(on_end_);
    cancel();
    if (error) return on_end(Error{error.message()});
    on_end(std::move(winner));
}

void AddressRace::cancel() {
    on_end_ = nullptr;
    timer_.cancel();
    boost::system::error_code ignored;
    for (tcp::socket& socket : sockets_) socket.close(ignored);
}

}  // namespace wavetank
