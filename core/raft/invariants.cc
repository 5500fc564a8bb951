// The conditions that must hold after every step. The simulator checks the properties that involve
// several servers.
#include "core/base/check.h"
#include "core/raft/raft.h"

namespace wavetank {

void Raft::check_invariants() const {
    CHECK(last_applied_ <= commit_index_);
    CHECK(commit_index_ <= log_.last_index());
    CHECK(log_.base().index <= commit_index_);
    CHECK(log_.last_term() <= current_term());
    CHECK((leader_ == options_.id) == (role_ == Role::Leader));
    CHECK(configuration_index() <= log_.last_index());
    if (snapshot_) CHECK(log_.base().index <= snapshot_->index());
    if (!snapshot_) CHECK(!log_.base().index);
    // Only one incomplete snapshot can be stored on disk.
    if (arriving_) CHECK(!own_snapshot_ || !own_snapshot_->meta.index());
    if (role_ == Role::Candidate || role_ == Role::Leader) CHECK(voted_for() == options_.id);
    CHECK(lead_.has_value() == (role_ == Role::Leader));
    if (role_ == Role::Leader) check_leader_invariants();
}

void Raft::check_leader_invariants() const {
    CHECK(lead_->progress.size() == configuration().all().size() + lead_->departing.size());
}

}  // namespace wavetank
