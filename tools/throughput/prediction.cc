// The simulated servers have the options of real ones, and the clients those of
// tools/throughput/load. They begin when there surely is a leader.
#include "tools/throughput/prediction.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/config/deployment.h"
#include "reports/throughput/throughput_table.h"
#include "tools/runner/varied_scenarios.h"
#include "tools/throughput/calibration.h"

namespace wavetank {
namespace {

constexpr const char* kPredictedScenario = R"(story: "A cell of wavetank bench."
clients { think { constant: "0s" } keys: 1000 request_timeout: "2s" operation_timeout: "10s" }
step { stop_clients {} }
step { at: "10s" start_clients {} }
liveness { owed: false }
oracles: false
)";
constexpr Duration kClientsBegin = seconds(10);
// A run moves at most about this many bytes, but each client sends at least this many operations.
constexpr int64_t kPayloadBytes = 256 << 20;
constexpr int64_t kRoundsMin = 40;

Duration median_of(const Latency& latency) {
    return LatencySampler(latency).sample(uint64_t{1} << 63);
}

// A lower bound of the time between two answers.
Duration pace_of(const Setup& setup, Duration delay) {
    const WorkloadSetup& clients = setup.workload;
    const ProcessorQuality processor = setup.processor.value_or(ProcessorQuality());
    const auto rate = static_cast<int64_t>(processor.bytes_per_second);
    const Duration work =
        processor.input + (rate == 0 ? Duration{} : seconds(clients.value_bytes) / rate);
    const Duration latency = median_of(setup.disk.write) + median_of(processor.turn) * 4 +
                             (setup.servers > 1 ? delay * 2 : Duration{});
    const Duration by_rate =
        clients.rate == 0 ? Duration{} : seconds(1) / static_cast<int64_t>(clients.rate);
    return std::max({work, latency / clients.clients, by_rate, nanoseconds(100)});
}

}  // namespace

Result<Predictor> Predictor::make(const Engine& engine, const std::vector<std::string>& settings,
                                  const Load& load) {
    LoadedScenario scenario;
    scenario.file = "the prediction";
    scenario.text = kPredictedScenario;
    auto changed = varied(engine, {scenario}, {.settings = settings});
    if (!changed.ok()) return changed.error();
    Setup& machine = changed.value().front().setup;
    if (load.delay > Duration{}) {
        // The relay needs time of its own, and wakes up later the longer it has slept.
        const Result<bench::UsualTime> trip = bench::measure_round_trip(load.delay);
        if (!trip.ok()) return trip.error();
        const Duration median = std::max(trip.value().median / 2, nanoseconds(1));
        machine.network.latency = {.kind = LatencyKind::LogNormal,
                                   .base = median,
                                   .spread = std::max(trip.value().p84 / 2, median),
                                   .max = trip.value().p84 * 2};
    }
    return Predictor(engine, std::move(machine), load);
}

std::string Predictor::description() const {
    const ProcessorQuality processor = machine_.processor.value_or(ProcessorQuality());
    return fmt::format("sync {}, round trip {}, turn {}, message {}, {} MB/s",
                       span_text(median_of(machine_.disk.write)),
                       span_text(median_of(machine_.network.latency) * 2),
                       span_text(median_of(processor.turn)), span_text(processor.input),
                       processor.bytes_per_second / 1'000'000);
}

Setup Predictor::setup_for(const ThroughputCell& cell) const {
    Setup setup = machine_;
    setup.servers = cell.servers;
    setup.options = Deployment::defaults();
    WorkloadSetup& clients = setup.workload;
    clients.clients = cell.concurrency;
    clients.rate = cell.rate;
    clients.value_bytes = static_cast<uint32_t>(cell.payload_bytes);
    if (clients.commands.empty()) {
        clients.mix = {.get = load_.reads_percent,
                       .put = 100 - load_.reads_percent,
                       .append = 0,
                       .cas = 0,
                       .erase = 0};
        // Each get finds a value, as in `bench`.
        clients.keys = 1;
        setup.timeline.insert(
            setup.timeline.begin() + 1,
            {.action = Invoke{.key = "k0", .value = std::string(cell.payload_bytes, 'v')}});
    }
    if (load_.delay > Duration{}) {
        setup.regions.all = {{.name = "servers", .servers = {}, .clients = {}},
                             {.name = "clients", .servers = {}, .clients = {1}}};
        for (uint32_t i = 1; i <= cell.servers; ++i) setup.regions.all[0].servers.emplace_back(i);
        setup.regions.round_trips = {{.one = 0, .other = 0, .time = load_.delay * 2}};
    }
    const int64_t operations = std::max(
        std::min(load_.operations, kPayloadBytes / static_cast<int64_t>(cell.payload_bytes)),
        kRoundsMin * cell.concurrency);
    const Duration time = pace_of(setup, load_.delay) * operations;
    setup.measure.warmup = kClientsBegin + time / 4;
    setup.duration = setup.measure.warmup + time;
    return setup;
}

ThroughputSample Predictor::predict(const ThroughputCell& cell) const {
    ThroughputSample sample{.system = kSimulatedSystem, .cell = cell};
    FigureValues figures;
    const RunRecord record = engine_->run(setup_for(cell), 1, {.figures = &figures}, {}).record;
    FigureHistogram latencies = figures["write_latency"];
    latencies.add(figures["read_latency"]);
    if (latencies.count() == 0 || !figures.contains("throughput")) {
        const bool has_ended = figures.contains("measured_time") || record.findings.empty();
        sample.problem = "not predicted: " + (has_ended ? "no simulated message was answered"
                                                        : record.findings[0].message);
        return sample;
    }
    const auto time = [](uint64_t nanos) { return nanoseconds(static_cast<int64_t>(nanos)); };
    sample.elapsed = time(figures["measured_time"].mean());
    const double per_nanosecond = static_cast<double>(figures["throughput"].mean()) / 1e15;
    sample.messages = static_cast<uint64_t>(
        std::llround(per_nanosecond * static_cast<double>(sample.elapsed.nanos)));
    sample.p50 = time(latencies.quantile(500'000));
    sample.p99 = time(latencies.quantile(990'000));
    sample.p999 = time(latencies.quantile(999'000));
    sample.max = time(latencies.quantile(kMillion));
    return sample;
}

}  // namespace wavetank
