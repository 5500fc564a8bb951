// Oracles of linearizable reads.
//
// --- Read index (paper section 8; thesis 6.4) ---
//
// The index of a read is not below what was chosen anywhere in the cluster when the read was
// requested. A leader that answers has committed an entry of its term. Unless it holds a lease, a
// majority of each half has answered a ReadIndex round that began after the read arrived. Known
// bugs of this kind: L01, L02, L03, L14 (scenarios/bugs). Evidence: the chosen entries, and the
// rounds in the messages that were sent.
//
// --- Lease exclusivity ---
//
// When a leader answers a read from its lease, two conditions hold. The newest entry of its own
// term that it has committed is certainly younger than the lease, by its clock. (The lease does not
// begin with the last answer of a majority: known bug L04.) And no leader of a later term has
// chosen an entry yet, in true time.
//
// When a leader chooses its first entry, no leader of an earlier term can still answer a read from
// a lease. That is: by the clock of the earlier leader, the newest entry of its own term that it
// has committed is older than the lease.
//
// The oracle also measures the shortest time between the last lease read of a leader and the first
// choice of a later leader. This shows how close the lease was to a violation. If the error of a
// clock exceeded its bound, the finding says so: then the scenario broke an assumption of leases,
// and the core is not wrong.
#pragma once

#include <optional>
#include <vector>

#include "core/base/inlining.h"
#include "sim/check/shadow/fifo.h"
#include "sim/check/shadow/shadow.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

// Shows how close leases came to a violation.
struct LeaseFigures {
    uint64_t reads = 0;  // served from a lease
    // The shortest time between the last lease read of a leader and the first entry that a later
    // leader chose.
    std::optional<Duration> margin;
    // The margin would be gone if the clocks had drifted apart by this many parts per million
    // during one lease.
    std::optional<int64_t> drift_ppm;
};

class ReadOracle {
 public:
    // Both outlive the oracle.
    ReadOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), waiting_(shadow) {}

    // Notes the read that the step requests. Called first for each step.
    WAVETANK_OUTLINE void before_step(const ServerShadow& server, const Observation& now);
    // Checks the reads that the step answers. Called when the shadow is as after the step.
    WAVETANK_OUTLINE void after_step(const ServerShadow& server, const Observation& now);
    // Called when the commit index of a server has advanced and the shadow has the new value.
    WAVETANK_OUTLINE void committed(ServerShadow& server, const Observation& now);

    // The number of reads that wait at this server: its own, and those of other servers.
    std::size_t waiting(const ServerShadow& server) const { return waiting_[server].size(); }
    // The same, but repeated requests count again.
    WAVETANK_OUTLINE std::size_t waiting_copies(const ServerShadow& server) const;
    // Must be called after every step of a leader that has waiting reads.
    WAVETANK_OUTLINE void follow_commit(const ServerShadow& leader);
    // The read that `leader` must answer next, as soon as a majority has confirmed `round` or a
    // later one. Reads wait for their rounds in the order of the requests. The ticket is zero if
    // there is none.
    struct Next {
        uint64_t ticket = 0;
        uint64_t round = 0;
    };
    WAVETANK_OUTLINE Next next(const ServerShadow& leader) const;
    // The ticket of a read that still waits for a round of `term`, although the server no longer
    // leads it; zero if there is none.
    WAVETANK_OUTLINE uint64_t abandoned(const ServerShadow& server, Term term) const;
    const LeaseFigures& figures() const { return figures_; }

 private:
    // A read that waits for its index. Either it is the server's own (`ticket`), or a follower has
    // requested it (`from`, and `ticket` is the context of the request). The network may repeat a
    // request, and the copies may be answered in any order. So for all copies the condition of the
    // first one is checked.
    struct Waiting {
        uint64_t ticket = 0;
        ServerId from;
        uint64_t copies = 1;
        bool repeated = false;   // its copies may wait for different rounds
        LogIndex chosen;         // last chosen index when the read was requested
        Term term;               // in which the server led then; zero if it did not
        uint64_t round = 0;      // the first round that began after the request
        uint64_t waits_for = 0;  // this round or a later one; zero: no commit in the term yet
    };
    struct Answer {
        uint64_t ticket = 0;
        ServerId to;  // zero for a read of the server itself
        bool ok = false;
        LogIndex index;
        bool by_lease = false;
    };

    void answered(const ServerShadow& server, const Answer& answer);
    void judge_leader(const ServerShadow& leader, const Waiting& read, const Answer& answer);
    void judge_lease(const ServerShadow& leader, const Answer& answer);
    void judge_round(const ServerShadow& leader, const Waiting& read);
    void judge_first_choice(Term term);
    void judge_patience(const ServerShadow& server, const Observation& now);

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Fifo<Waiting>> waiting_;
    LeaseFigures figures_;
    // The last lease read, and the duration of that leader's lease.
    struct {
        Term term;
        Instant at;
        Duration lease;
    } last_lease_read_;
};

}  // namespace wavetank
