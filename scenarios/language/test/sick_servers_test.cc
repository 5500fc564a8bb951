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

Duration p99_of_outage(const Setup& setup, uint64_t seeds = 100) {
    std::vector<Duration> outages;
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
        const RunRecord record = run_simulation(setup, seed);
        EXPECT_EQ(record.verdict, Verdict::Pass) << "seed " << seed;
        outages.push_back(record.longest_outage);
    }
    std::ranges::sort(outages);
    return outages[seeds * 99 / 100 - 1];
}

TEST(SickServers, HaveEachLastingFaultOfTheSchema) {
    std::istringstream others(
        // These are no faults.
        "at after jitter when within label may_be_idle restart resume campaign restore release "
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

void compare_with_crash(bool of_leader) {
    std::vector<Duration> crashed;
    std::string head = fmt::format("{:18}", "p99 in ms");
    std::string crashes = fmt::format("{:18}", "crash");
    for (const auto& [name, cluster] : kClusters) {
        const Setup setup = setup_with(cluster, kCrash, of_leader);
        const Duration crash = p99_of_outage(setup);
        crashed.push_back(crash);
        head += fmt::format("{:>13}", name);
        crashes += fmt::format("{:13}", crash.nanos / 1'000'000);
    }
    std::string table = head + "\n" + crashes;
    for (const auto& [name, step] : kFaults) {
        table += fmt::format("\n{:18}", name);
        for (std::size_t i = 0; i < crashed.size(); ++i) {
            SCOPED_TRACE(step + " " + kClusters[i].first);
            // docs/limits.md states this exception.
            const int64_t times = of_leader && step.find("70%") != std::string::npos ? 2 : 1;
            const Setup setup = setup_with(kClusters[i].second, step, of_leader);
            const Duration notice = setup.options.election_timeout_max;
            Duration crash = crashed[i];
            Duration outage = p99_of_outage(setup);
            // About one election in 100 has split votes, so 100 seeds cannot prove an excess.
            if (outage > (crash + notice) * times) {
                outage = p99_of_outage(setup, 3000);
                crash = p99_of_outage(setup_with(kClusters[i].second, kCrash, of_leader), 3000);
            }
            EXPECT_LE(outage.nanos, (crash + notice).nanos * times);
            table += fmt::format("{:13}", outage.nanos / 1'000'000);
        }
    }
    fmt::print("{}\n", table);
}

TEST(SickServers, ALeaderIsNoWorseThanADeadOne) {
    compare_with_crash(true);
}

TEST(SickServers, AFollowerIsNoWorseThanADeadOne) {
    compare_with_crash(false);
}

}  // namespace
}  // namespace wavetank::sick
