// Rounds of bare majorities on our own Raft, and the single requests that they send.
#include <gmock/gmock.h>

#include "scenarios/generate/swarm.h"
#include "scenarios/language/print.h"
#include "scenarios/language/test/run_text.h"
#include "sim/world/world.h"

namespace wavetank {
namespace {

using testing::Contains;
using testing::HasSubstr;
using testing::IsEmpty;

const std::string kRounds = "clients { count: 0 } nemesis { majority_rounds: 20 } ";

// Until the recovery's first write. It later tries the size of values that steps have.
std::vector<int64_t> times_of_operations(const Setup& setup, uint64_t seed,
                                         const Duration& duration, const RunOptions& options = {}) {
    Simulation simulation(setup, seed, options);
    simulation.run_until(UINT64_MAX);
    std::vector<int64_t> times;
    for (const Operation& operation : simulation.history().operations()) {
        if (operation.invoked_at > Instant{} + duration) break;
        times.insert(times.end(), {operation.invoked_at.nanos, operation.completed_at.nanos});
    }
    EXPECT_EQ(outcome_of(simulation.finish()), "pass");
    return times;
}

TEST(MajorityRounds, BareMajoritiesOfACorrectRaftServe) {
    for (const char* servers : {"1", "2", "3", "4", "5"}) {
        const wavetank::Setup setup = setup_of_text(kRounds + "servers: " + servers);
        for (uint64_t seed = 1; seed <= 6; ++seed) {
            const RunRecord record = run_simulation(setup, seed);
            EXPECT_EQ(outcome_of(record), "pass") << servers << " servers, seed " << seed;
            EXPECT_GT(record.majorities_served, 0U) << servers << " servers, seed " << seed;
            EXPECT_THAT(unmet_in(record, true), IsEmpty());
        }
    }
}

// `shrink` and `explain` depend on this.
TEST(MajorityRounds, TheirFaultsAndRequestsAsStepsGiveTheSameRun) {
    for (uint64_t seed = 1; seed <= 20; ++seed) {
        wavetank::Setup setup =
            draw_swarm(seed, SwarmTarget::KeyValue, {.percent_with_rounds = 100});
        std::vector<Step> steps;
        Duration duration;
        const auto drawn =
            times_of_operations(setup, seed, duration, {.faults = &steps, .duration = &duration});
        EXPECT_GT(drawn.size(), 60U);
        setup.timeline = steps;
        setup.duration = duration;
        setup.nemesis.reset();
        const auto written = parse_scenario(print_scenario(setup), "printed");
        ASSERT_TRUE(written.ok()) << written.error().message;
        EXPECT_THAT(times_of_operations(written.value(), seed, duration),
                    testing::ContainerEq(drawn))
            << seed;
    }
}

// Nobody is answered while this server is cut off.
class NeedsFirstServer final : public AnswerFilter {
    void on_request(const ClientRequest&) override {}
    bool passes(const World& world, ServerId from, const ClientReply&) override {
        const uint32_t at = from.value() - 1;
        const Network& network = world.network();
        return at == 0 || !(network.is_cut({at, 0}) || network.is_clogged({at, 0}));
    }
};

TEST(MajorityRounds, AMajorityThatServesNobodyFailsIfServiceIsOwed) {
    NeedsFirstServer filter;
    const auto run = [&](const std::string& more) {
        return run_simulation(setup_of_text(kRounds + "conformance: false " + more), 1,
                              {.answers = &filter});
    };
    const RunRecord record = run("");
    ASSERT_EQ(record.verdict(), Verdict::Fail);
    EXPECT_EQ(record.findings[0].oracle, kServiceRule);
    EXPECT_THAT(record.findings[0].message, HasSubstr("servers 2 and 3 run and are connected"));
    EXPECT_EQ(outcome_of(run("network { loss: '1%' }")), "pass");
}

TEST(MajorityRounds, TheyAreRequired) {
    const RunRecord record = run_simulation(setup_of_text(kRounds + "step { stop_nemesis {} }"), 1);
    EXPECT_THAT(unmet_in(record, true), Contains(HasSubstr("no bare majority has answered")));
}

TEST(Invoke, OnceAsksNoOtherServer) {
    const auto answers = [](const std::string& request) {
        const RunRecord record = run_simulation(
            setup_of_text("clients { count: 0 } " + std::string(kFirstServerLeads) + R"(
                step { invoke { key: "k" value: "old" } }
                step { after: "100ms" invoke { key: "k" )" +
                          request + R"( } }
                step { after: "2s" wait {} })"),
            1);
        EXPECT_EQ(outcome_of(record), "pass");
        return record.operations_ok;
    };
    const uint64_t both = answers("value: 'new' target { servers: 2 }");
    EXPECT_EQ(answers("value: 'new' target { servers: 1 } once: true"), both);
    EXPECT_EQ(answers("value: 'new' target { servers: 2 } once: true"), both - 1);
}

TEST(Invoke, OnceMustArriveAndIsNoOutage) {
    const auto run = [](const std::string& fault) {
        return run_simulation(
            setup_of_text("clients { count: 0 } " + std::string(kFirstServerLeads) + R"(
            step { invoke {} } step { always { holds { outage_max: "100ms" } } }
            step { after: "50ms" partition { shape: ISOLATE target { servers: 1 } )" +
                          fault + R"( } }
            step { invoke { key: "k" read: true once: true target { servers: 2 } } }
            step { after: "1s" invoke { key: "k" read: true once: true target { servers: 1 } } })"),
            1);
    };
    const auto is_idle = Contains(HasSubstr("no operation was answered"));
    EXPECT_EQ(outcome_of(run("")), "pass");
    EXPECT_THAT(unmet_in(run("")), testing::Not(is_idle));
    EXPECT_THAT(unmet_in(run("cut_clients: true")), is_idle);
}

TEST(Invoke, ItReadsAndSwaps) {
    Simulation simulation(setup_of_text(R"(clients { count: 0 }
        step { when { leader_exists: true } invoke { key: "k" value: "a" } }
        step { after: "100ms" invoke { key: "k" expected: "other" value: "b" } }
        step { after: "100ms" invoke { key: "k" expected: "a" value: "c" } }
        step { after: "100ms" invoke { key: "k" read: true } }
        step { after: "100ms" wait {} })"),
                          1);
    simulation.run_until(UINT64_MAX);
    const auto result_of = [&](std::size_t place) {
        return decode_kv_result(simulation.history().operations().at(place).result).value();
    };
    EXPECT_FALSE(result_of(1).ok);
    EXPECT_TRUE(result_of(2).ok);
    EXPECT_EQ(result_of(3).value, "c");
}

}  // namespace
}  // namespace wavetank
