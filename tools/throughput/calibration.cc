// A write passes four links, one sync and four turns: the leader gets it, a follower gets it, the
// follower's disk is done, and the leader gets the answer. Many small messages pass them together,
// in one turn. Large ones need many turns, so the leader never waits.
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
#include "tools/throughput/runner.h"

namespace wavetank::bench {
namespace {

constexpr uint64_t kSmallBytes = 16;
constexpr int64_t kLargeBytes = 16'384;
constexpr int64_t kManySmall = 384;  // they fit into one turn
constexpr int64_t kManyLarge = 128;
constexpr int64_t kTurnsOfWrite = 4;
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

// Replaces `port` by one of a relay that leads to it. Null without a delay.
Result<std::unique_ptr<DelayedLinks>> delay_port(Duration delay, uint16_t* port) {
    if (delay == Duration{}) return std::unique_ptr<DelayedLinks>();
    const Result<std::vector<uint16_t>> spare = free_ports(DelayedLinks::ports_for(2));
    if (!spare.ok()) return spare.error();
    const Deployment ends{.servers = {{.id = ServerId(1), .host = "127.0.0.1", .port = *port},
                                      {.id = ServerId(2), .host = "127.0.0.1", .port = *port}}};
    Result<std::unique_ptr<DelayedLinks>> links = DelayedLinks::start(ends, spare.value(), delay);
    if (links.ok()) *port = links.value()->seen_by(ServerId(1), ends).servers[1].port;
    return links;
}

// As for a log-normal distribution, whose p99 is 2.33 deviations above its median.
UsualTime usual_time(Duration median, Duration p99) {
    median = std::max(median, nanoseconds(1));
    const double ratio = static_cast<double>(p99.nanos) / static_cast<double>(median.nanos);
    const double p84 = static_cast<double>(median.nanos) * std::pow(std::max(ratio, 1.0), 1 / 2.33);
    return {median, nanoseconds(std::llround(p84))};
}

// The median one of three repeats of each load. Disks vary, so the syncs are measured after each.
Result<std::vector<ThroughputRow>> measure_loads(const CalibrationSetup& setup,
                                                 std::vector<SyncLatency>* syncs) {
    Plan plan{.repeats = 3, .warmup = setup.duration / 4, .duration = setup.duration};
    plan.tables = {
        {.title = "small", .payload_bytes = {kSmallBytes}, .concurrency = {1, kManySmall}},
        {.title = "large", .payload_bytes = {kLargeBytes}, .concurrency = {kManyLarge}}};
    ThroughputSession session;
    const auto before = [&](const BenchStep& step) {
        if (step.done % (step.total / plan.repeats) != 0) return;
        setup.progress << fmt::format("calibrating, round {} of {}\n", step.repeat, plan.repeats);
    };
    const auto after = [&](const ThroughputSample& sample) -> std::optional<Error> {
        session.samples.push_back(sample);
        if (!sample.problem.empty()) return Error{"the calibration has failed: " + sample.problem};
        const Result<SyncLatency> measured = measure_syncs(setup.directory);
        if (!measured.ok()) return measured.error();
        syncs->push_back(measured.value());
        return std::nullopt;
    };
    if (auto error = run_plan(plan, {&setup.system}, {before, after})) return *error;
    for (const std::string& warning : warnings_of(session)) {
        if (warning.find("p99") == std::string::npos)
            setup.progress << "warning: " << warning << "\n";
    }
    return rows_of(session);
}

std::string log_normal(const UsualTime& time, int64_t divisor = 1) {
    return fmt::format(R"({{ lognormal {{ median: "{}" p84: "{}" }} }})",
                       to_string(std::max(time.median / divisor, nanoseconds(1))),
                       to_string(std::max(time.p84 / divisor, nanoseconds(1))));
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

Result<MachineTimes> measure_machine(const CalibrationSetup& setup) {
    const Result<UsualTime> round_trip = measure_round_trip();
    if (!round_trip.ok()) return round_trip.error();
    std::vector<SyncLatency> syncs;
    const Result<std::vector<ThroughputRow>> rows = measure_loads(setup, &syncs);
    if (!rows.ok()) return rows.error();
    std::ranges::sort(syncs, {}, &SyncLatency::overwrite_p50);
    const SyncLatency& sync = syncs.at(syncs.size() / 2);
    const auto per_message = [](const ThroughputRow& row) {
        return nanoseconds(std::llround(1e9 / row.messages_per_second));
    };
    // Servers write their log into files that have their size already.
    return MachineTimes{.sync = usual_time(sync.overwrite_p50, sync.overwrite_p99),
                        .round_trip = round_trip.value(),
                        .one_at_a_time = rows.value().at(0).p50,
                        .per_small_message = per_message(rows.value().at(1)),
                        .per_large_message = per_message(rows.value().at(2))};
}

std::string settings_for(const MachineTimes& times) {
    const auto at_least = [](Duration time) { return std::max(time, nanoseconds(1)); };
    const Duration input = at_least(times.per_small_message - times.one_at_a_time / kManySmall);
    const Duration of_bytes = at_least(times.per_large_message - input);
    // The servers' syncs have not taken longer than their whole writes.
    const Duration longest = at_least(times.one_at_a_time - times.round_trip.median * 2);
    const UsualTime sync = times.sync.median > longest ? UsualTime{longest, longest} : times.sync;
    const Duration waiting = times.round_trip.median * 2 + sync.median;
    const Duration turn = at_least((times.one_at_a_time - waiting) / kTurnsOfWrite - input);
    return fmt::format(
        "disk.write={}\nnetwork.latency={}\nclient_network.latency={}\nprocessor.turn={}\n"
        "processor.input={}\nprocessor.bytes_per_second={}\nprocessor.turn_bytes_max={}\n",
        log_normal(sync), log_normal(times.round_trip, 2), log_normal(times.round_trip, 2),
        to_string(turn), to_string(input), seconds(kLargeBytes).nanos / of_bytes.nanos,
        kGroupBytes);
}

}  // namespace wavetank::bench
