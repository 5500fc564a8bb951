// TextListener: accepts the connections of a text protocol, for the lanes of a ClientLoop. Each
// lane serves one connection at a time.
//
// The number of lanes is limited, and anybody who can reach the port can open connections and say
// nothing. So a connection gets a lane only when it has sent something. If all lanes are taken, the
// connection whose client has been silent for longest is closed. A client that waits for our
// answer, or is working, is never silent.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "core/tcp/client/client_loop.h"
#include "core/tcp/client/text_connection.h"
#include "core/tcp/sockets/accept_loop.h"
#include "core/tcp/sockets/listener.h"

namespace wavetank {

class TextListener {
 public:
    struct Setup {
        // Adds a lane that calls `next`. False if there may be no more.
        std::function<bool()> add_lane = [] { return false; };
        OperatorLog log;
        // The maximum number of connections that have sent nothing yet. Another one replaces the
        // oldest.
        std::size_t unheard_max = 1000;
        // A client that is silent for a shorter time keeps its lane; others wait that long.
        std::chrono::nanoseconds patience = std::chrono::seconds(1);
        // Of all connections. Another one replaces one that waits, or is closed if none waits.
        std::size_t connections_max = SIZE_MAX;
        // The answer to a user who is not admitted.
        AcceptLoop::Refusal refusal = [](const std::string& why) { return why + "\n"; };
        bool demands_certificate = false;  // then the lanes decide who is admitted
    };
    // Accepts connections from now on. `io` is the event loop of the lanes.
    TextListener(asio::io_context& io, const Listener& listener, Setup setup);
    // The same for a socket that already listens in `io`.
    TextListener(asio::io_context& io, tcp::acceptor acceptor, std::shared_ptr<LocalUsers> users,
                 Setup setup);

    // A connection that needs a lane. Nothing if there is none until the deadline, or sometimes
    // earlier. Suspends.
    std::optional<tcp::socket> next(ClientLoop::Lane& lane, Instant deadline);
    // Calls `speak`, which talks with the client until the connection ends. Suspends.
    void serve(TextConnection& connection, const std::function<void()>& speak);
    // Ends all connections, accepts no more, and wakes the lanes that wait for one.
    void close();

    // The number of all connections so far, and of the open ones that have no lane yet.
    uint64_t accepted() const { return accepted_; }
    std::size_t unserved() const { return unheard_.size() + ready_.size(); }

 private:
    bool close_oldest_unheard();
    void await_bytes(tcp::socket accepted);
    void find_lane(tcp::socket socket);
    void make_room();

    const Setup setup_;
    AcceptLoop accepts_;
    asio::steady_timer look_again_;
    uint64_t accepted_ = 0;
    std::map<uint64_t, tcp::socket> unheard_;  // by the order in which they were accepted
    std::deque<tcp::socket> ready_;            // have sent something, and need a lane
    std::set<ClientLoop::Lane*> idle_;
    std::set<TextConnection*> served_;
    std::size_t leaving_ = 0;  // lanes whose connection was closed for another one
};

}  // namespace wavetank
