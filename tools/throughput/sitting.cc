// Combines conditions, result file, runner and progress.
#include "tools/throughput/sitting.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "core/base/text.h"
#include "reports/results/result_file.h"
#include "reports/throughput/throughput_table.h"
#include "tools/throughput/machine.h"
#include "tools/throughput/runner.h"

namespace wavetank::bench {
namespace {

std::string now_utc() {
    const auto now = std::chrono::floor<std::chrono::seconds>(std::chrono::system_clock::now());
    return fmt::format("{:%Y-%m-%dT%H:%M:%S}Z",
                       fmt::gmtime(std::chrono::system_clock::to_time_t(now)));
}

// How long the measurements and their warm-up last.
std::string lengths_text(const Plan& plan) {
    std::string timed = fmt::format("{} for each measurement after {} of warm-up",
                                    to_string(plan.duration), to_string(plan.warmup));
    if (!has_counted_table(plan)) return timed;
    const std::string counted = fmt::format(
        "a number of messages, for at most {}, after {} of warm-up", to_string(plan.time_limit),
        plan.warmup_messages ? whole_text(*plan.warmup_messages) + " messages"
                             : to_string(plan.warmup));
    return has_timed_table(plan) ? counted + "; in tables without a number, " + timed : counted;
}

std::string own_warmups_text(const Plan& plan) {
    std::string text;
    for (const PlanTable& table : plan.tables) {
        if (table.warmup)
            text += fmt::format("; {} of warm-up in \"{}\"", to_string(*table.warmup), table.title);
    }
    return text;
}

std::string place_text(const SittingSetup& setup) {
    if (setup.local) return "processes of this machine, over loopback";
    if (setup.hosts.empty()) return "on other machines, or started before";
    return fmt::format("on {}, in turn; a larger cluster has several on a host",
                       counted(setup.hosts.size(), "host", "hosts"));
}

Result<ThroughputSession> head_of(const SittingSetup& setup) {
    const Plan& plan = setup.plan;
    const bool open_loop = std::any_of(plan.tables.begin(), plan.tables.end(),
                                       [](const PlanTable& table) { return !table.rate.empty(); });
    ThroughputSession session{
        .started = now_utc(), .references = plan.references, .bars = plan.bars};
    session.conditions.emplace_back("build", to_string(setup.build));
    session.conditions.insert(session.conditions.end(), setup.further.begin(), setup.further.end());
    session.conditions.insert(session.conditions.end(), setup.hosts.begin(), setup.hosts.end());
    for (const auto& [name, text] : machine_conditions()) {
        session.conditions.emplace_back((setup.hosts.empty() ? "" : "load generator's ") + name,
                                        text);
    }
    if (setup.local) {
        const Result<std::string> disk = disk_condition(setup.directory);
        if (!disk.ok()) return disk.error();
        session.conditions.emplace_back("disk", disk.value());
    }
    session.conditions.emplace_back("servers", place_text(setup));
    session.conditions.emplace_back(
        "method",
        fmt::format("{}; latencies from {}", lengths_text(plan) + own_warmups_text(plan),
                    open_loop ? "the intended time of sending" : "the request to the answer"));
    if (plan.reads_percent > 0) {
        session.conditions.emplace_back(
            "reads",
            fmt::format("{} % of the messages are gets of existing keys", plan.reads_percent));
    }
    for (const SystemUnderLoad* system : setup.systems) {
        session.conditions.emplace_back(system->name(), system->description());
    }
    if (setup.predict) session.conditions.emplace_back(kSimulatedSystem, setup.predictor);
    return session;
}

std::string clock_text(Duration span) {
    const int64_t total = (span.nanos + 500'000'000) / 1'000'000'000;
    if (total >= 3'600) {
        return fmt::format("{}:{:02}:{:02}", total / 3'600, total / 60 % 60, total % 60);
    }
    return fmt::format("{}:{:02}", total / 60, total % 60);
}

std::string cell_text(const BenchStep& step) {
    const ThroughputCell& cell = step.cell;
    return fmt::format("{}, {} server{}, {}{} B, {} in flight{}", step.system, cell.servers,
                       cell.servers == 1 ? "" : "s",
                       cell.messages == 0 ? "" : whole_text(cell.messages) + " messages, ",
                       whole_text(cell.payload_bytes), whole_text(cell.concurrency),
                       cell.rate == 0 ? "" : fmt::format(", {}/s", whole_text(cell.rate)));
}

std::string sample_text(const ThroughputSample& sample) {
    if (!sample.problem.empty()) return sample.problem;
    return fmt::format("{} messages/s, p99 {}{}{}{}", figure_text(messages_per_second(sample)),
                       span_text(sample.p99), is_too_slow(sample) ? ", too slow" : "",
                       sample.failed == 0 ? "" : fmt::format(", {} failed", sample.failed),
                       sample.unsent == 0 ? "" : fmt::format(", {} not sent", sample.unsent));
}

// Prints "[12/90, 3:20 to go] etcd, 3 servers, 200 B, 64 in flight: 12,345 messages/s, p99 9 ms".
// The result is added when it is known. On a terminal, the current measurement is shown
// without its result until then.
class Progress {
 public:
    Progress(std::ostream& out, bool is_terminal) : out_(out), is_terminal_(is_terminal) {}

    void before(const BenchStep& step) {
        const std::string left =
            step.remaining ? fmt::format(", {} to go", clock_text(*step.remaining)) : "";
        line_ = fmt::format("[{}/{}{}] {}", step.done + 1, step.total, left, cell_text(step));
        if (is_terminal_) out_ << line_ << " ..." << std::flush;
    }
    void after(const ThroughputSample& sample) {
        if (is_terminal_) out_ << "\r\x1b[K";  // ECMA-48: erase to the end of the line
        out_ << line_ << ": " << sample_text(sample) << "\n" << std::flush;
    }

 private:
    std::ostream& out_;
    bool is_terminal_;
    std::string line_;
};

}  // namespace

Result<ThroughputSession> hold_sitting(const SittingSetup& setup) {
    Result<ThroughputSession> session = head_of(setup);
    if (!session.ok()) return session;
    Result<ResultFile> file = ResultFile::create(setup.result_file, session.value());
    if (!file.ok()) return file.error();
    Progress progress(setup.progress, setup.progress_is_terminal);
    const auto error = run_plan(setup.plan, setup.systems,
                                {.before = [&](const BenchStep& step) { progress.before(step); },
                                 .after =
                                     [&](const ThroughputSample& sample) {
                                         progress.after(sample);
                                         session.value().samples.push_back(sample);
                                         return file.value().add(sample);
                                     }});
    if (error) return *error;
    if (!setup.predict) return session;
    setup.progress << "simulating the same\n" << std::flush;
    for (const ThroughputCell& cell : cells_of(setup.plan)) {
        session.value().samples.push_back(setup.predict(cell));
        if (auto failure = file.value().add(session.value().samples.back())) return *failure;
    }
    return session;
}

}  // namespace wavetank::bench
