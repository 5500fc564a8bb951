// Each connection has a lane, with its own session in the replicated state. Lanes are used again.
#include "tools/applications/job_queue/beanstalk/server.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <boost/asio/signal_set.hpp>
#include <chrono>
#include <csignal>

#include "core/process/entropy.h"
#include "core/tcp/client/text_listener.h"
#include "tools/applications/job_queue/beanstalk/protocol.h"

namespace wavetank {
namespace {

// Time to give back jobs and to close sessions, if the cluster does not answer at the end.
constexpr std::chrono::seconds kGoodbye(5);
// So many connections that have sent nothing are kept, also with a lower limit of clients.
constexpr std::size_t kUnheardMin = 1000;

// Each client needs a file descriptor, and the usual soft limit is 1,024.
void allow_all_descriptors() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
    limit.rlim_cur = limit.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &limit);
}

class Server {
 public:
    Server(ClientLoop& loop, const beanstalk::Port& port, const beanstalk::Settings& settings,
           const OperatorLog& log)
        : loop_(loop),
          listener_(
              loop.io(), port.accept_in(loop.io()), port.users(),
              {.add_lane = [this] { return add_lane(); },
               .log = log,
               .unheard_max = std::max(settings.clients_max, kUnheardMin),
               .refusal = [](const std::string& why) { return "NOT_ADMITTED " + why + "\r\n"; }}),
          timer_(loop.io()),
          signals_(loop.io(), SIGINT, SIGTERM),
          drain_signal_(loop.io(), SIGUSR1) {
        front_.id = random_word();
        front_.settings = settings;
        front_.connections = [this] {
            return beanstalk::FrontEnd::Connections{.unserved = listener_.unserved(),
                                                    .total = listener_.accepted()};
        };
        drain_signal_.async_wait([this, log](const auto& error, int) {
            if (error) return;
            front_.draining = true;
            log("draining: no new job is accepted here until this process is started again");
        });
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
    asio::signal_set drain_signal_;
    beanstalk::FrontEnd front_;
    std::size_t lanes_ = 0;
    bool stopping_ = false;
};

bool Server::add_lane() {
    if (lanes_ == front_.settings.clients_max) return false;
    ++lanes_;
    loop_.add([this](ClientLoop::Lane& lane) { serve(lane); });
    return true;
}

void Server::serve(ClientLoop::Lane& lane) {
    if (front_.started == Instant{}) front_.started = lane.now();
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
        listener_.serve(connection,
                        [&] { speak_beanstalk(connection, lane, session, worker, front_); });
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

void serve_beanstalk(const ClientLoop::Setup& cluster, const beanstalk::Port& port,
                     const beanstalk::Settings& settings) {
    allow_all_descriptors();
    std::signal(SIGPIPE, SIG_IGN);  // the reader of the log may end
    const auto loop = ClientLoop::make(cluster);
    Server server(*loop, port, settings, cluster.log);
    cluster.log("serving clients of beanstalkd at " + port.name());
    loop->run();
}

}  // namespace wavetank
