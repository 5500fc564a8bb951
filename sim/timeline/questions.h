// Answers questions about a running world. The timeline uses them for its conditions and
// expectations.
#pragma once

#include <string>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/record/run_record.h"
#include "sim/workload/clients.h"
#include "sim/world/world.h"

namespace wavetank {

class Questions {
 public:
    Questions(const World& world, Clients& clients) : world_(world), clients_(clients) {}

    // The present value of the metric. With `since_mark`: its increase since the mark, or since the
    // start if there is none.
    uint64_t answer(Metric metric, bool since_mark) const;
    // Nothing if it depends on what a server has not shown.
    std::optional<bool> truth_of(const Expect& question) const;
    void mark();
    // Requires is_outage(metric).
    const Outages& outages(Metric metric) const {
        return metric == Metric::Outage ? clients_.outages() : clients_.write_outages();
    }
    // Earlier outages no longer count, except for questions with `since_mark`.
    void forget_outages() { outages_from_ = world_.now(); }

    // True if a majority of the voters work (in a joint configuration: of both sets), and every two
    // of them can exchange messages.
    bool majority_healthy() const;
    // True if, in addition, every link has its normal quality and clients reach all servers.
    bool clients_can_be_served() const;
    // True if the leader works, and exchanges messages with a working majority. For a system that
    // shows no leader: majority_healthy().
    bool leader_is_healthy() const;
    // The drift of the slowest clock, or zero if none is slow.
    int64_t slowest_drift_ppm() const;
    // Until when slow disks are busy with earlier writes, also after they were repaired.
    Instant disks_slow_until() const;
    // True if there is a leader, the configuration is not joint, all members run, and all have
    // committed and applied the whole log of the leader. Servers outside the configuration are not
    // required to catch up.
    bool all_caught_up() const { return all_caught_up(&Node::facts); }
    // True if only a state that may be half changed keeps them from looking so.
    bool hides_catching_up() const {
        return !all_caught_up() && all_caught_up(&Node::latest_facts);
    }
    // The running members that do not know all that is committed.
    std::vector<ServerId> behind() const;
    // The number of members that may not vote because their disk was lost and they have not caught
    // up since (core/raft/durable.h). Learners count too, because they need this permission when
    // they become voters.
    uint64_t members_without_vote() const;
    // True if the limits of sessions are those in the leader's options. Requires a leader.
    bool leader_has_set_limits() const;
    // True if no operation is open, all members have caught up and may vote, and the leader has set
    // its limits of sessions.
    bool at_rest() const;
    // All that is missing for that, in words; empty if nothing is.
    std::string unrest() const;
    // True if the leader has uncommitted entries, or a member has entries beyond the leader's log.
    // A leader that appends no empty entry leaves both as they are until a client writes.
    bool needs_a_write() const;
    // Why the cluster does not come to rest: who waits for whom. The story tells since when.
    std::vector<Fact> who_waits() const;
    // True if the leader's configuration is joint.
    bool change_half_done() const;

 private:
    bool all_caught_up(ServerFacts (Node::*facts_of)() const) const;
    uint64_t now_of(Metric metric) const;
    uint64_t of_the_leader(Metric metric) const;
    uint64_t of_running_servers(Metric metric) const;
    uint64_t waiting_for_the_operator() const;
    std::vector<std::string> differences(uint32_t leader) const;
    uint64_t outage_since(Metric metric, Instant time) const;
    bool connected(uint32_t a, uint32_t b) const;

    const World& world_;
    Clients& clients_;
    uint64_t marks_[std::size(kMetrics)] = {};
    std::size_t mark_of_clients_ = 0;
    Term marked_term_;  // of the leader at the mark
    Instant marked_at_;
    Instant outages_from_;
};

}  // namespace wavetank
