// Places: a limited number of places for connections, of which one client address may take a share.
// When there is no room, it names the holder that has to give way. No operation looks at all
// holders.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "core/tcp/sockets/asio.h"

namespace wavetank {

class HttpConnection;

class Places {
 public:
    using Time = std::chrono::steady_clock::time_point;
    struct Limit {
        std::size_t places;
        std::size_t address_percent;
        // The places that one address may take: rounded up, so at least one.
        std::size_t share() const { return (places * address_percent + 99) / 100; }
    };
    explicit Places(Limit limit) : limit_(limit) {}

    bool has_room(const asio::ip::address& from) const;
    // The holder that must leave to make room for `from`. Null if none may be asked to by `now`.
    HttpConnection* first_to_give_way(const asio::ip::address& from, Time now) const;
    std::size_t taken() const { return holders_.size(); }

    // Requires that `holder` has no place here. At first it never gives way.
    void take(HttpConnection* holder, const asio::ip::address& from);
    // These two have no effect if `holder` has no place here.
    void gives_way_from(HttpConnection* holder, std::optional<Time> time);
    void leave(HttpConnection* holder);

 private:
    struct Holder {
        asio::ip::address from;
        uint64_t number;  // decides between equal times
        std::optional<Time> gives_way_from;
    };
    using Order = std::map<std::pair<Time, uint64_t>, HttpConnection*>;
    struct OfAddress {
        std::size_t taken = 0;
        Order order;
    };
    bool has_its_share(const asio::ip::address& from) const;

    const Limit limit_;
    uint64_t numbers_ = 0;
    std::map<HttpConnection*, Holder> holders_;
    std::map<asio::ip::address, OfAddress> addresses_;  // only those that have a place
    Order order_;                                       // the holders that give way at some time
};

}  // namespace wavetank
