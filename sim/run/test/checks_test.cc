// What a run says about its own checks.
#include <gtest/gtest.h>

#include <algorithm>

#include "sim/run/simulation.h"

namespace wavetank {
namespace {

std::string why_not(const std::vector<Check>& checks, const std::string& what) {
    const auto found = std::find_if(checks.begin(), checks.end(), [&](const Check& check) {
        return check.what.find(what) != std::string::npos;
    });
    return found == checks.end() ? "there is no such check" : found->missing_because;
}

wavetank::Setup short_setup() {
    wavetank::Setup setup;
    setup.duration = seconds(1);
    return setup;
}

TEST(Checks, APassedRunHasMadeAll) {
    for (const Check& check : run_simulation(short_setup(), 1).checks) {
        EXPECT_EQ(check.missing_because, "") << check.what;
    }
}

TEST(Checks, AFailureEndsTheRun) {
    wavetank::Setup setup = short_setup();
    setup.events_max = 100;
    const std::vector<Check> checks = run_simulation(setup, 1).checks;
    EXPECT_EQ(why_not(checks, "elections"), "");
    EXPECT_EQ(why_not(checks, "recovery"), "the run ended with the first failure");
    EXPECT_EQ(why_not(checks, "the same state"), "the run ended with the first failure");
}

TEST(Checks, TheScenarioDecidesToo) {
    wavetank::Setup setup = short_setup();
    setup.liveness.owed = false;
    EXPECT_EQ(why_not(run_simulation(setup, 1).checks, "recovery"),
              "the scenario does not ask for it");
    setup.oracles = false;
    EXPECT_EQ(why_not(run_simulation(setup, 1).checks, "anything"),
              "the scenario has oracles: false");
}

TEST(Checks, ACheckWithoutEvidenceWasNotMade) {
    wavetank::Setup setup = short_setup();
    setup.servers = 1;
    setup.workload.clients = 0;
    const std::vector<Check> checks = run_simulation(setup, 1).checks;
    EXPECT_EQ(why_not(checks, "the same state"), "there is only one member");
    EXPECT_EQ(why_not(checks, "how long clients wait"),
              "no client waited while a majority could serve it without disturbance, before the "
              "faults ended");
}

TEST(Checks, AWeakerCheckOfClientsSaysSo) {
    wavetank::Setup setup = short_setup();
    setup.options.pending_reads_max = 1;
    setup.workload.keep_alive = milliseconds(100);
    setup.timeline.emplace_back().action = RunClients{true};
    const std::vector<Check> checks = run_simulation(setup, 1).checks;
    EXPECT_EQ(why_not(checks, "every single client"),
              "the servers' limits let clients displace each other");
    EXPECT_EQ(why_not(checks, "sessions alive"), "a step or an upgrade stops the clients");
}

TEST(Checks, ConformanceCanBeTurnedOff) {
    wavetank::Setup setup = short_setup();
    setup.conformance = false;
    const RunRecord record = run_simulation(setup, 1);
    EXPECT_EQ(why_not(record.checks, "conformance"), "conformance is turned off");
    EXPECT_EQ(why_not(record.checks, "elections"), "");
    EXPECT_EQ(record.digest, run_simulation(short_setup(), 1).digest);
}

TEST(Checks, StatesAreComparedOnlyIfTheServersHaveCaughtUp) {
    wavetank::Setup setup = short_setup();
    setup.liveness.owed = false;  // the run ends in the middle of the clients' work
    int not_compared = 0;
    for (uint64_t seed = 1; seed <= 10; ++seed) {
        const std::string why = why_not(run_simulation(setup, seed).checks, "the same state");
        not_compared += why == "the servers have not caught up" ? 1 : 0;
    }
    EXPECT_GT(not_compared, 0);
}

}  // namespace
}  // namespace wavetank
