// AddressRace: connects to the first address of a host that answers (RFC 8305). The next attempt
// begins when one has failed, or after a short delay; earlier attempts go on meanwhile.
#pragma once

#include <functional>
#include <list>
#include <memory>

#include "core/base/result.h"
#include "core/base/time.h"
#include "core/tcp/sockets/asio.h"
#include "core/tcp/sockets/name_lookup.h"

namespace wavetank {

// Alternates between IPv6 and IPv4, and keeps the order within each (RFC 8305, section 4).
IpAddresses interleave_families(const IpAddresses& addresses);

class AddressRace : public std::enable_shared_from_this<AddressRace> {
 public:
    static constexpr Duration kDelay = milliseconds(250);  // RFC 8305, section 5

    struct Winner {
        tcp::socket socket;
        asio::ip::address address;
    };
    // Called once, from the event loop. If all attempts fail, it gets the error of the last one.
    using OnEnd = std::function<void(Result<Winner> result)>;

    // Must be owned by a shared_ptr. Requires at least one address.
    AddressRace(asio::io_context& io, IpAddresses addresses, uint16_t port, OnEnd on_end);
    void start() { try_next(); }
    // Closes all sockets. `on_end` is not called any more.
    void cancel();

 private:
    void try_next();
    void on_result(tcp::socket& socket, const asio::ip::address& address,
                   const boost::system::error_code& error);

    const IpAddresses addresses_;
    const uint16_t port_;
    OnEnd on_end_;                    // empty: the race is over
    std::list<tcp::socket> sockets_;  // one for each address that was tried
    std::size_t failures_ = 0;
    asio::steady_timer timer_;
};

}  // namespace wavetank
