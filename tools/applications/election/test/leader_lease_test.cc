// Two servers must never act as the leader at the same time. Five servers run in virtual time,
// while they crash, restart, are paused or cut off, and their clocks run at different speeds.
#include "core/applications/election/leader_lease.h"

#include <gtest/gtest.h>

#include <set>

#include "core/base/hash.h"
#include "sim/world/test/small_world.h"

namespace wavetank {
namespace {

constexpr uint32_t kServers = 5;
constexpr Duration kLease = milliseconds(200);

class LeasedCluster : public Observer {
 public:
    explicit LeasedCluster(uint64_t seed) : seed_(seed), small_(setup(seed), this) {
        small_.world.start_all();
    }

    // For a test of this test: all servers should have the same length.
    void set_length(uint32_t position, Duration length) { leases_[position] = LeaderLease(length); }
    void pause(uint32_t position) { small_.world.pause(position); }
    // The first server that acts as the leader. Requires that there is one.
    uint32_t leader() const {
        uint32_t position = 0;
        while (!acts(position)) ++position;
        return position;
    }

    // Each fault begins 50 to 550 ms after the one before, and lasts up to a second.
    void run_with_faults(Duration span) {
        const Instant end = small_.world.now() + span;
        while (small_.world.now() < end) {
            const uint32_t server = draw(kServers);
            const uint64_t kind = draw(8);
            if (kind < 3) small_.world.crash(server);
            if (kind == 3) small_.world.pause(server);
            if (kind > 3 && kind < 7) cut_off(server);
            const int64_t drift = static_cast<int64_t>(draw(40'000)) - 20'000;  // up to 2 %
            small_.world.change_clock(server, {}, &drift);
            run_for(milliseconds(50 + draw(500)));
            if (draw(2) == 0) end_faults();
        }
        end_faults();
    }
    void run_for(Duration span) {
        const Instant end = small_.world.now() + span;
        small_.world.push(end, {EventKind::Control, 0, 0});
        while (small_.world.now() < end) step();
    }
    uint32_t acting() const {
        uint32_t count = 0;
        for (uint32_t i = 0; i < kServers; ++i) {
            if (acts(i)) ++count;
        }
        return count;
    }

    uint64_t moments_with_two = 0;
    std::set<Term> terms;  // in which a server acted as the leader

 private:
    static SmallWorld::Setup setup(uint64_t seed) {
        SmallWorld::Setup setup{.servers = kServers, .seed = seed};
        setup.options.election_timeout_min = milliseconds(200);
        setup.options.election_timeout_max = milliseconds(400);
        setup.options.heartbeat_interval = milliseconds(50);
        return setup;
    }
    uint32_t draw(uint64_t bound) {
        return static_cast<uint32_t>(below(mix(seed_, ++draws_), bound));
    }
    Instant local(uint32_t position) const {
        return small_.world.node(position).clock().local(small_.world.now());
    }
    bool acts(uint32_t position) const {
        return small_.running(position) && leases_[position].span().contains(local(position));
    }

    void cut_off(uint32_t server) {
        if (!cut_.insert(server).second) return;
        for (uint32_t other = 0; other < kServers; ++other) {
            if (other == server) continue;
            small_.world.network().cut({server, other});
            small_.world.network().cut({other, server});
        }
    }
    void end_faults() {
        for (const uint32_t server : cut_) {
            for (uint32_t other = 0; other < kServers; ++other) {
                if (other == server) continue;
                small_.world.network().restore({server, other});
                small_.world.network().restore({other, server});
            }
        }
        cut_.clear();
        for (uint32_t i = 0; i < kServers; ++i) {
            small_.world.start(i);
            small_.world.resume(i);
        }
    }

    // Handles one event. After it, the server may ask a question, as in TcpServer.
    void step() {
        stepped_.reset();
        small_.world.step();
        if (stepped_ && small_.running(*stepped_)) {
            const auto ticket = leases_[*stepped_].ask(local(*stepped_));
            if (ticket) {
                const Input read = Read{*ticket};
                small_.world.node(*stepped_).on_message({.input = &read});
            }
        }
        if (acting() > 1) ++moments_with_two;
        for (uint32_t i = 0; i < kServers; ++i) {
            if (acts(i)) terms.insert(small_.world.node(i).facts().term);
        }
    }
    void on_step(const Observation& now) override {
        stepped_ = now.server.value() - 1;
        leases_[*stepped_].stepped(
            now.clock.local,
            {.role = now.role, .term = now.current_term, .reads = now.output->reads});
    }
    void on_crash(ServerId server) override { leases_[server.value() - 1] = LeaderLease(kLease); }

    const uint64_t seed_;
    uint64_t draws_ = 0;
    std::vector<LeaderLease> leases_ = std::vector<LeaderLease>(kServers, LeaderLease(kLease));
    std::optional<uint32_t> stepped_;
    std::set<uint32_t> cut_;
    SmallWorld small_;  // last, because it calls this object
};

TEST(LeaderLease, NoTwoServersActAsTheLeader) {
    for (uint64_t seed = 1; seed <= 6; ++seed) {
        LeasedCluster cluster(seed);
        cluster.run_with_faults(seconds(600));
        EXPECT_EQ(cluster.moments_with_two, 0U) << "seed " << seed;
        EXPECT_GT(cluster.terms.size(), 100U) << "there were too few leaders for a test";
        cluster.run_for(seconds(10));
        EXPECT_EQ(cluster.acting(), 1U) << "seed " << seed;
    }
}

TEST(LeaderLease, ALeaseThatIsLongerThanTheWaitOfOthersIsNoticed) {
    LeasedCluster cluster(1);
    cluster.run_for(seconds(5));
    ASSERT_EQ(cluster.acting(), 1U);
    const uint32_t leader = cluster.leader();
    cluster.set_length(leader, kLease * 10);
    cluster.run_for(seconds(5));
    ASSERT_EQ(cluster.acting(), 1U);
    ASSERT_EQ(cluster.moments_with_two, 0U);
    cluster.pause(leader);
    cluster.run_for(seconds(2));
    EXPECT_GT(cluster.moments_with_two, 0U);
}

}  // namespace
}  // namespace wavetank
