// HttpConnection: one connection to the gateway. It reads requests, one at a time, and sends
// answers with HTTP/1.1 (RFC 9112), using Boost.Beast. If a request is invalid, too large or too
// slow, it is refused here and the connection is closed.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>

#include "core/base/time.h"
#include "core/config/http_settings.h"
#include "core/http/exchange.h"
#include "core/tcp/sockets/asio.h"

namespace wavetank {

struct HttpLimits {
    uint32_t header_bytes_max = 8 << 10;  // the request line and the header fields
    uint64_t body_bytes_max = 1 << 20;
    std::size_t connections_max = HttpSettings().connections_max;
    // Connections with an answer that goes on, or with a query that waits.
    std::size_t streams_max = HttpSettings().streams_max;
    // Other requests, from their header fields until their answer is sent. Each may hold a body.
    std::size_t exchanges_max = 256;
    std::size_t address_percent_max = HttpSettings().address_percent_max;
    // A stream ends if the cluster does not answer for this time; another server may do better.
    Duration outage_timeout = seconds(30);
    Duration idle_timeout = seconds(60);    // until the next request starts
    Duration fields_timeout = seconds(10);  // until the header fields have arrived
    Duration request_timeout =
        seconds(30);  // until the body has arrived; also for sending the answer
    // After this time, a client that is slow within a request may be disconnected in favour of
    // others.
    Duration patience = seconds(1);
    Duration linger_timeout =
        seconds(1);  // continue to read after a refusal, so that the client receives it
};

class HttpConnection {
 public:
    class User {
     public:
        virtual ~User() = default;
        // The header fields have arrived; `request` has no body yet. A returned answer ends the
        // request and the connection.
        virtual std::optional<HttpAnswer> on_head(HttpConnection& from, const HttpRequest& request,
                                                  bool has_body) = 0;
        // `done` must be called once, in the loop's thread. It may be called before this returns.
        virtual void on_request(HttpConnection& from, HttpRequest request,
                                std::function<void(HttpAnswer answer)> done) = 0;
        virtual void on_answer(unsigned status) = 0;
        // The answer is sent, and the connection waits for another request.
        virtual void on_idle(HttpConnection& connection) = 0;
        // The result of gives_way_from() may have changed.
        virtual void on_phase(HttpConnection& connection) = 0;
        // The connection has ended. This is the last call.
        virtual void on_end(HttpConnection& connection) = 0;
    };
    virtual ~HttpConnection() = default;

    // Starts to read requests.
    virtual void start() = 0;
    // Ends after the current request, or at once if there is none. A new connection may still send
    // its first request, because a proxy would report its end as an error.
    virtual void stop() = 0;
    // Ends now.
    virtual void end() = 0;
    // The time from which this connection may be closed to make room for a new one; the earliest is
    // closed first. Nothing: it must not be closed, because the client waits for our answer.
    virtual std::optional<std::chrono::steady_clock::time_point> gives_way_from() const = 0;

    // `user` must outlive the connection.
    static std::shared_ptr<HttpConnection> make(tcp::socket socket, const HttpLimits& limits,
                                                User& user);
};

}  // namespace wavetank
