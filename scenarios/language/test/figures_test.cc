// The figures of runs whose times are all constant, so that they can be computed by hand. Also
// regions, rates and the warnings about settings.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scenarios/language/test/run_text.h"
#include "scenarios/language/warnings.h"

namespace wavetank {
namespace {

// A write takes 1 + 5 + 2 + 5 + 1 ms, and a read 2 ms less.
constexpr const char* kConstantTimes = R"(
    network { latency { constant: "5ms" } }
    client_network { latency { constant: "1ms" } }
    disk { write { constant: "2ms" } }
    measure { warmup: "1s" }
)";
constexpr const char* kOneWriter =
    R"(clients { count: 1 think { constant: "0s" } mix { put: 1 } })";
constexpr const char* kUntilEight = R"(step { at: "8s" wait {} })";

// The mean of each figure, in its unit.
std::map<std::string, double> figures_of_text(const std::string& text) {
    const auto setup = setup_of_text(kConstantTimes + text);
    FigureValues values;
    const RunRecord record = run_simulation(setup, 1, {.figures = &values});
    EXPECT_EQ(outcome_of(record), "pass");
    EXPECT_EQ(record.digest, run_simulation(setup, 1).digest);
    std::map<std::string, double> figures;
    for (const auto& [name, all] : values) figures[name] = static_cast<double>(all.mean()) / 1e6;
    return figures;
}

TEST(Figures, OfAClosedLoop) {
    auto figures = figures_of_text(std::string(kOneWriter) + kUntilEight);
    EXPECT_NEAR(figures["measured_time"], 7000, 10);
    EXPECT_NEAR(figures["throughput"], 1000.0 / 14, 0.2);
    EXPECT_EQ(figures["write_p50"], 14);
    EXPECT_EQ(figures["write_max"], 14);
    EXPECT_EQ(figures["outage"], 14);
    EXPECT_NEAR(figures["syncs_per_commit"], 3, 0.02);
    EXPECT_GE(figures["messages_per_commit"], 4);
    EXPECT_GT(figures["bytes_per_commit"], 64 * figures["messages_per_commit"]);
    for (const char* zero : {"leaderless", "elections", "unanswered"})
        EXPECT_EQ(figures.at(zero), 0);
    EXPECT_FALSE(figures.contains("read_p50"));
}

TEST(Figures, OfAFixedRate) {
    auto easy = figures_of_text(std::string("clients { rate: 50 mix { get: 1 } }") + kUntilEight);
    EXPECT_NEAR(easy["throughput"], 50, 0.3);
    EXPECT_EQ(easy["read_p99"], 12);
    EXPECT_EQ(easy.at("backlog"), 0);
    // In 7 s, one client sends what is due in 5 s. The latencies include the wait.
    auto hard =
        figures_of_text(std::string("clients { count: 1 rate: 100 mix { put: 1 } }") + kUntilEight);
    EXPECT_NEAR(hard["throughput"], 1000.0 / 14, 0.2);
    EXPECT_NEAR(hard["backlog"], 2000, 30);
    EXPECT_NEAR(hard["write_max"], 2000, 30);
}

TEST(Figures, OfAFailover) {
    auto figures = figures_of_text(std::string(kOneWriter) + R"(
        step { at: "2s" crash { target { leader: true } } }
        step { mark { name: "crash" } }
        step { when { leader_exists: true } measure { name: "failover" } }
        step { mark {} }
        step { after: "1s" measure { name: "second" } }
        step { measure { name: "both" since: "crash" } }
        step { jitter: "1ms" measure { name: "later" } })");
    EXPECT_GT(figures["failover"], 150);
    EXPECT_EQ(figures["leaderless"], figures["failover"]);
    EXPECT_EQ(figures["elections"], 1);
    EXPECT_GT(figures["outage"], figures["failover"]);
    EXPECT_EQ(figures["second"], 1000);
    EXPECT_NEAR(figures["both"], figures["failover"] + 1000, 1e-6);
    EXPECT_THAT(figures["later"], testing::AllOf(testing::Gt(1000), testing::Lt(1001)));
}

TEST(Figures, AnOutageGoesOnWhenOperationsAreGivenUp) {
    auto figures = figures_of_text(R"(
        clients { count: 1 mix { put: 1 } operation_timeout: "1s" }
        step { at: "2s" crash { target { all: true } } }
        step { at: "6s" wait {} })");
    // It ends with the next answer: after the restart at 6 s, and an election.
    EXPECT_NEAR(figures["outage"], 4250, 100);
    EXPECT_EQ(figures["leaderless"], 4000);
    EXPECT_GE(figures["unanswered"], 3);
}

TEST(Figures, ARunThatEndsEarlyHasNone) {
    FigureValues values;
    const auto setup = setup_of_text(R"(step { at: "2s" expect { no_leader: true } })");
    EXPECT_EQ(run_simulation(setup, 1, {.figures = &values}).verdict(), Verdict::Fail);
    EXPECT_TRUE(values.empty());
}

TEST(Figures, RegionsAddTheirRoundTrips) {
    auto figures = figures_of_text(std::string(kOneWriter) + kFirstServerLeads + kUntilEight + R"(
        region { name: "a" servers: 1 }
        region { name: "b" servers: 2 }
        region { name: "c" servers: 3 clients: 1 }
        round_trip { between: ["a", "b"] time: "20ms" }
        round_trip { between: ["c", "a"] time: "50ms" }
        round_trip { between: ["b", "c"] time: "90ms" })");
    EXPECT_EQ(figures["write_p50"], 14 + 50 + 20);
}

TEST(Figures, TurnsTakeWhatArrivesUpToTheirLimit) {
    const auto with_limit = [](const std::string& bytes) {
        return figures_of_text(R"(
            servers: 1
            clients { count: 10 think { constant: "0s" } mix { get: 1 } }
            step { at: "2s" wait {} }
            processor { turn { constant: "1ms" } input: "1ms" turn_bytes_max: )" +
                               bytes + "}");
    };
    // All clients are in one turn; or each has its own, and waits for the nine others.
    EXPECT_EQ(with_limit("100000")["read_p50"], 1 + 1 + 10 + 1);
    EXPECT_GE(with_limit("1")["read_p50"], 10 * (1 + 1));
}

TEST(Figures, PendingWritesShareASync) {
    const std::string text = R"(
        clients { count: 40 think { constant: "0s" } mix { put: 1 } keys: 1000 }
        server_disk { server: 1 quality { write { constant: "20ms" } } }
        servers: 1 step { at: "3s" wait {} })";
    auto figures = figures_of_text(text);
    EXPECT_LE(figures["write_max"], 2 + 3 * 20)
        << "a place among the writes in flight, and two syncs";
    EXPECT_LT(figures["syncs_per_commit"], 0.1);
    EXPECT_EQ(figures, figures_of_text(text + " processor {}"));
}

TEST(Figures, ServersThatShareACoreWaitForEachOther) {
    const auto latency = [](const std::string& cores) {
        return figures_of_text(std::string(kOneWriter) + R"(
            servers: 5 step { at: "3s" wait {} } processor { sync: "10ms" shared_cores: )" +
                               cores + "}")["write_p50"];
    };
    EXPECT_EQ(latency("0"), 14 + 10);
    EXPECT_EQ(latency("9"), 14 + 10);
    EXPECT_GE(latency("1"), 5 * 10);
}

TEST(Figures, RepliesTakeTheTimeOfTheProcessor) {
    auto figures = figures_of_text(R"(
        clients { count: 8 think { constant: "0s" } mix { get: 50 put: 1 } keys: 1 value_bytes: 10000 }
        processor { reply_bytes_per_second: 1000000 } step { at: "5s" wait {} })");
    EXPECT_NEAR(figures["throughput"], 100, 5);
}

TEST(Figures, LanesShareTheLinkOfTheirClient) {
    for (const std::string patient : {"", "patient: false"}) {
        const auto setup = setup_of_text(R"(
            client_network { bytes_per_second: 100000 } measure { warmup: "1s" } step { at: "5s" wait {} }
            clients { count: 2 lanes: 8 think { constant: "0s" } mix { put: 1 } value_bytes: 900 )" +
                                         patient + "}");
        FigureValues values;
        run_simulation(setup, 1, {.figures = &values});
        EXPECT_NEAR(static_cast<double>(values["throughput"].mean()) / 1e6, 200, 10) << patient;
    }
}

TEST(Figures, RatesLeaveOutIdleTime) {
    const std::string writer = R"(clients { count: 1 mix { put: 1 } think { constant: "6ms" } )";
    auto busy = figures_of_text(writer + "}" + kUntilEight);
    EXPECT_NEAR(busy["throughput"], 1000.0 / (14 + 6), 0.2) << "thinking is no idle time";
    const std::string pause =
        R"(} step { at: "2s" stop_clients {} } step { at: "7s" start_clients {} })";
    for (const std::string& rest : {std::string("operations_max: 100 }"), pause}) {
        auto figures = figures_of_text(writer + rest + kUntilEight);
        EXPECT_LT(figures["measured_time"], 2100);
        for (const char* rate : {"throughput", "messages_per_commit", "bytes_per_commit"})
            EXPECT_NEAR(figures[rate] / busy[rate], 1, 0.03) << rate << rest;
    }
    EXPECT_FALSE(
        figures_of_text(writer + "operations_max: 5 }" + kUntilEight).contains("throughput"));
}

TEST(Figures, AShortBurstDoesNotPayForTheFirstElection) {
    const auto setup = setup_of_text(R"(
        servers: 1 client_network { latency { constant: "1ms" } } disk { write { constant: "2ms" } }
        clients { count: 1 operations_max: 5 mix { put: 1 } think { constant: "0s" } }
        step { at: "2s" wait {} })");
    for (uint64_t seed = 1; seed <= 5; ++seed) {
        FigureValues values;
        run_simulation(setup, seed, {.figures = &values});
        EXPECT_EQ(values["throughput"].mean(), 250 * kMillion) << seed;
    }
}

double first_figure(const std::string& text, uint64_t seed, const std::string& name) {
    FigureValues values;
    run_simulation(setup_of_text(text), seed, {.figures = &values});
    return static_cast<double>(values.at(name).mean()) / 1e6;
}

TEST(Figures, LeaveOutTheBacklogOfTheFirstElection) {
    const std::string load = R"(clients { count: 8 rate: 1000 } step { at: "1s" wait {} })";
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        EXPECT_NEAR(first_figure(load, seed, "throughput"), 1000, 10) << seed;
        EXPECT_LT(first_figure(load, seed, "write_p99"), 4) << seed;
    }
}

TEST(Figures, ClientsOfACountedRunBeginTogether) {
    const std::string load = R"(step { at: "1s" wait {} }
        clients { count: 64 operations_max: 10 mix { put: 1 } think { constant: "0s" } })";
    for (uint64_t seed = 1; seed <= 3; ++seed) {
        const double at_once =
            first_figure(load, seed, "throughput") * first_figure(load, seed, "write_p50") / 1000;
        EXPECT_GT(at_once, 64 * 0.7) << seed;
    }
}

TEST(Figures, MistakesInFiles) {
    const std::pair<const char*, const char*> cases[] = {
        {R"(step { measure { name: "a" } })", "no step before has this mark"},
        {R"(step { mark {} } step { measure { name: "a" since: "b" } })", "mark { name: \"b\" }"},
        {R"(step { mark {} } step { measure { name: "a.b" } })", "only letters, digits"},
        {R"(step { mark {} } step { measure { name: "outage" } })", "take another name"},
        {R"(measure { figure: "troughput" })", "did you mean \"throughput\"?"},
        {R"(measure { limit: "outage < 1s" })", "say which one is limited"},
        {R"(measure { limit: "outage.p99 < 1" })", "compared with a duration"},
        {R"(measure { limit: "outage.p101 < 1s" })", "is no statistic"},
        {R"(measure { variant { name: "a" } variant { name: "a" } })", "a name of its own"},
        {R"(region { name: "a" } region { name: "b" })", "a round trip is missing"},
        {R"(region { name: "a" servers: [1, 2] })", "server 3 stands in no region"},
        {R"(region { name: "a" clients: 4 })", "there is no client 4"},
        {R"(round_trip { between: ["a", "b"] time: "1s" })", "there is no region \"a\""},
    };
    for (const auto& [text, part] : cases) {
        const auto setup = parse_scenario(std::string("story: \"s\" ") + text, "f");
        ASSERT_FALSE(setup.ok()) << text;
        EXPECT_THAT(setup.error().message, testing::HasSubstr(part));
    }
}

// The first election alone takes longer than the rule would allow.
TEST(Service, IsNotOwedIfVotesSplitAgainAndAgain) {
    const auto setup = setup_of_text(R"(
        servers: 5
        options { election_timeout_max: "151ms" }
        network { latency { constant: "7.5ms" } }
        clients { operation_timeout: "10m" }
        step { when { operations_ok: 10 } within: "1h" })");
    Duration longest;
    for (uint64_t seed = 1; seed <= 5; ++seed) {
        const RunRecord record = run_simulation(setup, seed);
        for (const Finding& finding : record.findings) EXPECT_NE(finding.oracle, "service");
        longest = std::max(longest, record.longest_unavailability);
    }
    EXPECT_GT(longest, seconds(10));
}

TEST(Warnings, NameSettingsThatCannotWork) {
    const std::pair<const char*, const char*> cases[] = {
        {R"(network { latency { constant: "80ms" } })", "no server can stay leader"},
        {R"(link { from: 3 quality { latency { constant: "200ms" } } })", "server 3 cannot stay"},
        {R"(options { election_timeout_max: "150.1ms" })", "votes will split"},
        {R"(liveness { leader_within: "100ms" })", "comes too late"},
        {R"(client_network { latency { constant: "3s" } })", "clients get no answer"},
        {R"(client_network { latency { constant: "200ms" } })", "repeat every request"},
        {R"(clients { rate: 100000 })", "cannot reach their rate"},
    };
    for (const auto& [text, part] : cases) {
        EXPECT_THAT(setup_warnings(setup_of_text(text)),
                    testing::Contains(testing::HasSubstr(part)));
    }
    for (const char* fine : {"", "servers: 1", R"(network { latency { constant: "70ms" } })",
                             R"(disk { write { constant: "200ms" } })"}) {
        EXPECT_THAT(setup_warnings(setup_of_text(fine)), testing::IsEmpty()) << fine;
    }
}

}  // namespace
}  // namespace wavetank
