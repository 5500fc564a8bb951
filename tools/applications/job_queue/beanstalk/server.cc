// Each connection has a lane, with its own session in the replicated state. Lanes are used again.
#include "tools/applications/job_queue/beanstalk/server.h"

#include <fmt/format.h>

#include <boost/asio/signal_set.hpp>
#include <chrono>
#include <csignal>

#include "core/tcp/client/text_listener.h"
#include "tools/applications/job_queue/beanstalk/protocol.h"

namespace wavetank {
namespace {

// The number of clients that are served at the same time. The replicated state has room for 4096
// sessions.
constexpr std::size_t kLanesMax = 1000;
// Time to give back jobs and to close sessions, if the cluster does not answer at the end.
constexpr std::chrono::seconds kGoodbye(5);

class Server {
 public:
    Server(ClientLoop& loop, const Listener& listener, const OperatorLog& log)
        : loop_(loop),
          listener_(loop.io(), listener, {.add_lane = [this] { return add_lane(); }, .log = log}),
          timer_(loop.io()),
          signals_(loop.io(), SIGINT, SIGTERM) {
        signals_.async_wait([this](const auto& error, int) {
            if (!error) stop();
        });
        add_lane();
    }

 private:
    bool add_lane();
    void serve(ClientLoop::Lane& lane);
    void stop();

    ClientLoop& loop_;
    TextListener listener_;
    asio::steady_timer timer_;
    asio::signal_set signals_;
    std::size_t lanes_ = 0;
    bool stopping_ = false;
};

bool Server::add_lane() {
    if (lanes_ == kLanesMax) return false;
    ++lanes_;
    loop_.add([this](ClientLoop::Lane& lane) { serve(lane); });
    return true;
}

void Server::serve(ClientLoop::Lane& lane) {
    SharedSession shared;
    ClientSession session(lane, shared,
                          {.client = lane.id(),
                           .servers = loop_.servers_from(lane.id().value()),
                           .request_timeout = seconds(1),
                           .operation_timeout = seconds(60),
                           .keep_alive = seconds(600)});
    const auto keep_alive = [&] {
        if (lane.now() >= session.keep_alive_due()) session.keep_alive();
    };
    const auto wait = [&] {
        lane.sleep(session.keep_alive_due());
        keep_alive();
    };
    for (uint64_t served = 0; !stopping_;) {
        std::optional<tcp::socket> socket = listener_.next(lane, session.keep_alive_due());
        if (!socket) {
            keep_alive();
            continue;
        }
        TextConnection connection(std::move(*socket), wait, [&lane] { lane.wake(); });
        const std::string worker = fmt::format("{:x}.{}", lane.id().value(), ++served);
        listener_.serve(connection, [&] { speak_beanstalk(connection, lane, session, worker); });
    }
    session.close();
}

void Server::stop() {
    stopping_ = true;
    signals_.clear();
    timer_.expires_after(kGoodbye);
    timer_.async_wait([this](const auto& error) {
        if (!error) loop_.stop();
    });
    listener_.close();
}

}  // namespace

void serve_beanstalk(const ClientLoop::Setup& cluster, const Listener& listener) {
    const auto loop = ClientLoop::make(cluster);
    const Server server(*loop, listener, cluster.log);
    loop->run();
}

}  // namespace wavetank
