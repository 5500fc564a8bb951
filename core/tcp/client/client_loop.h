// ClientLoop: a client process. It runs any number of lanes. Each lane is a fiber that runs plain
// blocking code over a ClientTransport (core/client). All lanes share one thread and one connection
// to each server. A lane that waits for a reply uses no processor time. Requests that several lanes
// make at the same time are sent with one system call. A request stays at a server that leads
// (core/client/patience.h).
//
// When a connection is lost, its lanes are told by a reply, so that they need not wait for their
// deadlines. A request that was not sent had no effect (NotLeader). For a request that was sent,
// the outcome is unknown (Unknown).
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "core/base/ids.h"
#include "core/client/session.h"
#include "core/tcp/operator_log.h"
#include "core/tcp/sockets/address.h"
#include "core/tls/credentials.h"
#include "core/wire/handshake.h"

namespace boost::asio {
class io_context;
}

namespace wavetank {

class ClientLoop {
 public:
    struct Setup {
        ClusterId cluster;
        std::map<ServerId, Address> servers;
        // The client's credentials. Without them, connections are not encrypted.
        std::shared_ptr<Credentials> credentials;
        OperatorLog log;
        // The pause before a request is retried grows from backoff_min to backoff_max.
        Duration backoff_min = milliseconds(2);
        Duration backoff_max = milliseconds(200);
    };
    // What one lane can use. Call these only in the lane's own fiber, except wake().
    class Lane : public ClientTransport {
     public:
        // The lane's own client id: random, so that no lane of another process has the same one.
        virtual ClientId id() const = 0;
        // Waits for this time. Suspends.
        virtual void rest(Duration span) = 0;
        // Waits until `wake` or the deadline. Returns at once if `wake` was called since the last
        // sleep. Suspends.
        virtual void sleep(Instant deadline) = 0;
        // Can be called by any code in the loop's thread. The lane may run before this returns.
        virtual void wake() = 0;
    };
    using Body = std::function<void(Lane& lane)>;

    static std::unique_ptr<ClientLoop> make(Setup setup);
    virtual ~ClientLoop() = default;

    // Adds a lane, which starts in `run`. Lanes may also call this.
    virtual void add(Body body) = 0;
    // Runs all lanes until each of them has ended, or until `stop` is called.
    virtual void run() = 0;
    // Makes `run` return soon. Lanes that have not ended are unwound when the loop is destroyed
    // (core/fiber). Call it only in the loop's thread.
    virtual void stop() = 0;
    // The io_context in which `run` waits. Other sockets and timers of the same thread may use it.
    virtual boost::asio::io_context& io() = 0;
    // All servers, in an order that starts at position `first`, so that not all lanes start with
    // the same server.
    virtual std::vector<ServerId> servers_from(std::size_t first) const = 0;
};

}  // namespace wavetank
