// cluster_load: puts one load on a running cluster, and prints one line with what its clients saw.
// Unlike `wavetank bench`, it can use several threads. Each has its own share of lanes and
// messages.
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <exception>
#include <future>
#include <iostream>
#include <mutex>
#include <vector>

#include "core/service/deployed.h"
#include "tools/throughput/load/load.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {
namespace {

constexpr const char* kUsage = R"(usage: cluster_load --cluster FILE [OPTIONS]

Puts keys into a running cluster, and prints messages per second and latencies.
A lane is a client that sends its next message when it has an answer.

  --cluster FILE      the cluster
  --messages N        how many messages are measured; default 100000
  --warmup N          messages before them; default: a tenth of them
  --payload BYTES     the size of each value; default 4
  --concurrency N     lanes; default 64
  --threads N         threads that share the lanes, each with its own
                      connections; default 1
  --lanes N           lanes that share a session; default 1
  --help              this text

exit code: 0 all messages were answered, 1 not all, 64 wrong usage or no cluster
)";

struct Request {
    uint64_t messages = 100'000;
    uint64_t warmup = 0;
    uint64_t payload = 4;
    uint64_t concurrency = 64;
    uint64_t threads = 1;
    uint64_t lanes = 1;
};

Result<Request> read_request(const Arguments& given) {
    constexpr uint64_t kMessagesMax = uint64_t{1} << 40U, kOthersMax = uint64_t{1} << 24U;
    constexpr struct {
        const char* name;
        uint64_t Request::*value;
        NumberRange range;
    } kNumbers[] = {{"messages", &Request::messages, {1, kMessagesMax}},
                    {"warmup", &Request::warmup, {0, kMessagesMax}},
                    {"payload", &Request::payload, {0, kOthersMax}},
                    {"concurrency", &Request::concurrency, {1, kOthersMax}},
                    {"threads", &Request::threads, {1, kOthersMax}},
                    {"lanes", &Request::lanes, {1, kOthersMax}}};
    Request request;
    for (const auto& [name, value, range] : kNumbers) {
        if (auto error = read_option(given, name, &(request.*value), range)) return *error;
    }
    if (!given.has("warmup")) request.warmup = request.messages / 10;
    if (!given.has("cluster")) return Error{"--cluster is missing"};
    if (request.threads > request.concurrency) {
        return Error{fmt::format("--threads is {}; it must be at most the concurrency, {}",
                                 request.threads, request.concurrency)};
    }
    return request;
}

// The time and processor time from the first start of a thread's measurement to the last end.
class Span {
 public:
    // Called by each thread at both edges of its measurement.
    void edge() {
        const std::lock_guard lock(mutex_);
        last_ = {.time = steady_now(), .cpu = std::clock()};
        if (edges_++ == 0) first_ = last_;
    }
    double seconds() const { return static_cast<double>((last_.time - first_.time).nanos) / 1e9; }
    double cpu_seconds() const {
        return static_cast<double>(last_.cpu - first_.cpu) / CLOCKS_PER_SEC;
    }

 private:
    struct Reading {
        Instant time;
        std::clock_t cpu = 0;
    };
    std::mutex mutex_;
    uint64_t edges_ = 0;
    Reading first_, last_;
};

Result<LoadOutcome> run_threads(const LoadTarget& target, const Request& request, Span& span) {
    const uint64_t threads = std::min(request.threads, request.messages);
    std::vector<std::future<Result<LoadOutcome>>> results;
    for (uint64_t i = 0; i < threads; ++i) {
        const auto share = [&](uint64_t all) { return (all + i) / threads; };
        const Load load{.payload_bytes = request.payload,
                        .concurrency = static_cast<uint32_t>(share(request.concurrency)),
                        .messages = share(request.messages),
                        .warmup_messages = share(request.warmup),
                        .time_limit = seconds(3'600)};
        results.push_back(std::async(std::launch::async, [&target, &span, load] {
            const auto log = [](const std::string& line) { std::cerr << line + "\n"; };
            return run_load(target, load, log, [&span] { span.edge(); });
        }));
    }
    LoadOutcome all;
    for (auto& result : results) {
        Result<LoadOutcome> outcome = result.get();
        if (!outcome.ok()) return outcome;
        all.acknowledged += outcome.value().acknowledged;
        all.failed += outcome.value().failed;
        all.latencies.add(outcome.value().latencies);
    }
    return all;
}

Result<int> put_load(const std::vector<std::string>& words) {
    const Result<Arguments> given = read_arguments(
        "help cluster= messages= warmup= payload= concurrency= threads= lanes=", words);
    if (!given.ok()) return given.error();
    if (given.value().has("help")) {
        std::cout << kUsage;
        return kExitPassed;
    }
    const Result<Request> request = read_request(given.value());
    if (!request.ok()) return request.error();
    const Result<Deployed> deployed = load_deployed(given.value().text("cluster"));
    if (!deployed.ok()) return deployed.error();
    const LoadTarget target{.cluster = ClusterId(deployed.value().cluster),
                            .servers = addresses_of(deployed.value()),
                            .credentials = deployed.value().credentials,
                            .lanes_per_session = static_cast<uint32_t>(request.value().lanes)};
    Span span;
    const Result<LoadOutcome> outcome = run_threads(target, request.value(), span);
    if (!outcome.ok()) return outcome.error();
    const LoadOutcome& seen = outcome.value();
    const auto answered = static_cast<double>(seen.acknowledged);
    const auto micros = [&](uint64_t rank) { return seen.latencies.at_most(rank).nanos / 1'000; };
    std::cout << fmt::format(
        "payload {} concurrency {}: {:.0f} messages/s, {} errors; latency us p50 {} p99 {} "
        "p99.9 {} max {}; client cpu {:.0f} ns a message\n",
        request.value().payload, request.value().concurrency, answered / span.seconds(),
        seen.failed, micros(500'000), micros(990'000), micros(999'000),
        seen.latencies.max().nanos / 1'000,
        seen.acknowledged == 0 ? 0.0 : span.cpu_seconds() * 1e9 / answered);
    return seen.failed == 0 ? kExitPassed : kExitFailed;
}

}  // namespace
}  // namespace wavetank

int main(int count, char** words) {
    try {
        const auto code = wavetank::put_load({words + (count > 0 ? 1 : 0), words + count});
        if (code.ok()) return code.value();
        std::cerr << "cluster_load: " << code.error().message << "\n";
    } catch (const std::exception& error) {  // for example, the system refuses another thread
        std::cerr << "cluster_load: " << error.what() << "\n";
    }
    return wavetank::kExitUsage;
}
