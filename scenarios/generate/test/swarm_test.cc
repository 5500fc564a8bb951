// The random setups use all features in different combinations, and a correct core can pass all of
// them.
#include "scenarios/generate/swarm.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "scenarios/generate/clock_error.h"
#include "scenarios/generate/swarm_profiles.h"
#include "sim/check/liveness/recovery_time.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

constexpr uint64_t kSeeds = 3000;
constexpr uint64_t kMany = 4 * kSeeds;  // for the shares of rare things

// Counts in how many of kSeeds seeds something is true.
class Shares {
 public:
    void count(const std::string& name, bool holds) { counts_[name] += holds ? 1 : 0; }
    void expect_each_between(uint64_t percent_min, uint64_t percent_max) const {
        for (const auto& [name, count] : counts_) {
            EXPECT_GE(count * 100, percent_min * kSeeds) << name << ": " << count;
            EXPECT_LE(count * 100, percent_max * kSeeds) << name << ": " << count;
        }
    }

 private:
    std::map<std::string, uint64_t> counts_;
};

// The profiles that aim have fixed kinds of faults.
std::vector<uint64_t> seeds_that_do_not_aim(uint64_t count = kSeeds) {
    std::vector<uint64_t> seeds;
    for (uint64_t seed = 0; seeds.size() < count; ++seed) {
        Draws draws(seed);
        const char* name = draw_profile(draws, SwarmTarget::KeyValue).name;
        if (std::ranges::count(aiming_profiles(), name, &SwarmProfile::name) == 0)
            seeds.push_back(seed);
    }
    return seeds;
}

TEST(Swarm, DependsOnTheSeedAlone) {
    EXPECT_EQ(draw_swarm(5).name, "swarm_5");
    EXPECT_EQ(draw_swarm(5).options, draw_swarm(5).options);
    EXPECT_EQ(draw_swarm(5).network, draw_swarm(5).network);
    EXPECT_NE(draw_swarm(5).options, draw_swarm(6).options);
}

TEST(Swarm, AdditionsMeetManyProfiles) {
    std::map<std::string, std::set<std::string>> profiles;
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        if (!setup.nemesis) continue;
        const auto count = [&](const char* addition, bool has_it) {
            std::set<std::string>& met = profiles[addition];
            if (has_it) met.insert(setup.story.substr(setup.story.find("Profile: ")));
        };
        count("fail_disk_call", setup.nemesis->fail_disk_call > 0);
        count("old_messages", setup.nemesis->old_messages > 0);
        count("leader_returns", setup.nemesis->leader_returns > 0);
        count("backups", !setup.timeline.empty());
        count("backups and transfers", !setup.timeline.empty() && setup.nemesis->transfer > 0);
        count("small sizes", setup.sizes_divided_by > 1);
        count("slow backups", !setup.timeline.empty() && setup.operator_pause);
    }
    for (const auto& [addition, met] : profiles) EXPECT_GE(met.size(), 5U) << addition;
    // This profile has no requests of its own.
    EXPECT_TRUE(profiles["backups and transfers"].contains("Profile: interrupted snapshots."));
}

TEST(Swarm, OnlyWavetanksOwnRaftGetsShorterFaults) {
    uint64_t shorter = 0;
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const Duration whole = draw_swarm(seed, SwarmTarget::Application).duration;
        if (draw_swarm(seed).duration < whole) ++shorter;
    }
    EXPECT_GT(shorter, kSeeds / 4);
    EXPECT_LT(shorter, kSeeds * 2 / 3);
}

TEST(Swarm, EachSeedHasOneProfileByItsWeight) {
    std::map<std::string, uint64_t> seeds;
    std::map<Duration, uint64_t> timeouts;
    for (uint64_t seed = 0; seed < kMany; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        ++seeds[setup.story.substr(setup.story.find("Profile: "))];
        ASSERT_LT(++timeouts[setup.options.election_timeout_min], kMany / 10);
    }
    uint64_t sum = 0;
    for (const SwarmProfile& profile : swarm_profiles()) {
        const uint64_t drawn = seeds[std::string("Profile: ") + profile.name + "."] * 1000;
        EXPECT_GE(drawn * 2, profile.weight * kMany) << profile.name;
        EXPECT_LE(drawn, profile.weight * 2 * kMany) << profile.name;
        sum += profile.weight;
    }
    EXPECT_EQ(sum, 1000U);
    for (const SwarmProfile& profile : aiming_profiles()) {
        EXPECT_GT(seeds[std::string("Profile: ") + profile.name + "."], 0U) << profile.name;
        sum += profile.weight;
    }
    EXPECT_EQ(sum, 2000U);
    for (const auto table : {swarm_profiles(), aiming_profiles()}) {
        uint64_t of_libraries = 0;
        for (const SwarmProfile& profile : table) of_libraries += profile.library_weight;
        EXPECT_EQ(of_libraries, 1000U);
    }
}

TEST(Swarm, HasHoursAndFifteenVotersButNotForLibraries) {
    std::set<std::size_t> sizes;
    Duration longest;
    for (uint64_t seed = 0; seed < kSeeds * 2; ++seed) {
        const wavetank::Setup own = draw_swarm(seed);
        sizes.insert(own.members ? own.members->voters.size() : own.servers);
        longest = std::max(longest, own.duration);
        const wavetank::Setup other = draw_swarm(seed, SwarmTarget::Library);
        ASSERT_TRUE(other.servers <= 10 && other.duration <= seconds(10) && !other.timers &&
                    other.timeline.empty())
            << seed;
    }
    EXPECT_EQ(sizes.size(), 15U);
    EXPECT_GT(longest, seconds(3600) * 5);
}

// What the swarm draws after it has chosen the duration.
wavetank::Setup without_later_draws(wavetank::Setup setup) {
    setup.options.lease_duration = {};
    setup.clocks.clear();
    setup.server_options.clear();
    setup.server_sessions.clear();
    setup.processor.reset();
    return setup;
}

TEST(Swarm, ARunWithoutFaultsHasTimeForAnAnswerOrNeedsNone) {
    uint64_t longer = 0;
    uint64_t unanswered = 0;
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        if (setup.nemesis || !setup.timeline.empty()) continue;
        longer += setup.duration > seconds(4) ? 1U : 0U;
        unanswered += setup.workload.may_be_unanswered ? 1U : 0U;
        EXPECT_TRUE(setup.workload.may_be_unanswered
                        ? setup.duration == seconds(10)
                        : setup.duration >= recovery_time(without_later_draws(setup)))
            << seed;
    }
    EXPECT_GT(longer, unanswered);
    EXPECT_GT(unanswered, 0U);
}

// In this seed, a follower needs 90 s for a snapshot of 300 request ids in pieces of 16 bytes.
TEST(Swarm, WaitsForASnapshotFullOfRequestIds) {
    const wavetank::Setup setup = draw_swarm(768'840'354);
    ASSERT_GT(setup.workload.repeats, 0U);
    ASSERT_EQ(setup.options.snapshot_piece_bytes, 16U);
    EXPECT_FALSE(setup.liveness.caught_up_within);
    const RunRecord record = run_simulation(setup, 768'840'354);
    EXPECT_EQ(record.verdict(), Verdict::Pass);
    EXPECT_GT(record.ended, Instant{} + setup.duration + recovery_limits(setup).caught_up_within);
}

TEST(Swarm, AnOverloadWaitsForAPeriodOfService) {
    uint64_t seed = 0;
    while (!draw_swarm(seed).liveness.throughput_period) ASSERT_LT(++seed, kSeeds);
    wavetank::Setup setup = draw_swarm(seed);
    setup.options.election_timeout_min = milliseconds(1700);  // so the first answer is late
    setup.options.election_timeout_max = milliseconds(1900);
    EXPECT_EQ(run_simulation(setup, seed).verdict(), Verdict::Pass);
}

TEST(Swarm, OptionsAndMembersAreValid) {
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        Options options = setup.options;
        options.id = ServerId(1);
        const char* why = "";
        EXPECT_TRUE(options.valid(&why)) << seed << why;
        for (OptionsSetup own : setup.server_options) {
            own.options.id = own.server;
            EXPECT_TRUE(own.options.valid(&why)) << seed << why;
            EXPECT_EQ(own.options.lease_duration, setup.options.lease_duration) << seed;
        }
        if (setup.members) {
            const Configuration members(*setup.members);
            EXPECT_TRUE(members.valid(&why)) << seed << why;
            EXPECT_LE(members.all().back().value(), setup.servers) << seed;
        }
        for (const Latency& latency : {setup.network.latency, setup.client_network.latency,
                                       setup.disk.write, setup.workload.think}) {
            EXPECT_TRUE(valid(latency, &why)) << seed << why;
        }
        EXPECT_GE(setup.duration, milliseconds(750)) << seed;
        if (setup.story.ends_with("idle hours.")) continue;
        EXPECT_LE(setup.duration, seconds(10)) << seed;
    }
}

// Leases depend on error bounds, so faults must not violate them.
TEST(Swarm, ClocksKeepTheirBounds) {
    uint64_t leases = 0;
    uint64_t leases_with_steps = 0;
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        bool bounded = false;
        bool all_bounded = setup.clocks.size() == setup.servers;
        for (const ClockSetup& clock : setup.clocks) {
            if (!clock.quality.error_bound) {
                all_bounded = false;
                continue;
            }
            bounded = true;
            const auto error = clock_error_max(setup, clock.server);
            ASSERT_TRUE(error.has_value()) << seed;
            EXPECT_LE(*error, *clock.quality.error_bound) << seed;
        }
        if (!bounded) continue;
        const NemesisSetup nemesis = setup.nemesis.value_or(NemesisSetup{});
        if (setup.options.lease_duration.nanos > 0) {
            ++leases;
            leases_with_steps += nemesis.clock_step > 0 ? 1 : 0;
        }
        // A server without an error bound waits by its own clock, which must not jump if others
        // have leases.
        EXPECT_EQ(nemesis.clock_strobe, 0u) << seed;
        EXPECT_TRUE(all_bounded || nemesis.clock_step == 0) << seed;
    }
    EXPECT_GT(leases, kSeeds / 5);
    EXPECT_GT(leases_with_steps, kSeeds / 50);
}

// Otherwise it could happen that no server which may lead has the entries of the others.
TEST(Swarm, WhoMayLeadIsAMajority) {
    uint64_t forbidden = 0;
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        std::size_t voters = setup.servers;
        if (setup.members) voters = setup.members->voters.size();
        std::size_t none = 0;
        for (const PrioritySetup& priority : setup.priorities) none += priority.priority == 0;
        if (none > 0) {
            ++forbidden;
            EXPECT_FALSE(setup.nemesis && setup.nemesis->change_members > 0) << seed;
        }
        EXPECT_LE(none, (voters - 1) / 2) << seed;
    }
    EXPECT_GT(forbidden, 20u);
}

TEST(Swarm, EveryFaultIsOnInSomeSeedsAndOffInMost) {
    Shares shares;
    uint64_t calm = 0;
    for (const uint64_t seed : seeds_that_do_not_aim()) {
        const NemesisSetup nemesis = draw_swarm(seed).nemesis.value_or(NemesisSetup{});
        if (!draw_swarm(seed).nemesis) ++calm;
        shares.count("crash", nemesis.crash > 0);
        shares.count("crash_leader", nemesis.crash_leader > 0);
        shares.count("crash_several", nemesis.crash_several > 0);
        shares.count("crash_loop", nemesis.crash_loop > 0);
        shares.count("pause", nemesis.pause > 0);
        shares.count("partition", nemesis.partition > 0);
        shares.count("isolate_leader", nemesis.isolate_leader > 0);
        shares.count("isolate_leaders", nemesis.isolate_leaders > 0);
        shares.count("one_way", nemesis.one_way > 0);
        shares.count("half_dead_link", nemesis.half_dead_link > 0);
        shares.count("clog", nemesis.clog > 0);
        shares.count("slow_link", nemesis.slow_link > 0);
        shares.count("lossy_network", nemesis.lossy_network > 0);
        shares.count("clock_step", nemesis.clock_step > 0);
        shares.count("clock_drift", nemesis.clock_drift > 0);
        shares.count("clock_freeze", nemesis.clock_freeze > 0);
        shares.count("clock_strobe", nemesis.clock_strobe > 0);
        shares.count("stall_disk", nemesis.stall_disk > 0);
        shares.count("fail_disk", nemesis.fail_disk > 0);
        shares.count("slow_disk", nemesis.slow_disk > 0);
        shares.count("swap_disk", nemesis.swap_disk > 0);
        shares.count("crash_at_writes", nemesis.crash_at_writes > 0);
        shares.count("change_members", nemesis.change_members > 0);
        shares.count("transfer", nemesis.transfer > 0);
        shares.count("snapshot", nemesis.snapshot > 0);
        shares.count("corrupt_network", nemesis.corrupt_network > 0);
    }
    shares.expect_each_between(4, 40);
    EXPECT_GT(calm, kSeeds / 50);
    EXPECT_LT(calm, kSeeds / 4);
}

// SQLite takes time, and damaged disks have no meaning for other storages.
TEST(Swarm, FewSeedsHaveSqliteAndOnlyTheirDisksAreDamaged) {
    uint64_t sqlite = 0;
    uint64_t log_files = 0;
    std::map<std::string, uint64_t> with;
    for (const uint64_t seed : seeds_that_do_not_aim(kMany)) {
        const wavetank::Setup setup = draw_swarm(seed);
        const NemesisSetup nemesis = setup.nemesis.value_or(NemesisSetup{});
        const bool has_sqlite = setup.disk.storage != StorageKind::Memory;
        sqlite += has_sqlite ? 1 : 0;
        log_files += setup.disk.storage == StorageKind::LogFiles ? 1 : 0;
        with["fill_disk"] += nemesis.fill_disk > 0;
        with["rot_disk"] += nemesis.rot_disk > 0;
        with["misplace_write"] += nemesis.misplace_write > 0;
        with["roll_back_disk"] += nemesis.roll_back_disk > 0;
        with["clone_disk"] += nemesis.clone_disk > 0;
        with["lose_disk"] += nemesis.lose_disk > 0;
        with["lose_log"] += nemesis.lose_log > 0;
        EXPECT_TRUE(nemesis.lose_log == 0 || setup.disk.storage == StorageKind::LogFiles) << seed;
        if (has_sqlite) continue;
        EXPECT_EQ(nemesis.fill_disk + nemesis.rot_disk + nemesis.misplace_write +
                      nemesis.roll_back_disk + nemesis.clone_disk + nemesis.lose_disk,
                  0u)
            << seed;
        EXPECT_FALSE(setup.beyond_limit) << seed;
    }
    EXPECT_GE(log_files, kMany / 10) << "real servers have them by default";
    EXPECT_LT(log_files, kMany / 7);
    EXPECT_GT(sqlite - log_files, kMany / 100);
    EXPECT_LT(sqlite - log_files, kMany / 30);
    for (const auto& [name, count] : with) EXPECT_GT(count, sqlite / 8) << name;
}

TEST(Swarm, SomeSeedsAreLargeBusyOrLong) {
    Shares shares;
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        shares.count("six servers or more", setup.servers >= 6);
        shares.count("four clients or more", setup.workload.clients >= 4);
        shares.count("over three seconds", setup.duration > seconds(3));
    }
    shares.expect_each_between(4, 25);
}

TEST(Swarm, EveryFeatureIsOnInSomeSeedsAndOffInOthers) {
    Shares shares;
    for (uint64_t seed = 0; seed < kSeeds; ++seed) {
        const wavetank::Setup setup = draw_swarm(seed);
        const Options& options = setup.options;
        const Configuration members(setup.members.value_or(Configuration::Members()));
        shares.count("spare servers",
                     setup.members.has_value() && members.all().size() < setup.servers);
        shares.count("learners", !members.learners().empty());
        shares.count("lease", options.lease_duration.nanos > 0);
        shares.count("forwarding", options.forward_proposals);
        shares.count("follower reads", options.follower_reads);
        shares.count("snapshots", options.snapshot_entries + options.snapshot_bytes > 0);
        shares.count("one write in flight", options.writes_in_flight_max == 1);
        shares.count("four writes in flight", options.writes_in_flight_max == 4);
        shares.count("cold entries", options.log_memory_entries > 0);
        shares.count("window of one", options.window_messages_max == 1);
        shares.count("priorities", !setup.priorities.empty());
        shares.count("servers differ", !setup.server_options.empty());
        shares.count("a past", !setup.initial.empty());
        shares.count("a compacted past", setup.past_entries > 0);
        shares.count("indexes near 2^32", setup.past_entries > 1'000'000);
        shares.count("a proposal at a time", options.open_proposals_max == 1);
        shares.count("sessions expire", setup.sessions.expire_after < seconds(60));
        shares.count("few sessions", setup.sessions.sessions_max < 20);
        shares.count("few bytes of replies", setup.sessions.reply_bytes_max <= 30);
        shares.count("other limits on other servers", !setup.server_sessions.empty());
        shares.count("encoded", setup.encoded_links);
        shares.count("loss", !setup.network.loss.never());
        shares.count("corruption", !setup.network.corrupt.never());
        shares.count("narrow links", setup.network.bytes_per_second > 0);
        shares.count("lanes", setup.workload.lanes > 1);
        shares.count("readers", setup.workload.readers > 0);
        shares.count("small values", setup.workload.values == ValueDomain::Small);
        shares.count("three servers", setup.servers == 3);
        shares.count("some other number of servers", setup.servers != 3 && setup.servers != 5);
    }
    shares.expect_each_between(4, 90);
}

}  // namespace
}  // namespace wavetank
