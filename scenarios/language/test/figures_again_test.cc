// Computes the figures of random scenarios a second time, from the trace and the history alone.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "scenarios/generate/swarm.h"
#include "sim/run/simulation.h"

namespace wavetank::figures_again {
namespace {

class Leadership : public TraceSink {
 public:
    void on_event(const TraceEvent& event) override {
        if (end != Instant::never()) return;
        if (std::ranges::includes(paused_, leaders_) && event.at > last_)
            leaderless.emplace_back(last_, event.at);
        last_ = event.at;
        const bool is_fault = event.kind == TraceKind::Fault;
        if (event.topic == TraceTopic::Recovery) end = event.at;
        if (event.topic == TraceTopic::Elected) {
            leaders_.insert(event.server);
            ++elections;
        }
        if (event.topic == TraceTopic::StepsDown) leaders_.erase(event.server);
        if (elections > 0) first_leader = std::min(first_leader, event.at);
        if (!is_fault) return;
        const bool stops = event.words == "crashes" || event.words.starts_with("cannot write") ||
                           event.words.starts_with("finds that");
        if (stops) leaders_.erase(event.server);
        if (stops || event.words == "continues") paused_.erase(event.server);
        if (event.words == "is paused") paused_.insert(event.server);
        if (stops || !paused_.empty()) first_stop = std::min(first_stop, event.at);
    }

    Instant first_leader = Instant::never();
    Instant first_stop = Instant::never();
    Instant end = Instant::never();
    uint64_t elections = 0;
    std::vector<std::pair<Instant, Instant>> leaderless;

 private:
    std::set<ServerId> leaders_;
    std::set<ServerId> paused_;
    Instant last_;
};

struct Window {
    Instant begin;
    Instant end;
};

// An operation waits until its answer; one that was given up, until the next answer of any other.
// The answers cut its wait into pieces, and the longest piece of all is the outage.
Duration longest_outage(const std::vector<Operation>& history, Window window, Instant end_of_run) {
    std::set<Instant> answers = {end_of_run};
    for (const Operation& each : history) {
        if (each.outcome == OperationOutcome::Ok) answers.insert(each.completed_at);
    }
    Duration longest;
    for (const Operation& each : history) {
        Instant from = each.invoked_at;
        for (auto next = answers.upper_bound(from);
             next != answers.end() && from < window.end && from < each.completed_at; from = *next++)
            longest = std::max(longest, *next - std::max(from, window.begin));
    }
    return longest;
}

void compare_latencies(const std::vector<Operation>& history, Window window,
                       const FigureValues& figures) {
    for (const std::string kind : {"read", "write"}) {
        std::vector<double> all;
        for (const Operation& each : history) {
            if (each.command.read_only() == (kind == "read") && each.invoked_at >= window.begin &&
                each.invoked_at < window.end)
                all.push_back(static_cast<double>((each.completed_at - each.invoked_at).nanos));
        }
        ASSERT_EQ(figures.contains(kind + "_latency"), !all.empty());
        if (all.empty()) continue;
        EXPECT_EQ(figures.at(kind + "_latency").count(), all.size());
        std::ranges::sort(all);
        for (const auto& [name, percent] :
             {std::pair{"_p50", 50U}, {"_p99", 99U}, {"_max", 100U}}) {
            const double exact = all[(all.size() * percent + 99) / 100 - 1];
            EXPECT_NEAR(static_cast<double>(figures.at(kind + name).mean()), exact, exact / 1000)
                << kind << name;
        }
    }
}

TEST(FiguresAgain, AgreeWithRunAndMeasure) {
    int long_outages = 0;
    for (uint64_t seed = 1; seed <= 60; ++seed) {
        SCOPED_TRACE(seed);
        wavetank::Setup setup = draw_swarm(seed);
        if (setup.beyond_limit || !setup.liveness.owed) continue;  // operations may stay open
        if (setup.workload.rate > 0) continue;  // the history does not tell when they were due
        setup.workload.watches = {};            // the history does not tell their waits from reads
        // Nor does it tell when a step stops the clients, which ends an outage.
        std::erase_if(setup.timeline, [](const Step& step) {
            return step.action && std::holds_alternative<RunClients>(*step.action);
        });
        Leadership seen;
        FigureValues figures;
        Simulation simulation(setup, seed, {.trace = &seen, .figures = &figures});
        simulation.run_until(UINT64_MAX);
        const RunRecord record = simulation.finish();
        ASSERT_EQ(record.verdict(), Verdict::Pass);
        const auto time_of = [&](const char* name) {
            return nanoseconds(static_cast<int64_t>(figures.at(name).mean()));
        };
        // Not every random fault has a line in the trace, so the measured time may begin earlier.
        const Duration measured = time_of("measured_time");
        const Window window{std::min({seen.end - measured, seen.first_leader, seen.first_stop}),
                            seen.end};
        if (window.begin == window.end) continue;

        Duration leaderless;
        for (const auto& [from, to] : seen.leaderless)
            leaderless = leaderless + (std::max(to, window.begin) - std::max(from, window.begin));
        EXPECT_EQ(time_of("leaderless").nanos, leaderless.nanos);
        EXPECT_EQ(figures.at("elections").mean() / kMillion + 1,
                  std::max<uint64_t>(seen.elections, 1));

        const std::vector<Operation>& history = simulation.history().operations();
        const Duration outage = longest_outage(history, window, record.ended);
        EXPECT_EQ(time_of("outage").nanos, outage.nanos);
        EXPECT_EQ(run_simulation(setup, seed).longest_outage.nanos, outage.nanos);
        long_outages += outage > milliseconds(500) ? 1 : 0;
        const auto answers = std::ranges::count_if(history, [&](const Operation& each) {
            return each.outcome == OperationOutcome::Ok && each.completed_at <= window.end;
        });
        // Only the first client's search for the leader is left out.
        const Operation* first = nullptr;
        for (const Operation& each : history) {
            if (each.outcome != OperationOutcome::Ok) continue;
            if (first == nullptr || each.completed_at < first->completed_at) first = &each;
        }
        EXPECT_LE(window.end - window.begin - measured,
                  first == nullptr
                      ? Duration()
                      : first->completed_at - std::max(first->invoked_at, window.begin));
        EXPECT_NEAR(static_cast<double>(figures.at("throughput").mean()),
                    static_cast<double>(answers) * 1e15 / static_cast<double>(measured.nanos), 1);
        compare_latencies(history, window, figures);
    }
    EXPECT_GE(long_outages, 10);
}

}  // namespace
}  // namespace wavetank::figures_again
