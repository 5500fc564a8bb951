// The time for a message is nearly linear in each cost, so a few corrections find all of them.
#include "tools/throughput/calibration.h"

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cmath>
#include <cstring>
#include <thread>

#include "core/tcp/connection.h"
#include "tools/cluster/ports.h"
#include "tools/throughput/delayed_links.h"
#include "tools/throughput/machine.h"
#include "tools/throughput/prediction.h"
#include "tools/throughput/runner.h"

namespace wavetank::bench {
namespace {

constexpr uint64_t kSmallBytes = 16;
constexpr uint64_t kLargeBytes = 16'384;

// In nanoseconds.
struct Costs {
    double turn = 0;
    double write = 0;  // until it is durable
    double sync = 0;   // the part of that which other servers must wait for
    double input = 0;
    double large_input = 0;
    double large_reply = 0;
    double disk_spread = 1;  // p84, divided by the median
};

struct FittedLoad {
    uint32_t reads_percent;
    uint64_t servers, payload_bytes, concurrency;
    double Costs::*cost;
    double times;  // about how often that cost is part of the time for a message
};
constexpr FittedLoad kLoads[] = {{100, 3, kSmallBytes, 1, &Costs::turn, 4},
                                 {0, 7, kSmallBytes, 1, &Costs::sync, 3},
                                 {0, 3, kSmallBytes, 1, &Costs::write, 1.25},
                                 {0, 3, kSmallBytes, 384, &Costs::input, 1.25},
                                 {0, 3, kLargeBytes, 128, &Costs::large_input, 1.5},
                                 {100, 3, kLargeBytes, 128, &Costs::large_reply, 1}};
constexpr uint32_t kRepeats = 3;
constexpr int kCorrections = 8;

constexpr Duration kRoundTripsTime = seconds(1);
constexpr Duration kPause = milliseconds(1);  // between two of them

class Socket {
 public:
    explicit Socket(int descriptor) : descriptor_(descriptor) {
        const int on = 1;
        ::setsockopt(descriptor_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
    }
    ~Socket() { ::close(descriptor_); }
    Socket(const Socket&) = delete;
    Socket& operator=(const Socket&) = delete;

    int get() const { return descriptor_; }
    bool send() const { return ::send(descriptor_, "x", 1, MSG_NOSIGNAL) == 1; }
    bool receive() const {
        char byte = 0;
        return ::recv(descriptor_, &byte, 1, 0) == 1;
    }

 private:
    int descriptor_;
};

// Replaces `port` by one of a relay that leads to it.
Result<std::unique_ptr<DelayedLinks>> delay_port(Duration delay, uint16_t* port) {
    const Result<std::vector<uint16_t>> spare = free_ports(DelayedLinks::ports_for(2));
    if (!spare.ok()) return spare.error();
    const Deployment ends{.servers = {{.id = ServerId(1), .host = "127.0.0.1", .port = *port},
                                      {.id = ServerId(2), .host = "127.0.0.1", .port = *port}}};
    Result<std::unique_ptr<DelayedLinks>> links = DelayedLinks::start(ends, spare.value(), delay);
    if (links.ok()) *port = links.value()->seen_by(ServerId(1), ends).servers[1].port;
    return links;
}

// The median repeat of each load, in their order.
Result<std::vector<ThroughputRow>> measure_loads(const CalibrationSetup& setup) {
    ThroughputSession session;
    const auto after = [&](const ThroughputSample& sample) -> std::optional<Error> {
        session.samples.push_back(sample);
        if (sample.problem.empty()) return std::nullopt;
        return Error{"the calibration has failed: " + sample.problem};
    };
    for (uint32_t repeat = 1; repeat <= kRepeats; ++repeat) {
        setup.progress << fmt::format("calibrating, round {} of {}\n", repeat, kRepeats);
        for (const FittedLoad& load : kLoads) {
            const Plan plan{.repeats = 1,
                            .warmup = setup.duration / 4,
                            .duration = setup.duration,
                            .tables = {{.title = load.reads_percent > 0 ? "reads" : "writes",
                                        .servers = {load.servers},
                                        .payload_bytes = {load.payload_bytes},
                                        .concurrency = {load.concurrency}}},
                            .reads_percent = load.reads_percent};
            if (auto error = run_plan(plan, {&setup.system}, {[](const BenchStep&) {}, after}))
                return *error;
        }
    }
    for (const std::string& warning : warnings_of(session)) {
        if (!warning.contains("p99")) setup.progress << "warning: " << warning << "\n";
    }
    return rows_of(session);
}

Duration time_of(double nanos) {
    return nanoseconds(std::max<int64_t>(std::llround(nanos), 1));
}

std::string log_normal(double median, double spread) {
    return fmt::format(R"({{ lognormal {{ median: "{}" p84: "{}" }} }})",
                       to_string(time_of(median)), to_string(time_of(median * spread)));
}

// A message over the loopback is mostly work for the processors, so links get little time.
std::vector<std::string> settings_for(const Costs& costs) {
    constexpr double kSpread = 1.5;  // with constant times, groups of clients stay in step for ever
    const auto text = [](double nanos) { return to_string(time_of(nanos)); };
    const auto rate = [](double nanos) {
        return std::to_string(seconds(kLargeBytes).nanos / time_of(nanos).nanos);
    };
    return {"disk.write=" + log_normal(costs.write - costs.sync, costs.disk_spread),
            "network.latency=" + log_normal(costs.turn / 4, kSpread),
            "client_network.latency=" + text(costs.turn / 4),
            "processor.turn=" + log_normal(costs.turn, kSpread),
            "processor.input=" + text(costs.input),
            "processor.sync=" + text(costs.sync),
            "processor.bytes_per_second=" + rate(costs.large_input),
            "processor.reply_bytes_per_second=" + rate(costs.large_reply),
            fmt::format("processor.turn_bytes_max={}", kGroupBytes),
            fmt::format("processor.shared_cores={}", std::thread::hardware_concurrency())};
}

// Changes the cost on which this load depends most, so that the simulator comes near to `real`.
std::optional<Error> correct(const Engine& engine, const FittedLoad& load,
                             const ThroughputRow& real, Costs* costs) {
    const Result<Predictor> predictor = Predictor::make(
        engine, settings_for(*costs), {.reads_percent = load.reads_percent, .operations = 1'000});
    if (!predictor.ok()) return predictor.error();
    const ThroughputSample simulated = predictor.value().predict(real.cell);
    if (!simulated.problem.empty())
        return Error{"the calibration has failed: " + simulated.problem};
    const double missing = 1e9 / real.messages_per_second - 1e9 / messages_per_second(simulated);
    double& cost = costs->*load.cost;
    cost = std::max(cost + missing / load.times, cost / 4);
    costs->sync = std::min(costs->sync, costs->write);
    return std::nullopt;
}

}  // namespace

// Two threads send a byte back and forth. They sleep in between, as servers do, because waking up
// is most of the time.
Result<UsualTime> measure_round_trip(Duration delay) {
    const Socket listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const Socket caller(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_in address{};
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    auto* place = reinterpret_cast<sockaddr*>(&address);
    socklen_t size = sizeof(address);
    const auto failed = [] {
        return Error{fmt::format("cannot connect over the loopback: {}", std::strerror(errno))};
    };
    if (::bind(listener.get(), place, size) != 0 || ::listen(listener.get(), 1) != 0 ||
        ::getsockname(listener.get(), place, &size) != 0) {
        return failed();
    }
    uint16_t port = ntohs(address.sin_port);
    const Result<std::unique_ptr<DelayedLinks>> links = delay_port(delay, &port);
    if (!links.ok()) return links.error();
    address.sin_port = htons(port);
    if (::connect(caller.get(), place, size) != 0) return failed();
    const auto trips = static_cast<uint64_t>(
        std::max<int64_t>(kRoundTripsTime.nanos / (delay * 2 + kPause).nanos, 10));
    std::thread echo([&listener] {
        const Socket called(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
        while (called.receive() && called.send()) {
        }
    });
    LatencyHistogram times;
    for (uint64_t i = 0; i < trips; ++i) {
        std::this_thread::sleep_for(std::chrono::nanoseconds(kPause.nanos));
        const Instant began = steady_now();
        if (!caller.send() || !caller.receive()) break;
        times.record(steady_now() - began - delay * 2);
    }
    ::shutdown(caller.get(), SHUT_RDWR);
    echo.join();
    if (times.count() < trips) return Error{"a connection over the loopback has ended"};
    return UsualTime{times.at_most(500'000), times.at_most(840'000)};
}

Result<std::vector<std::string>> calibrate(const CalibrationSetup& setup) {
    const Result<std::vector<ThroughputRow>> rows = measure_loads(setup);
    if (!rows.ok()) return rows.error();
    const Result<SyncLatency> syncs = measure_syncs(setup.directory);
    if (!syncs.ok()) return syncs.error();
    // Servers write their log into files that have their size already. The p99 of a log-normal
    // distribution is 2.33 deviations above its median.
    const auto median =
        static_cast<double>(std::max<int64_t>(syncs.value().overwrite_p50.nanos, 1));
    const auto p99 = static_cast<double>(syncs.value().overwrite_p99.nanos);
    Costs costs{.disk_spread = std::pow(std::max(p99 / median, 1.0), 1 / 2.33)};
    for (std::size_t i = 0; i < std::size(kLoads); ++i)
        costs.*kLoads[i].cost = 1e9 / rows.value().at(i).messages_per_second / kLoads[i].times / 2;
    for (int round = 0; round < kCorrections; ++round) {
        for (std::size_t i = 0; i < std::size(kLoads); ++i) {
            if (auto error = correct(setup.engine, kLoads[i], rows.value()[i], &costs))
                return *error;
        }
    }
    return settings_for(costs);
}

}  // namespace wavetank::bench
