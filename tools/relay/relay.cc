// The acceptors, the pairs of pipes, and the control socket.
#include "tools/relay/relay.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <list>
#include <map>

#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>

#include "core/tcp/sockets/accept_loop.h"
#include "core/tcp/sockets/listener.h"
#include "core/wire/refusal.h"
#include "tools/relay/control.h"
#include "tools/relay/pipe_pair.h"

namespace wavetank {
namespace {

using local = asio::local::stream_protocol;

// A server has one connection to each peer. Others may remain from before a restart.
constexpr std::size_t kPairsPerRouteMax = 32;

class TcpRelay final : public Relay {
 public:
    explicit TcpRelay(Duration delay) : delay_(delay), control_(io_) {}
    std::optional<Error> listen(const Setup& setup);
    void run() override { io_.run(); }
    void stop() override { io_.stop(); }

 private:
    struct Door {
        Route route;
        std::optional<AcceptLoop> accepts;
        std::list<std::shared_ptr<PipePair>> pairs;
    };
    // A caller on the control socket.
    struct Caller {
        explicit Caller(local::socket from) : socket(std::move(from)) {}
        local::socket socket;
        std::string words;
        std::string answer;
    };
    std::optional<Error> open(const Route& route, const OperatorLog& log);
    void welcome(Door& door, tcp::socket socket);
    void accept_caller();
    void hear(const std::shared_ptr<Caller>& caller);
    std::string obey(const std::string& words);

    asio::io_context io_{1};
    const Duration delay_;
    const std::shared_ptr<LocalUsers> users_ = std::make_shared<LocalUsers>();
    Cuts cuts_;
    Delays delays_;
    std::list<Door> doors_;
    local::acceptor control_;
};

std::optional<Error> TcpRelay::open(const Route& route, const OperatorLog& log) {
    boost::system::error_code error;
    asio::ip::make_address(route.target.host, error);
    if (error) {
        return Error{
            fmt::format("the relay needs a number as address, such as 127.0.0.1, and not {}",
                        to_string(route.target))};
    }
    const Result<Listener> listener = Listener::open(route.listen);
    if (!listener.ok()) return Error{"the relay " + listener.error().message};
    Door& door = doors_.emplace_back();
    door.route = route;
    door.accepts.emplace(
        listener.value().accept_in(io_),
        AcceptLoop::Setup{
            .users = users_,
            .refusal = refusal_frame,
            .take = [this, &door](tcp::socket socket) { welcome(door, std::move(socket)); },
            .log = log});
    door.accepts->start();
    return std::nullopt;
}

std::optional<Error> TcpRelay::listen(const Setup& setup) {
    users_->allow({.users = setup.users, .groups = setup.groups});
    for (const Route& route : setup.routes) {
        if (auto problem = open(route, setup.log)) return problem;
    }
    const std::string& control = setup.control;
    if (control.empty()) return std::nullopt;
    if (control.size() > kControlPathMax) return control_path_too_long(control);
    ::unlink(control.c_str());
    boost::system::error_code error;
    const local::endpoint place(control);
    control_.open(place.protocol(), error);
    const mode_t mask = ::umask(0077);
    if (!error) control_.bind(place, error);
    ::umask(mask);
    if (!error) control_.listen(local::acceptor::max_listen_connections, error);
    if (error) {
        return Error{fmt::format("the relay cannot listen at {}: {}", control, error.message())};
    }
    accept_caller();
    return std::nullopt;
}

void TcpRelay::welcome(Door& door, tcp::socket socket) {
    door.pairs.remove_if([](const auto& pair) { return pair->ended(); });
    if (door.pairs.size() >= kPairsPerRouteMax) {
        door.pairs.front()->end();
        door.pairs.pop_front();
    }
    const Link& link = door.route.link;
    const auto pair = std::make_shared<PipePair>(std::move(socket), link, cuts_, delays_, delay_);
    for (const Link& either : {link, Link{link.to, link.from}}) {
        const auto cut = cuts_.find(either);
        if (cut == cuts_.end() || cut->second != Cut::Reset) continue;
        pair->end();
        return;
    }
    door.pairs.push_back(pair);
    const Address& target = door.route.target;
    pair->start({asio::ip::make_address(target.host), target.port});
}

void TcpRelay::accept_caller() {
    control_.async_accept([this](const auto& error, local::socket socket) {
        if (error == asio::error::operation_aborted) return;
        if (!error) hear(std::make_shared<Caller>(std::move(socket)));
        accept_caller();
    });
}

// Reads the whole command, sends the reply, and closes the connection.
void TcpRelay::hear(const std::shared_ptr<Caller>& caller) {
    asio::async_read(caller->socket, asio::dynamic_buffer(caller->words, kControlBytesMax),
                     [this, caller](const auto& error, std::size_t) {
                         caller->answer =
                             error == asio::error::eof ? obey(caller->words) : "error too long\n";
                         asio::async_write(caller->socket, asio::buffer(caller->answer),
                                           [caller](const auto&, std::size_t) {});
                     });
}

std::string TcpRelay::obey(const std::string& words) {
    const std::size_t end = words.find('\n');
    const std::string order = words.substr(0, end);
    if (order == kOrderShow) return kDone + to_string(cuts_);
    if (order == kOrderDelay) {
        Result<Delays> delays = parse_delays(words.substr(end + 1));
        if (!delays.ok()) return "error " + delays.error().message + "\n";
        delays_ = std::move(delays.value());
        return kDone + to_string(cuts_);
    }
    if (order != kOrderCut && order != kOrderHeal) {
        return fmt::format("error there is no order '{}'\n", order);
    }
    const Result<Cuts> more = parse_cuts(words.substr(end + 1));
    if (!more.ok()) return "error " + more.error().message + "\n";
    if (order == kOrderHeal) cuts_.clear();
    for (const auto& [link, cut] : more.value()) cuts_[link] = cut;
    for (Door& door : doors_) {
        for (const auto& pair : door.pairs) pair->look_again();
    }
    return kDone + to_string(cuts_);
}

}  // namespace

Result<std::unique_ptr<Relay>> Relay::make(const Setup& setup) {
    auto relay = std::make_unique<TcpRelay>(setup.delay);
    if (auto problem = relay->listen(setup)) return *std::move(problem);
    return std::unique_ptr<Relay>(std::move(relay));
}

}  // namespace wavetank
