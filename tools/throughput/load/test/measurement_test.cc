// Clients and a server in virtual time, so that all results are exact.
#include "tools/throughput/load/measurement.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <vector>

namespace wavetank {
namespace {

constexpr Instant at(Duration span) {
    return Instant() + span;
}

// It answers nothing between `stops` and `goes_on`.
struct Server {
    Duration latency = milliseconds(1);
    bool one_at_a_time = false;  // the others wait
    Instant stops = Instant::never();
    Instant goes_on = Instant::never();
};

// Clients and a server.
class Simulation {
 public:
    explicit Simulation(const Server& server = {}) : server_(server) {}

    std::vector<Instant> edges;
    std::map<int64_t, int> sent;  // messages in each quarter of a second

    // Runs the load with `concurrency` clients. Each has one message in flight, and waits for its
    // answer for at most ten seconds.
    LoadOutcome run(const Load& load) {
        LoadMeasurement measurement(
            load, [this] { edges.push_back(now_); }, [this] { return now_; });
        for (uint32_t i = 0; i < load.concurrency; ++i) take_next(measurement);
        while (!events_.empty()) {
            const auto first = events_.begin();
            now_ = first->first;
            const Event event = first->second;
            events_.erase(first);
            if (event.is_sent) {
                measurement.done(event.message, event.is_answered);
                take_next(measurement);
            } else {
                send(event.message);
            }
        }
        return measurement.outcome();
    }

 private:
    // A message is sent, or its client stops waiting for the answer.
    struct Event {
        LoadMeasurement::Message message;
        bool is_sent = false;
        bool is_answered = false;
    };

    void take_next(LoadMeasurement& measurement) {
        const auto message = measurement.next();
        if (message) events_.emplace(std::max(now_, message->due), Event{.message = *message});
    }
    void send(const LoadMeasurement::Message& message) {
        ++sent[now_.nanos / milliseconds(250).nanos];
        Instant answer =
            (server_.one_at_a_time ? std::max(now_, free_at_) : now_) + server_.latency;
        if (answer >= server_.stops && answer < server_.goes_on) answer = server_.goes_on;
        free_at_ = answer;
        const Instant gives_up = now_ + seconds(10);
        events_.emplace(
            std::min(answer, gives_up),
            Event{.message = message, .is_sent = true, .is_answered = answer <= gives_up});
    }

    const Server server_;
    Instant now_;
    Instant free_at_;
    std::multimap<Instant, Event> events_;
};

TEST(LoadMeasurement, OpenLoopCountsFromTheIntendedTime) {
    Simulation simulation({.stops = at(seconds(2)), .goes_on = at(seconds(3))});
    const LoadOutcome outcome = simulation.run({.rate = 100, .duration = seconds(5)});
    EXPECT_EQ(outcome.latencies.count(), 500u);
    EXPECT_EQ(outcome.acknowledged, 500u);
    EXPECT_EQ(outcome.unsent, 0u);
    // The message of second 2 waits for a second, the next one for 991 ms, and so on. About 110 of
    // the 500 are late: 100 that were due during the stop, and those behind them.
    EXPECT_EQ(outcome.latencies.max(), seconds(1));
    EXPECT_GE(outcome.latencies.at_most(900'000), milliseconds(500));
    EXPECT_LE(outcome.latencies.at_most(900'000), milliseconds(600));
    EXPECT_LE(outcome.latencies.at_most(750'000), milliseconds(2));
}

TEST(LoadMeasurement, CountsRefusals) {
    Instant now;
    LoadMeasurement measurement(
        {.duration = seconds(1)}, [] {}, [&now] { return now; });
    for (const bool refused : {true, false, true}) {
        const auto message = measurement.next();
        now = now + milliseconds(1);
        measurement.done(*message, true, refused);
    }
    EXPECT_EQ(measurement.outcome().acknowledged, 3u);
    EXPECT_EQ(measurement.outcome().refused, 2u);
}

TEST(LoadMeasurement, ClosedLoopSeesAStopOnce) {
    Simulation simulation({.stops = at(seconds(2)), .goes_on = at(seconds(3))});
    const LoadOutcome outcome = simulation.run({.duration = seconds(5)});
    EXPECT_EQ(outcome.acknowledged, 4'000u);
    EXPECT_GE(outcome.latencies.max(), seconds(1));
    EXPECT_LE(outcome.latencies.at_most(999'000), milliseconds(2));
}

TEST(LoadMeasurement, WarmUpIsNotMeasured) {
    for (const uint64_t rate : {uint64_t{0}, uint64_t{100}}) {
        Simulation simulation({.stops = at(milliseconds(500)), .goes_on = at(milliseconds(900))});
        const LoadOutcome outcome =
            simulation.run({.rate = rate, .warmup = seconds(1), .duration = seconds(2)});
        EXPECT_EQ(outcome.latencies.count(), rate == 0 ? 2'000u : 200u);
        EXPECT_EQ(outcome.acknowledged, rate == 0 ? 2'000u : 200u);
        EXPECT_EQ(outcome.latencies.max(), milliseconds(1));
    }
}

// The server answers 100 messages/s. When the warm-up ends, 256 of its messages are in flight.
TEST(LoadMeasurement, AnswersToTheWarmUpCountForTheThroughput) {
    Simulation simulation({.latency = milliseconds(10), .one_at_a_time = true});
    const LoadOutcome outcome =
        simulation.run({.concurrency = 256, .warmup = seconds(3), .duration = seconds(10)});
    EXPECT_EQ(outcome.acknowledged, 1'000u);
}

// Most clients are idle, and take messages long before these are due.
TEST(LoadMeasurement, RateIsTheSameInTheWarmUp) {
    for (const uint64_t rate : {uint64_t{100}, uint64_t{1'000}}) {
        Simulation simulation;
        const LoadOutcome outcome = simulation.run(
            {.concurrency = 256, .rate = rate, .warmup = seconds(1), .duration = seconds(3)});
        EXPECT_EQ(simulation.sent.size(), 16u);
        for (const auto& [quarter, sent] : simulation.sent) {
            EXPECT_EQ(sent, static_cast<int>(rate / 4)) << quarter;
        }
        EXPECT_EQ(outcome.latencies.count(), 3 * rate);
        EXPECT_EQ(outcome.acknowledged, 3 * rate);
        ASSERT_EQ(simulation.edges.size(), 2u);
        EXPECT_GE(simulation.edges[0], at(seconds(1)));
        EXPECT_LE(simulation.edges[0], at(milliseconds(1'001)));
    }
}

// It answers 1,000 messages/s. The late ones are sent for as long again, and the rest is counted.
TEST(LoadMeasurement, RateAboveWhatTheServerCan) {
    for (const Duration warmup : {Duration{}, seconds(1)}) {
        Simulation simulation;
        const LoadOutcome outcome =
            simulation.run({.rate = 5'000, .warmup = warmup, .duration = seconds(1)});
        EXPECT_EQ(outcome.acknowledged, 1'000u);
        EXPECT_EQ(outcome.latencies.count(), 5'000u);
        EXPECT_GE(outcome.latencies.at_most(500'000), seconds(1)) << "the unsent ones have waited";
        EXPECT_EQ(outcome.unsent, 3'000u);
        EXPECT_GE(outcome.latencies.max(), milliseconds(1'600));
    }
}

TEST(LoadMeasurement, EachUnsentMessageCountsWithItsOwnWait) {
    const LoadOutcome outcome = Simulation().run({.rate = 1'000'000, .duration = seconds(1)});
    EXPECT_EQ(outcome.latencies.count(), 1'000'000U);
    EXPECT_NEAR(static_cast<double>(outcome.latencies.at_most(500'000).nanos), 1.5e9, 0.03e9);
}

TEST(LoadMeasurement, SendsAtLeastOneMessage) {
    Simulation simulation;
    const LoadOutcome outcome = simulation.run({.duration = nanoseconds(1)});
    EXPECT_EQ(outcome.latencies.count(), 1u);
    EXPECT_EQ(outcome.failed, 0u);
    EXPECT_EQ(simulation.edges.size(), 2u);
}

// The server stops for longer than clients wait.
TEST(LoadMeasurement, WaitingInVainIsALatency) {
    Simulation simulation({.stops = at(seconds(5)), .goes_on = at(seconds(18))});
    const LoadOutcome outcome = simulation.run({.concurrency = 16, .duration = seconds(10)});
    EXPECT_EQ(outcome.failed, 16u);
    EXPECT_EQ(outcome.latencies.max(), seconds(10));
}

TEST(LoadMeasurement, NumberOfMessagesLastsFromTheFirstToTheLastAnswer) {
    Simulation simulation;
    const LoadOutcome outcome =
        simulation.run({.concurrency = 4, .messages = 10, .warmup_messages = 8});
    EXPECT_EQ(outcome.acknowledged, 10u);
    EXPECT_EQ(outcome.latencies.count(), 10u);
    EXPECT_EQ(outcome.elapsed, milliseconds(3));
    EXPECT_EQ(simulation.sent[0], 18);
    EXPECT_EQ(simulation.edges, (std::vector{at(milliseconds(2)), at(milliseconds(5))}));
}

TEST(LoadMeasurement, NumberOfMessagesMayHaveAWarmUpByTime) {
    Simulation simulation;
    const LoadOutcome outcome = simulation.run({.warmup = milliseconds(7), .messages = 2});
    EXPECT_EQ(outcome.acknowledged, 2u);
    EXPECT_EQ(simulation.edges, (std::vector{at(milliseconds(7)), at(milliseconds(9))}));
}

TEST(LoadMeasurement, TimeLimitEndsTheWarmUpAndTheMessages) {
    Simulation simulation;
    const LoadOutcome outcome = simulation.run(
        {.messages = 1'000, .warmup_messages = 1'000, .time_limit = milliseconds(20)});
    EXPECT_EQ(outcome.acknowledged, 20u);
    EXPECT_EQ(simulation.edges, (std::vector{at(milliseconds(20)), at(milliseconds(40))}));
}

TEST(LoadMeasurement, MessageWithoutAnAnswerIsOneOfTheNumber) {
    Simulation simulation({.stops = at(milliseconds(3))});
    const LoadOutcome outcome = simulation.run({.messages = 3});
    EXPECT_EQ(outcome.acknowledged, 2u);
    EXPECT_EQ(outcome.failed, 1u);
    EXPECT_EQ(outcome.elapsed, seconds(10) + milliseconds(2));
}

TEST(LoadMeasurement, EdgesOfANumberOfMessagesTakeNoMeasuredTime) {
    Instant now;
    LoadMeasurement measurement(
        {.messages = 1}, [&] { now = now + seconds(1); }, [&] { return now; });
    const auto message = measurement.next();
    now = now + milliseconds(2);
    measurement.done(message.value(), true);
    EXPECT_FALSE(measurement.next());
    EXPECT_EQ(measurement.outcome().elapsed, milliseconds(2));
    EXPECT_EQ(measurement.outcome().latencies.max(), milliseconds(2));
}

}  // namespace
}  // namespace wavetank
