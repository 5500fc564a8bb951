// The gateway's thread: connections and lanes run in one event loop.
#include "core/http/gateway.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <mutex>
#include <thread>

#include "core/http/event_stream.h"
#include "core/http/json.h"
#include "core/http/places.h"
#include "core/http/routes.h"
#include "core/tcp/sockets/accept_loop.h"
#include "core/tcp/sockets/descriptor_budget.h"

namespace wavetank {
namespace {

// The number of connections accepted beyond the limit. They have short time limits, and only health
// probes are answered on them. A further one takes the place of the oldest of them.
constexpr std::size_t kSurplusMax = 64;
// Time to close the session when no request is in progress. If it is too short, the session expires
// by itself.
constexpr std::chrono::milliseconds kGoodbye(200);

std::chrono::nanoseconds time_span(Duration duration) {
    return std::chrono::nanoseconds(duration.nanos);
}

std::size_t surplus_max() {
    return std::min(kSurplusMax, descriptor_budget().http / 4);
}

// The server needs files for its disk and its own connections, and stops if it gets none.
void fit_into_file_limit(HttpLimits& limits, const OperatorLog& log) {
    const DescriptorBudget budget = descriptor_budget();
    const std::size_t room = budget.http - surplus_max();
    if (limits.connections_max <= room) return;
    // A limit of streams that leaves half of the room to others stays as it is.
    limits.streams_max =
        std::max<std::size_t>({1, std::min(limits.streams_max, room / 2),
                               limits.streams_max * room / limits.connections_max});
    log(fmt::format(
        "the HTTP gateway takes only {} of {} connections, and {} streams, because the process may "
        "open only {} files; raise that limit (ulimit -n, LimitNOFILE)",
        room, limits.connections_max, limits.streams_max, budget.files));
    limits.connections_max = room;
}

std::string forbidden(const std::string& why) {
    const std::string body = refusal(403, why).body;
    return fmt::format(
        "HTTP/1.1 403 Forbidden\r\nContent-Type: application/json\r\nContent-Length: {}\r\n"
        "Connection: close\r\n\r\n{}",
        body.size(), body);
}

class RealGateway final : public Gateway, public HttpConnection::User {
 public:
    RealGateway(Setup setup, std::unique_ptr<ClientLoop> loop, const Listener& listener);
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
        std::function<void(HttpAnswer)> done;
    };
    struct Connected {
        std::shared_ptr<HttpConnection> connection;
        asio::ip::address from;
        bool surplus = false;             // accepted beyond the limit
        Purpose purpose = Purpose::Look;  // of its request
        bool stream = false;              // the answer to its request goes on, or is waited for
        std::optional<Wait> wait = {};
    };

    std::optional<HttpAnswer> on_head(HttpConnection& from, const HttpRequest& request,
                                      bool has_body) override;
    void on_request(HttpConnection& from, HttpRequest request,
                    std::function<void(HttpAnswer)> done) override;
    void on_answer(unsigned status) override { ++counts_.answers[status]; }
    void on_idle(HttpConnection& connection) override;
    void on_phase(HttpConnection& connection) override;
    void on_end(HttpConnection& connection) override;

    Routes::Setup routes();
    HttpAnswer too_many(const std::string& what, bool wants_events = false);
    void run();
    void enter(tcp::socket socket);
    Places::Limit limit(std::size_t places) const {
        return {places, setup_.limits.address_percent_max};
    }
    bool make_room(Places& places, const asio::ip::address& from);
    bool end_oldest_surplus();
    std::function<void(HttpAnswer)> begin_wait(HttpConnection& from,
                                               std::function<void(HttpAnswer)> done);
    void end_wait(HttpConnection* from, uint64_t number, HttpAnswer answer);
    void begin_to_stop();
    void stop_within(std::chrono::nanoseconds time);
    void drain();

    const Setup setup_;
    const uint16_t port_;
    std::mutex
        mutex_;  // protects `loop_`: it must not be destroyed while another thread posts to it
    std::function<void()> then_;
    bool stopping_ = false;
    std::unique_ptr<ClientLoop> loop_;  // null after the end
    // The fields below are used only by the gateway's thread.
    std::optional<AcceptLoop> acceptor_;
    std::optional<asio::steady_timer> timer_;
    Lanes lanes_;
    SharedWatches watches_;
    Routes routes_;
    HttpCounts counts_;
    std::map<HttpConnection*, Connected> connections_;
    // Each connection is in `open_` or in `surplus_`. During a request it also has a place in
    // `streams_` or `exchanges_`, unless it is a probe.
    Places open_{limit(setup_.limits.connections_max)};
    Places streams_{limit(setup_.limits.streams_max)};
    Places exchanges_{limit(setup_.limits.exchanges_max)};
    std::vector<HttpConnection*> surplus_;                  // the oldest first
    std::map<asio::ip::address, std::size_t> in_progress_;  // requests of kind Data; never zero
    uint64_t waits_ = 0;  // the number of queries that have waited
    std::chrono::steady_clock::time_point stop_by_ = std::chrono::steady_clock::time_point::max();
    std::thread thread_;
};

RealGateway::RealGateway(Setup setup, std::unique_ptr<ClientLoop> loop, const Listener& listener)
    : setup_(std::move(setup)),
      port_(listener.port()),
      loop_(std::move(loop)),
      acceptor_(std::in_place, listener.accept_in(loop_->io()),
                AcceptLoop::Setup{.users = listener.users(),
                                  .refusal = forbidden,
                                  .take = [this](tcp::socket socket) { enter(std::move(socket)); },
                                  .log = setup_.log}),
      timer_(loop_->io()),
      lanes_(*loop_, setup_.lanes),
      watches_(lanes_, loop_->io(),
               {.self = setup_.self,
                .patience = setup_.lanes.operation_timeout,
                .outage_timeout = setup_.limits.outage_timeout}),
      routes_(lanes_, watches_, routes()) {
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

HttpAnswer RealGateway::too_many(const std::string& what, bool wants_events) {
    ++counts_.overloaded;
    if (wants_events) return EventStream::come_back_later("too many " + what);
    HttpAnswer answer = refusal(503, fmt::format("too many {}; nothing was done", what));
    answer.fields.emplace_back("Retry-After", "1");
    return answer;
}

void RealGateway::run() {
    acceptor_->start();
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
    const bool busy = lanes_.busy() > 0 || streams_.taken() > 0;
    acceptor_->close();
    const auto connections = connections_;
    for (const auto& [key, connected] : connections) connected.connection->stop();
    watches_.stop();
    lanes_.stop();
    stop_within(busy ? time_span(setup_.drain_timeout) : kGoodbye);
}

// Never postpones the end.
void RealGateway::stop_within(std::chrono::nanoseconds time) {
    stop_by_ = std::min(stop_by_, std::chrono::steady_clock::now() + time);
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

void RealGateway::enter(tcp::socket socket) {
    ++counts_.accepted;
    boost::system::error_code gone;
    const asio::ip::address from = socket.remote_endpoint(gone).address();
    if (gone) return;
    const bool surplus = !make_room(open_, from);
    if (surplus && surplus_.size() >= surplus_max() && !end_oldest_surplus()) return;
    HttpLimits limits = setup_.limits;
    if (surplus) {
        limits.idle_timeout = limits.patience;
        limits.fields_timeout = limits.patience;
        limits.request_timeout = limits.patience;
    }
    const auto connection = HttpConnection::make(std::move(socket), limits, *this);
    connections_[connection.get()] = {connection, from, surplus};
    surplus ? surplus_.push_back(connection.get()) : open_.take(connection.get(), from);
    connection->start();
}

// A probe on a new connection is answered before that is the oldest one. False if all wait for our
// answer.
bool RealGateway::end_oldest_surplus() {
    const auto oldest = std::find_if(surplus_.begin(), surplus_.end(), [](HttpConnection* each) {
        return each->gives_way_from().has_value();
    });
    if (oldest == surplus_.end()) return false;
    (*oldest)->end();
    return true;
}

// True if there is a place for this address. To make room, this may close another connection.
bool RealGateway::make_room(Places& places, const asio::ip::address& from) {
    if (places.has_room(from)) return true;
    HttpConnection* first = places.first_to_give_way(from, std::chrono::steady_clock::now());
    if (first == nullptr) return false;
    const std::optional<Wait>& wait = connections_.at(first).wait;
    wait ? end_wait(first, wait->number, {.status = 304}) : first->end();
    return true;
}

// A stream gives way only to another stream.
void RealGateway::on_phase(HttpConnection& connection) {
    const auto found = connections_.find(&connection);
    if (found == connections_.end()) return;
    const auto time = connection.gives_way_from();
    open_.gives_way_from(&connection, found->second.stream ? std::nullopt : time);
    exchanges_.gives_way_from(&connection, time);
    streams_.gives_way_from(&connection, time);
}

void RealGateway::on_idle(HttpConnection& connection) {
    connections_.at(&connection).stream = false;
    exchanges_.leave(&connection);
    streams_.leave(&connection);
}

void RealGateway::on_end(HttpConnection& connection) {
    for (Places* places : {&open_, &streams_, &exchanges_}) places->leave(&connection);
    std::erase(surplus_, &connection);
    connections_.erase(&connection);
    // Only watches are left, and nobody waits for them.
    const bool done = !acceptor_->is_open() && connections_.empty() && lanes_.busy() == 0;
    if (done && timer_) stop_within(kGoodbye);
}

// A query that waits gives way like a stream, but its client gets an answer: nothing has changed.
// The routes do not notice this, and answer later. Returns what they must call.
std::function<void(HttpAnswer)> RealGateway::begin_wait(HttpConnection& from,
                                                        std::function<void(HttpAnswer)> done) {
    const uint64_t number = ++waits_;
    connections_.at(&from).wait = {number, std::move(done)};
    streams_.gives_way_from(&from,
                            std::chrono::steady_clock::now() + time_span(setup_.limits.patience));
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
    streams_.leave(from);
    done(std::move(answer));
}

// Bodies take memory, so few requests may have one, however many connections there are. Surplus
// connections have a limit of their own.
std::optional<HttpAnswer> RealGateway::on_head(HttpConnection& from, const HttpRequest& request,
                                               bool has_body) {
    Connected& caller = connections_.at(&from);
    caller.purpose = Routes::purpose_of(request);
    const bool light = caller.purpose == Purpose::Probe || caller.purpose == Purpose::Events;
    if (caller.surplus || (light && !has_body)) return std::nullopt;
    if (!make_room(exchanges_, caller.from)) return too_many("requests are in progress");
    exchanges_.take(&from, caller.from);
    return std::nullopt;
}

void RealGateway::on_request(HttpConnection& from, HttpRequest request,
                             std::function<void(HttpAnswer)> done) {
    Connected& caller = connections_.at(&from);
    const Purpose purpose = caller.purpose;
    const bool events = purpose == Purpose::Events && request.wants_events;
    if (caller.surplus && purpose != Purpose::Probe) return done(too_many("connections", events));
    if (purpose == Purpose::Events) {
        if (!make_room(streams_, caller.from)) {
            return done(too_many("streams and waiting queries", events));
        }
        streams_.take(&from, caller.from);
        caller.stream = true;
        if (!request.wants_events) done = begin_wait(from, std::move(done));
    }
    if (purpose != Purpose::Data) return routes_.handle(request, done);
    const asio::ip::address address = caller.from;
    std::size_t& asked = in_progress_[address];
    if (asked >= limit(setup_.lanes.data).share()) {
        return done(too_many("requests are in progress from this address"));
    }
    ++asked;
    routes_.handle(request, [this, address, done = std::move(done)](HttpAnswer answer) {
        if (--in_progress_[address] == 0) in_progress_.erase(address);
        done(std::move(answer));
    });
}

}  // namespace

void Gateway::Setup::set_limits(const HttpSettings& settings) {
    limits.connections_max = settings.connections_max;
    limits.streams_max = settings.streams_max;
    limits.exchanges_max = std::max(limits.exchanges_max, std::size_t{4} * settings.requests_max);
    limits.address_percent_max = settings.address_percent_max;
    lanes.data = settings.requests_max;
}

std::unique_ptr<Gateway> Gateway::open(Setup setup) {
    fit_into_file_limit(setup.limits, setup.log);
    auto loop = ClientLoop::make(setup.client);
    // Otherwise the port would stay open when the acceptor is closed.
    const Listener listener = std::exchange(setup.listener, Listener());
    return std::make_unique<RealGateway>(std::move(setup), std::move(loop), listener);
}

}  // namespace wavetank
