// The gateway's thread: connections and lanes run in one event loop.
#include "core/http/gateway.h"

#include <fmt/format.h>

#include <chrono>
#include <map>
#include <mutex>
#include <thread>

#include "core/http/routes.h"

namespace wavetank {
namespace {

// The number of connections accepted beyond the limit. They have short time limits, and only health
// probes are answered on them. A further one takes the place of the oldest of them.
constexpr std::size_t kSurplusMax = 64;
// Time to close the session when no request is in progress. If it is too short, the session expires
// by itself.
constexpr std::chrono::milliseconds kGoodbye(200);
// The pause after a failed accept, which usually means that the process has too many open files.
constexpr std::chrono::milliseconds kAcceptPause(100);

std::chrono::nanoseconds time_span(Duration duration) {
    return std::chrono::nanoseconds(duration.nanos);
}

// The largest part of `places` that one client address may use.
std::size_t share_of(std::size_t places) {
    return places - places / 4;
}

HttpAnswer too_many(const std::string& what) {
    HttpAnswer answer = refusal(503, fmt::format("too many {}; nothing was done", what));
    answer.fields.emplace_back("Retry-After", "1");
    return answer;
}

class RealGateway final : public Gateway, public HttpConnection::User {
 public:
    RealGateway(Setup setup, std::unique_ptr<ClientLoop> loop, tcp::acceptor acceptor);
    ~RealGateway() override {
        stop([] {});
        thread_.join();
    }

    uint16_t port() const override { return port_; }
    void stop(std::function<void()> then) override;

 private:
    // A query that waits for another answer.
    struct Wait {
        uint64_t number;
        std::chrono::steady_clock::time_point gives_way_from;
        std::function<void(HttpAnswer)> done;
    };
    struct Connected {
        std::shared_ptr<HttpConnection> connection;
        asio::ip::address from;
        bool surplus = false;  // accepted beyond the limit
        std::chrono::steady_clock::time_point since;
        bool stream = false;  // the answer to its request goes on, or is waited for
        std::optional<Wait> wait = {};
    };

    void on_request(HttpConnection& from, HttpRequest request,
                    std::function<void(HttpAnswer)> done) override;
    void on_answer(unsigned status) override { ++counts_.answers[status]; }
    void on_end(HttpConnection& connection) override { connections_.erase(&connection); }

    Routes::Setup routes();
    void run();
    void accept();
    void enter(tcp::socket socket);
    bool make_room(const asio::ip::address& from, bool stream);
    bool end_oldest_surplus();
    std::function<void(HttpAnswer)> begin_wait(HttpConnection& from,
                                               std::function<void(HttpAnswer)> done);
    void end_wait(HttpConnection* from, uint64_t number, HttpAnswer answer);
    void begin_to_stop();
    void drain();

    const Setup setup_;
    const uint16_t port_;
    std::mutex
        mutex_;  // protects `loop_`: it must not be destroyed while another thread posts to it
    std::function<void()> then_;
    bool stopping_ = false;
    std::unique_ptr<ClientLoop> loop_;  // null after the end
    // The fields below are used only by the gateway's thread.
    std::optional<tcp::acceptor> acceptor_;
    std::optional<asio::steady_timer> timer_;
    Lanes lanes_;
    Routes routes_;
    HttpCounts counts_;
    std::map<HttpConnection*, Connected> connections_;
    std::map<asio::ip::address, std::size_t> in_progress_;  // requests of kind Data; never zero
    uint64_t waits_ = 0;  // the number of queries that have waited
    std::chrono::steady_clock::time_point stop_by_;
    std::thread thread_;
};

RealGateway::RealGateway(Setup setup, std::unique_ptr<ClientLoop> loop, tcp::acceptor acceptor)
    : setup_(std::move(setup)),
      port_(acceptor.local_endpoint().port()),
      loop_(std::move(loop)),
      acceptor_(std::move(acceptor)),
      timer_(loop_->io()),
      lanes_(*loop_, setup_.lanes),
      routes_(lanes_, routes()) {
    thread_ = std::thread([this] { run(); });
}

Routes::Setup RealGateway::routes() {
    GatewayNames names = setup_.names;
    for (const auto& [id, address] : setup_.client.servers) names.servers.insert(address.host);
    return {.self = setup_.self,
            .servers = setup_.client.servers,
            .names = std::move(names),
            .text = setup_.text,
            .build = setup_.build,
            .server_counts = setup_.server_counts,
            .http_counts =
                [this] {
                    HttpCounts counts = counts_;
                    counts.connections = connections_.size();
                    counts.in_progress = lanes_.busy();
                    return counts;
                },
            .operation_timeout = setup_.lanes.operation_timeout,
            .change_timeout = setup_.lanes.change_timeout};
}

void RealGateway::run() {
    accept();
    loop_->run();
    drain();
    std::function<void()> then;
    {
        const std::lock_guard lock(mutex_);
        loop_.reset();
        then = std::move(then_);
    }
    if (then) then();
}

void RealGateway::stop(std::function<void()> then) {
    const std::lock_guard lock(mutex_);
    if (stopping_ || !loop_) return;
    stopping_ = true;
    then_ = std::move(then);
    asio::post(loop_->io(), [this] { begin_to_stop(); });
}

void RealGateway::begin_to_stop() {
    stop_by_ = std::chrono::steady_clock::now() +
               (lanes_.busy() > 0 ? time_span(setup_.drain_timeout) : kGoodbye);
    acceptor_->close();
    const auto connections = connections_;
    for (const auto& [key, connected] : connections) {
        connected.connection->stop();
        if (connected.wait) end_wait(key, connected.wait->number, {.status = 304});
    }
    lanes_.stop();
    timer_->expires_at(stop_by_);
    timer_->async_wait([this](const auto& error) {
        if (!error) loop_->stop();
    });
}

// The lanes have ended, but their last answers may not have been sent yet.
void RealGateway::drain() {
    timer_.reset();
    loop_->io().restart();
    while (!connections_.empty() && loop_->io().run_one_until(stop_by_) > 0) {
    }
    connections_.clear();
    acceptor_.reset();
}

void RealGateway::accept() {
    acceptor_->async_accept([this](const auto& error, tcp::socket socket) {
        if (error == asio::error::operation_aborted || !acceptor_->is_open()) return;
        if (!error) {
            enter(std::move(socket));
            return accept();
        }
        setup_.log(
            fmt::format("the HTTP gateway cannot take a connection now: {}", error.message()));
        timer_->expires_after(kAcceptPause);
        timer_->async_wait([this](const auto& stopped) {
            if (!stopped) accept();
        });
    });
}

void RealGateway::enter(tcp::socket socket) {
    ++counts_.accepted;
    boost::system::error_code gone;
    const asio::ip::address from = socket.remote_endpoint(gone).address();
    if (gone) return;
    const bool surplus = !make_room(from, false);
    const bool full = connections_.size() >= setup_.limits.connections_max + kSurplusMax;
    if (surplus && full && !end_oldest_surplus()) return;
    HttpLimits limits = setup_.limits;
    if (surplus) {
        limits.idle_timeout = limits.patience;
        limits.fields_timeout = limits.patience;
        limits.request_timeout = limits.patience;
    }
    const auto connection = HttpConnection::make(std::move(socket), limits, *this);
    connections_[connection.get()] = {connection, from, surplus, std::chrono::steady_clock::now()};
    connection->start();
}

// A probe on a new connection is answered before that is the oldest one. False if all wait for our
// answer.
bool RealGateway::end_oldest_surplus() {
    HttpConnection* oldest = nullptr;
    auto oldest_from = std::chrono::steady_clock::time_point::max();
    for (const auto& [key, connected] : connections_) {
        if (!connected.surplus || !key->gives_way_from() || connected.since >= oldest_from)
            continue;
        oldest = key;
        oldest_from = connected.since;
    }
    if (oldest != nullptr) oldest->end();
    return oldest != nullptr;
}

// True if another connection or stream from this address fits into the limits. To make room, this
// may close another one.
bool RealGateway::make_room(const asio::ip::address& from, bool stream) {
    std::size_t all = 0;
    std::size_t own = 0;
    for (const auto& [key, connected] : connections_) {
        if (connected.surplus || (stream && !connected.stream)) continue;
        ++all;
        if (connected.from == from) ++own;
    }
    const HttpLimits& limits = setup_.limits;
    const std::size_t places = stream ? limits.streams_max : limits.connections_max;
    const bool enough = own >= share_of(places);
    if (all < places && !enough) return true;
    HttpConnection* first = nullptr;
    auto first_from = std::chrono::steady_clock::now();
    for (const auto& [key, connected] : connections_) {
        if (connected.surplus || connected.stream != stream) continue;
        if (enough && connected.from != from) continue;
        const auto gives_way = connected.wait ? connected.wait->gives_way_from
                                              : connected.connection->gives_way_from();
        if (!gives_way || *gives_way > first_from) continue;
        first = key;
        first_from = *gives_way;
    }
    if (first == nullptr) return false;
    const std::optional<Wait>& wait = connections_.at(first).wait;
    wait ? end_wait(first, wait->number, {.status = 304}) : first->end();
    return true;
}

// A query that waits gives way like a stream, but its client gets an answer: nothing has changed.
// The lane does not notice this, and may answer later. Returns what the lane must call.
std::function<void(HttpAnswer)> RealGateway::begin_wait(HttpConnection& from,
                                                        std::function<void(HttpAnswer)> done) {
    const uint64_t number = ++waits_;
    const auto since = std::chrono::steady_clock::now();
    connections_.at(&from).wait = {number, since + time_span(setup_.limits.patience),
                                   std::move(done)};
    return [this, &from, number](HttpAnswer answer) { end_wait(&from, number, std::move(answer)); };
}

// Has no effect if this query was answered before.
void RealGateway::end_wait(HttpConnection* from, uint64_t number, HttpAnswer answer) {
    const auto found = connections_.find(from);
    if (found == connections_.end()) return;
    Connected& caller = found->second;
    if (!caller.wait || caller.wait->number != number) return;
    const auto done = std::move(caller.wait->done);
    caller.wait.reset();
    caller.stream = false;
    done(std::move(answer));
}

void RealGateway::on_request(HttpConnection& from, HttpRequest request,
                             std::function<void(HttpAnswer)> done) {
    Connected& caller = connections_.at(&from);
    const Purpose purpose = Routes::purpose_of(request);
    if (caller.surplus && purpose != Purpose::Probe) return done(too_many("connections"));
    caller.stream = false;
    if (purpose == Purpose::Events) {
        if (!make_room(caller.from, true)) return done(too_many("streams and waiting queries"));
        caller.stream = true;
        if (!request.wants_events) done = begin_wait(from, std::move(done));
    }
    if (purpose != Purpose::Data) return routes_.handle(request, done);
    const asio::ip::address address = caller.from;
    std::size_t& asked = in_progress_[address];
    if (asked >= share_of(setup_.lanes.data)) {
        return done(too_many("requests are in progress from this address"));
    }
    ++asked;
    routes_.handle(request, [this, address, done = std::move(done)](HttpAnswer answer) {
        if (--in_progress_[address] == 0) in_progress_.erase(address);
        done(std::move(answer));
    });
}

}  // namespace

std::unique_ptr<Gateway> Gateway::open(Setup setup) {
    auto loop = ClientLoop::make(setup.client);
    tcp::acceptor acceptor = setup.listener.accept_in(loop->io());
    setup.listener = Listener();  // otherwise the port would stay open when the acceptor is closed
    return std::make_unique<RealGateway>(std::move(setup), std::move(loop), std::move(acceptor));
}

}  // namespace wavetank
