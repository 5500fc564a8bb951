// What a cluster may still use of its members, besides those that its servers show now. This is for
// servers whose logs and disks the simulator cannot read; for our own core it stays empty.
//
// Such a Raft may use new members only when it applies their entry, and a crash may lose its commit
// index, as in etcd. So a server can return to earlier members, and an admin request can be in
// progress, or wait in a queue, while nothing shows it.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/quorum/configuration.h"
#include "sim/world/server_facts.h"

namespace wavetank {

class MemberHistory {
 public:
    // To be called after each event of the server. Returns true if a request has come or gone since
    // the last call.
    bool on_step(ServerId server, const ServerFacts& facts, Instant now);
    // How many configurations the server has shown so far.
    uint64_t shown(ServerId server) const;
    // A sync is done that began when `shown` had this value. From now on the server is taken to
    // remember the last of these configurations.
    void on_durable(ServerId server, uint64_t shown);
    // The configurations that it may use, now or after a crash.
    std::vector<Configuration> possible_for(ServerId server) const;

    struct Change {
        bool adds = false;  // otherwise it removes from the voters
        ServerId who;
        bool makes_learner = false;
        bool is_voter = true;  // `who`, when the request arrives
    };
    // The leader of `term` gets this request.
    void on_order(uint64_t request, Change change, Term term, Instant now);
    void on_answer(uint64_t request) { has_changed_ |= open_.erase(request) > 0; }
    bool has_open_changes() const { return !open_.empty(); }
    // True if an open request gives the server its vote, or takes it.
    bool is_changing(ServerId server) const;
    // `voters` without the changing servers that are `good` (by position), and with the other
    // changing ones. A joint configuration may need the old and the new voters while it shows only
    // one set. A majority of the result that is good is also one of each of these sets.
    std::vector<ServerId> at_worst(std::vector<ServerId> voters,
                                   const std::vector<bool>& good) const;
    // The old and the new voters, if `voters` is the union of a joint configuration that adds one
    // server and removes another. Otherwise empty.
    std::vector<std::vector<ServerId>> halves_of(const std::vector<ServerId>& voters) const;
    // Those of `voters` that no open change removes.
    std::vector<ServerId> staying(std::vector<ServerId> voters) const;
    // Many libraries write their first members into the log, which is no change.
    bool is_founding(LogIndex members_index) const { return members_index <= founded_at_; }
    bool was_ordered_out(ServerId server) const { return ordered_out_.contains(server); }

 private:
    struct Shown {
        uint64_t forgotten = 0;
        std::deque<Configuration> possible;  // the oldest first
    };
    // A request may never get an answer. It counts as done or dropped when a leader has applied an
    // entry that it appended much later, or in a later term, and then all that it had at that time.
    // The latter may end a joint configuration.
    struct Open {
        Change change;
        Term term;
        Instant since;
        Term later_term = {};  // of such a leader; zero: none yet
        LogIndex later_last =
            {};  // its last entry when it was seen first, and when it had applied more
        bool has_gone_on = false;  // the latter has happened
    };

    std::map<ServerId, Shown> shown_;
    std::map<uint64_t, Open> open_;  // by request
    std::set<ServerId> ordered_out_;
    LogIndex founded_at_;  // the newest configuration before the first request
    bool has_had_order_ = false;
    bool has_changed_ = false;  // open_, since the last step
};

}  // namespace wavetank
