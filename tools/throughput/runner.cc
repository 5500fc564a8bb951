// Loops over repeats, then cells, then systems, and measures the time of each step.
#include "tools/throughput/runner.h"

#include <time.h>

#include <algorithm>
#include <chrono>
#include <future>
#include <map>
#include <thread>
#include <vector>

#include "core/base/check.h"
#include "tools/throughput/machine.h"

namespace wavetank::bench {
namespace {

using Clock = std::chrono::steady_clock;

Duration since(Clock::time_point start) {
    return nanoseconds(
        std::chrono::duration_cast<std::chrono::nanoseconds>(Clock::now() - start).count());
}

Duration own_cpu() {
    timespec now{};
    CHECK(clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now) == 0);
    return seconds(now.tv_sec) + nanoseconds(now.tv_nsec);
}

// Counters only grow, because no system restarts a server during a measurement.
template <class Value>
std::optional<Value> difference(const std::optional<Value>& after,
                                const std::optional<Value>& before) {
    if (!after || !before || *after < *before) return std::nullopt;
    return Value{*after - *before};
}

void take_outcome(const LoadOutcome& outcome, ThroughputSample* sample) {
    sample->messages = outcome.acknowledged;
    sample->refused = outcome.refused;
    sample->bytes = outcome.bytes;
    sample->failed = outcome.failed;
    sample->unsent = outcome.unsent;
    sample->p50 = outcome.latencies.at_most(500'000);
    sample->p99 = outcome.latencies.at_most(990'000);
    sample->p999 = outcome.latencies.at_most(999'000);
    sample->max = outcome.latencies.max();
}

// What has been used since the start of a cluster or of this machine.
struct Consumption {
    Clock::time_point time = Clock::now();
    Duration client_cpu_before_asking = own_cpu();
    Usage servers;
    KernelWork kernel = kernel_work();
    Duration client_cpu;
    std::optional<ProcessorTimes> machine;

    static Consumption of(SystemUnderLoad& system) {
        return {.servers = system.usage(), .client_cpu = own_cpu(), .machine = processor_times()};
    }
};

void take_usage(const Consumption& before, const Consumption& after, ThroughputSample* sample) {
    sample->syncs = difference(after.servers.syncs, before.servers.syncs);
    sample->commits = difference(after.servers.commits, before.servers.commits);
    sample->server_cpu = difference(after.servers.server_cpu, before.servers.server_cpu);
    if (sample->server_cpu && !after.servers.elsewhere) {
        sample->kernel_cpu = work_between(before.kernel, after.kernel);
    }
    sample->memory_peak_bytes = after.servers.memory_peak_bytes;
    sample->client_cpu = std::max(after.client_cpu_before_asking - before.client_cpu, Duration{});
    const auto span = std::chrono::nanoseconds(after.time - before.time).count();
    const int64_t available = span * std::thread::hardware_concurrency();
    if (!before.machine || !after.machine || available <= 0) return;
    // The kernel counts in ticks of 10 ms. One of them would be most of a measurement of few
    // messages.
    constexpr Duration kSpanMin = milliseconds(200);
    if (sample->cell.messages > 0 && sample->elapsed < kSpanMin) return;
    const ProcessorTimes during{.busy = after.machine->busy - before.machine->busy,
                                .stolen = after.machine->stolen - before.machine->stolen};
    sample->steal_percent = steal_percent(during, nanoseconds(span));
    if (!sample->server_cpu || after.servers.elsewhere) return;
    const Duration others = during.busy - *sample->server_cpu - sample->client_cpu -
                            sample->kernel_cpu.value_or(Duration{});
    // Ticks are coarse, so the sum may be a little above what there is.
    const int64_t percent = std::clamp<int64_t>(others.nanos * 100 / available, 0, 100);
    sample->others_percent = static_cast<uint64_t>(percent);
}

// Runs the warm-up and the measurement on a running cluster. Returns an error, or nothing on
// success.
std::optional<Error> load_cluster(const Plan& plan, SystemUnderLoad& system,
                                  ThroughputSample* sample) {
    const ThroughputCell& cell = sample->cell;
    const auto own_warmup = std::ranges::find(plan.tables, cell.table, &PlanTable::title)->warmup;
    const Load load{.payload_bytes = cell.payload_bytes,
                    .concurrency = cell.concurrency,
                    .rate = cell.rate,
                    .warmup = own_warmup.value_or(plan.warmup),
                    .duration = plan.duration,
                    .messages = cell.messages,
                    .warmup_messages = own_warmup ? std::nullopt : plan.warmup_messages,
                    .time_limit = plan.time_limit,
                    .reads_percent = plan.reads_percent};
    // Asking the servers takes a few milliseconds. A load with a duration must not wait for that. A
    // load with a number of messages must, because it may be shorter; its clock does not run then.
    std::vector<std::future<Consumption>> edges;
    const Result<LoadOutcome> outcome = system.drive(load, [&] {
        edges.push_back(std::async(std::launch::async, [&] { return Consumption::of(system); }));
        if (cell.messages > 0) edges.back().wait();
    });
    if (!outcome.ok()) return outcome.error();
    CHECK(edges.size() == 2);
    sample->elapsed = cell.messages > 0 ? outcome.value().elapsed : plan.duration;
    take_outcome(outcome.value(), sample);
    const Consumption before = edges[0].get();
    take_usage(before, edges[1].get(), sample);
    if (sample->messages == 0) return Error{"no message was acknowledged in the measured time"};
    if (sample->refused == sample->messages) return Error{kAllRefused};
    return std::nullopt;
}

ThroughputSample measure(const Plan& plan, SystemUnderLoad& system, const BenchStep& step) {
    ThroughputSample sample{.system = step.system, .cell = step.cell, .repeat = step.repeat};
    std::optional<Error> error = system.start(step.cell.servers);
    if (!error) error = load_cluster(plan, system, &sample);
    if (error) sample.problem = error->message;
    system.stop();
    return sample;
}

// Remembers how long each measurement took, to estimate the remaining time.
class Forecast {
 public:
    void took(std::size_t place, Duration span) {
        known_[place] = span;
        sum_ = sum_ + span;
        ++count_;
    }
    // The estimated time for the measurements from number `done` on. `per_repeat` is the number of
    // measurements in a repeat.
    std::optional<Duration> remaining(uint64_t done, uint64_t total, uint64_t per_repeat) const {
        if (count_ == 0) return std::nullopt;
        Duration left;
        for (uint64_t i = done; i < total; ++i) {
            const auto same = known_.find(i % per_repeat);
            left = left + (same != known_.end() ? same->second : sum_ / count_);
        }
        return left;
    }

 private:
    std::map<std::size_t, Duration> known_;  // by position in the repeat
    Duration sum_;
    int64_t count_ = 0;
};

}  // namespace

std::optional<Error> run_plan(const Plan& plan, const std::vector<SystemUnderLoad*>& systems,
                              const BenchCallbacks& callbacks) {
    CHECK(!systems.empty());
    const std::vector<ThroughputCell> cells = cells_of(plan);
    const uint64_t per_repeat = cells.size() * systems.size();
    const uint64_t total = per_repeat * plan.repeats;
    const Clock::time_point started = Clock::now();
    Forecast forecast;
    for (uint64_t done = 0; done < total; ++done) {
        const uint64_t place = done % per_repeat;
        // Every other repeat has the reverse order, so that no system always follows another.
        const std::size_t turn = place % systems.size();
        SystemUnderLoad& system =
            *systems[done / per_repeat % 2 == 0 ? turn : systems.size() - 1 - turn];
        const BenchStep step{.cell = cells[place / systems.size()],
                             .system = system.name(),
                             .repeat = static_cast<uint32_t>(done / per_repeat + 1),
                             .done = done,
                             .total = total,
                             .elapsed = since(started),
                             .remaining = forecast.remaining(done, total, per_repeat)};
        callbacks.before(step);
        const Clock::time_point began = Clock::now();
        const ThroughputSample sample = measure(plan, system, step);
        forecast.took(place, since(began));
        if (std::optional<Error> error = callbacks.after(sample)) return error;
    }
    return std::nullopt;
}

}  // namespace wavetank::bench
