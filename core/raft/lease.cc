// Lease reads, based on LeaseGuard (A. Davis et al., 2025: "the log is the lease"). Each entry
// contains the time at which its leader appended it, as an interval that contains true time. While
// the newest committed entry of its own term is younger than the lease duration, a leader answers
// reads without asking other servers. In return, a new leader commits nothing until all entries of
// earlier terms are older than the lease duration. So it defers commits, not elections, and nothing
// is committed that the reads of an old leader could miss.
//
// Why this is safe: let O be an old leader that still answers reads from its lease, and N a new
// one.
// - The lease of O depends on a committed entry E of O's term. A majority had E before it voted for
//   N, because a server that has voted for N accepts nothing from O any more. So E was created
//   before N was elected.
// - O computes the age of E with its own clock only. So its lease ends in time even if that clock
//   is wrong by an hour, as long as it runs at the right speed. If the clock jumps in
//   between, the age would be wrong, and the lease ends at once (lease_after_).
// - So it is enough if N waits for one lease duration after its own election, by its own clock.
//   Often the wait is shorter, because the newest entry is older, as its time shows. N waits until
//   the earlier of both times. So a leader with a wrong clock cannot block the commits of later
//   leaders.
//
// If a server's clock is further from true time than its bound says, reads can still be stale: as
// N, it may end its wait too early; as O, it may have created E with a time that is too early.
//
// A leader whose clock has no known error bound does not use leases. A new leader with such a clock
// waits for twice the lease duration after its election. That is enough if the clock runs at most
// twice as fast as true time and does not jump ahead.
#include <algorithm>

#include "core/base/check.h"
#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {

// True while no other server can have committed anything. Requires: we lead.
bool Raft::lease_holds() const {
    if (options_.lease_duration.nanos == 0 || !clock_.bounded()) return false;
    if (lead_->transfer) return false;  // the target may be elected at any moment
    const LogIndex newest = commit_index_;
    if (newest <= lease_after_) return false;
    if (newest != log_.base().index && !log_.in_memory(newest)) return false;
    const LogBase entry = log_.base_at(newest);
    if (entry.term != current_term() || !entry.clock.bounded()) return false;
    const ClockReading appended = unshifted(entry.clock, log_clock_ahead());
    return clock_.latest() < appended.earliest() + options_.lease_duration;
}

// An empty entry that is committed soon renews the lease.
void Raft::renew_lease() {
    const bool idle = commit_index_ == log_.last_index();
    if (options_.lease_duration.nanos == 0 || !clock_.bounded() || !idle || lead_->transfer) return;
    SOMETIMES("a leader renews its lease with an empty entry");
    append_own(EntryKind::Empty, Payload());
}

// Called when we become leader, before our first entry: only the entries now in the log can give
// another leader a lease.
void Raft::begin_deferral() {
    lease_after_ = LogIndex();
    if (options_.lease_duration.nanos == 0 || !log_.last_index()) return;
    lead_->deferred_by_clock = clock_.bounded();
    lead_->deferred_until = lease_end_of_entries_before_now();
    const ClockReading newest = log_.last_clock();
    if (lead_->deferred_by_clock && newest.bounded()) {
        const Instant latest = saturated(newest.local, newest.error);
        lead_->deferred_until =
            std::min(*lead_->deferred_until, saturated(latest, options_.lease_duration));
    }
}

// The time after which no existing entry can give a lease any more, whatever time it contains.
Instant Raft::lease_end_of_entries_before_now() const {
    if (clock_.bounded()) return clock_.latest() + options_.lease_duration;
    return now_ + options_.lease_duration * 2;
}

// True while an old leader may still have a lease.
bool Raft::commits_deferred() {
    if (!lead_->deferred_until) return false;
    if (lead_->deferred_by_clock != clock_.bounded()) {
        // The error bound of our clock has become known or unknown in the meantime.
        lead_->deferred_by_clock = clock_.bounded();
        lead_->deferred_until = lease_end_of_entries_before_now();
    }
    // If our clock was set back, the old deadline would be too late.
    lead_->deferred_until = std::min(*lead_->deferred_until, lease_end_of_entries_before_now());
    const Instant certainly = lead_->deferred_by_clock ? clock_.earliest() : now_;
    if (certainly <= *lead_->deferred_until) return true;
    lead_->deferred_until.reset();
    return false;
}

// The time for the next check.
Instant Raft::deferral_deadline() const {
    CHECK(lead_->deferred_until.has_value());
    if (!lead_->deferred_by_clock) return *lead_->deferred_until + nanoseconds(1);
    if (!clock_.bounded()) return now_;
    const Duration left = *lead_->deferred_until - clock_.earliest();
    return now_ + std::max(left, Duration{}) + nanoseconds(1);
}

}  // namespace wavetank
