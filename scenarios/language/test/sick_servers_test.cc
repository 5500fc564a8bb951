// A sick server is never worse than a dead one: each lasting fault of one server stops writes for
// no longer than its crash, plus the time to notice the fault. Prints the table of outages.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <regex>
#include <sstream>

#include "scenarios/language/test/whole_language.h"

namespace wavetank::sick {
namespace {

// "#" is the sick server, and "$" another one. One of the two leads.
const std::string kCrash = "crash { target { # } }";
const std::string kOut = "from { # } to { all: true }";
const std::string kIn = "from { all: true } to { # }";
const std::pair<const char*, std::string> kFaults[] = {
    {"disk hangs", "stall_disk { target { # } }"},
    {"disk lags 200 ms", "slow_disk { target { # } write { constant: '200ms' } }"},
    {"disk lags 700 ms", "slow_disk { target { # } write { constant: '700ms' } }"},
    {"disk fails", "fail_disk { target { # } write: true }"},
    {"disk is full", "fill_disk { target { # } }"},
    {"pause", "pause { target { # } }"},
    {"isolated", "partition { shape: ISOLATE target { # } }"},
    {"mute", "partition { shape: MUTE target { # } }"},
    {"deaf", "partition { shape: DEAF target { # } }"},
    {"one link out", "cut { from { # } to { $ } }"},
    {"one link in", "cut { from { $ } to { # } }"},
    {"links clogged", "clog { " + kIn + " }"},
    {"30 % loss out", "set_quality { " + kOut + " quality { loss: '30%' } }"},
    {"30 % loss in", "set_quality { " + kIn + " quality { loss: '30%' } }"},
    {"70 % loss out", "set_quality { " + kOut + " quality { loss: '70%' } }"},
    {"70 % loss in", "set_quality { " + kIn + " quality { loss: '70%' } }"},
    {"clock ahead", "change_clock { target { # } step: '1h' }"},
    {"clock behind", "change_clock { target { # } step: '-1h' }"},
    {"clock fast", "change_clock { target { # } drift_ppm: 500000 }"},
    {"clock slow", "change_clock { target { # } drift_ppm: -500000 }"},
    {"clock stands", "change_clock { target { # } freeze_for: '6s' }"},
};

const std::string kLeases = " options { lease_duration: '300ms' } clock { error_bound: '2ms' }";
// Server 1 is preferred, and stands between the others.
const std::string kUneven =
    " options { priority: 1 } server_priority { server: 1 priority: 4 } region { name: 'a' } "
    "region { name: 'b' } region { name: 'c' } round_trip { between: ['a', 'b'] time: '10ms' } "
    "round_trip { between: ['a', 'c'] time: '10ms' } round_trip { between: ['b', 'c'] time: '20ms' "
    "}";
const std::pair<const char*, std::string> kClusters[] = {{"3 plain", "servers: 3"},
                                                         {"3 uneven", "servers: 3" + kUneven},
                                                         {"5 leases", "servers: 5" + kLeases},
                                                         {"5 uneven", "servers: 5" + kUneven}};

Setup setup_with(std::string cluster, std::string fault, bool of_leader) {
    if (fault.starts_with("fill_disk")) cluster += " disk { storage: SQLITE }";
    const char* const roles[] = {"leader: true", "random_followers: 1"};
    fault = std::regex_replace(fault, std::regex("#"), roles[of_leader ? 0 : 1]);
    fault = std::regex_replace(fault, std::regex("[$]"), roles[of_leader ? 1 : 0]);
    return setup_of_text(from_shorthand(cluster +
                                        " clients { count: 1 mix { put: 1 } think { exponential { "
                                        "mean: '100ms' } } } | when { operations_ok: 2 } " +
                                        fault + "; after: '3s' wait {}"));
}

Duration p99_of_outage(const Setup& setup, uint64_t seeds) {
    std::vector<Duration> outages;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const RunRecord record = run_simulation(setup, seed);
        EXPECT_EQ(record.verdict(), Verdict::Pass) << "seed " << seed;
        outages.push_back(record.longest_outage);
    }
    std::ranges::sort(outages);
    return outages[seeds * 99 / 100 - 1];
}

TEST(SickServers, HaveEachLastingFaultOfTheSchema) {
    std::istringstream others(
        // These are no faults.
        "at after jitter when within label may_be_idle independent restart resume campaign restore "
        "release assume run "
        "heal_network invoke stop_clients start_clients stop_nemesis start_nemesis mark measure "
        "expect always choose wait repeat change_members transfer take_snapshot release_disk "
        "mend_disk save_disk replace_server restore_disk backup restore_backup recover "
        // These end the server, or show only when it reads its disk again.
        "crash wipe_disk rot_disk misplace_write roll_back_disk clone_disk lose_disk lose_log "
        "swap_disk");
    std::set<std::string> known;
    for (std::string word; others >> word;) known.insert(word);
    for (const auto& [name, step] : kFaults) known.insert(step.substr(0, step.find(' ')));
    EXPECT_EQ(known, fields_in_schema("Step"));
}

// Of fewer than 100 seeds, the second longest outage counts.
void compare_with_crash(std::size_t cluster, bool of_leader, uint64_t seeds) {
    const auto& [cluster_name, servers] = kClusters[cluster];
    const Setup with_crash = setup_with(servers, kCrash, of_leader);
    const Duration crashed = p99_of_outage(with_crash, seeds);
    fmt::print("{:18}{:>13}\n{:18}{:13}\n", "p99 in ms", cluster_name, "crash",
               crashed.nanos / 1'000'000);
    for (const auto& [name, step] : kFaults) {
        SCOPED_TRACE(step + " " + cluster_name);
        // docs/limits.md states this exception.
        const int64_t times = of_leader && step.find("70%") != std::string::npos ? 2 : 1;
        const Setup setup = setup_with(servers, step, of_leader);
        const Duration notice = setup.options.election_timeout_max;
        Duration crash = crashed;
        Duration outage = p99_of_outage(setup, seeds);
        // About one election in 100 has split votes, so 100 seeds cannot prove an excess.
        if (outage > (crash + notice) * times) {
            outage = p99_of_outage(setup, seeds * 30);
            crash = p99_of_outage(with_crash, seeds * 30);
        }
        EXPECT_LE(outage.nanos, (crash + notice).nanos * times);
        fmt::print("{:18}{:13}\n", name, outage.nanos / 1'000'000);
    }
}

TEST(SickServers, ALeaderIsNoWorseThanADeadOne) {
    compare_with_crash(0, true, 4);
}

TEST(SickServers, AFollowerIsNoWorseThanADeadOne) {
    compare_with_crash(0, false, 4);
}

using EachClusterWithManySeeds = testing::TestWithParam<std::size_t>;
INSTANTIATE_TEST_SUITE_P(SickServers, EachClusterWithManySeeds,
                         testing::Range<std::size_t>(0, std::size(kClusters)));

TEST_P(EachClusterWithManySeeds, ALeaderIsNoWorseThanADeadOne) {
    compare_with_crash(GetParam(), true, 100);
}

TEST_P(EachClusterWithManySeeds, AFollowerIsNoWorseThanADeadOne) {
    compare_with_crash(GetParam(), false, 100);
}

}  // namespace
}  // namespace wavetank::sick
