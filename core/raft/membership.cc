// Membership changes with joint consensus (paper section 6; thesis 4.3). Any set of members may
// follow any other one. A configuration entry takes effect when it is appended to a log. A change
// first appends the joint configuration of old and new voters; when that is committed, it appends
// the new configuration alone. New voters first catch up as learners (thesis 4.2.1). A new leader
// finishes a change that an earlier one has started: everything needed to leave a joint
// configuration is in the log.
#include <algorithm>

#include "core/base/check.h"
#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {
namespace {

using Members = Configuration::Members;

// The future voters, which must catch up first: a server with an empty disk has no vote until then.
std::vector<ServerId> newcomers(const Members& target, const Configuration& now) {
    std::vector<ServerId> found;
    for (const ServerId id : target.voters) {
        if (!now.is_voter(id)) found.push_back(id);
    }
    return found;
}

// The present members, plus these servers as learners.
Configuration with_learners(const Configuration& now, const std::vector<ServerId>& ids) {
    Members members = now.members();
    members.learners.insert(members.learners.end(), ids.begin(), ids.end());
    return Configuration(std::move(members));
}

// The next configuration on the way from `now` to `target`.
Configuration towards(const Members& target, const Configuration& now) {
    if (Configuration(target).voters() == now.voters()) return Configuration(target);
    Members joint = target;
    joint.outgoing = now.voters();
    return Configuration(std::move(joint));
}

Configuration without_outgoing(const Configuration& joint) {
    Members members = joint.members();
    members.outgoing.clear();
    return Configuration(std::move(members));
}

}  // namespace

void Raft::on(const ChangeMembers& change) {
    const ChangeStatus status = begin_change(change);
    if (status != ChangeStatus::Unknown) news_.add(ChangeDone{change.ticket, status});
}

// Unknown means that the change has started; its result follows later.
ChangeStatus Raft::begin_change(const ChangeMembers& change) {
    if (role_ != Role::Leader) return ChangeStatus::NotLeader;
    // Only one change at a time, and none before an entry of our own term is committed. Otherwise
    // two leaders could each commit a change that the other has not seen (known bugs M01 and M02,
    // scenarios/bugs).
    const bool pending = configuration_index() > commit_index_ || configuration().joint();
    const bool settled = log_.term_at(commit_index_) == current_term();
    if (lead_->change || lead_->transfer || pending || !settled) return ChangeStatus::Busy;
    const Configuration target(change.members);
    const char* why = "";
    if (target.joint() || !target.valid(&why)) return ChangeStatus::Invalid;
    if (target == configuration()) return ChangeStatus::Done;
    lead_->change = ChangeUnderWay{change.ticket, target.members(), false, 0, LogIndex(), now_};
    const std::vector<ServerId> fresh = newcomers(lead_->change->target, configuration());
    if (change.asks_first && target.voters() != configuration().voters()) {
        lead_->change->asked_round = lead_->round + 1;
        lead_->round_wanted |= !majority_votes(lead_->change->target);
    }
    lead_->change->catching_up = !fresh.empty() || !majority_votes(lead_->change->target);
    const Configuration catching_up = with_learners(configuration(), fresh);
    if (catching_up != configuration()) propose_configuration(catching_up);
    continue_change();
    return ChangeStatus::Unknown;
}

// True if a majority of the future voters has a vote, has acknowledged entries to us and answers.
// Otherwise the change could leave a cluster that cannot elect a leader. An answer counts only if
// we have asked after the request: a server may have died just before. Requires a change.
bool Raft::majority_votes(const Members& target) const {
    const auto ready = [&](ServerId id) {
        const Progress* peer = progress(id);
        return id == options_.id || (peer != nullptr && peer->votes && peer->match_index &&
                                     now_ - peer->last_contact < quorum_timeout() &&
                                     peer->acknowledged_round >= lead_->change->asked_round);
    };
    const auto count = std::count_if(target.voters.begin(), target.voters.end(), ready);
    if (static_cast<std::size_t>(count) <= target.voters.size() / 2) return false;
    // The present voters must commit the change. If there are two, we may lead without their
    // majority, but not in a joint configuration (no_vote.cc).
    const auto votes = [&](std::size_t slot) { return lead_->progress[slot].votes; };
    return quorum::quorum_holds(configuration(), votes);
}

void Raft::propose_configuration(const Configuration& next) {
    CHECK(role_ == Role::Leader);
    CHECK(configuration_index() <= commit_index_);
    CHECK(next.may_follow(configuration()));
    append_own(EntryKind::Configuration, Payload::copy_of(encode(next)));
    configuration_appended(log_.last_index(), next);
}

// Called when we, or our leader, have appended a configuration to our log.
void Raft::configuration_appended(LogIndex index, const Configuration& next) {
    const Configuration before = configuration();
    configurations_.append({index, next});
    if (role_ == Role::Leader) rebuild_progress(before);
    configuration_changed();
}

void Raft::configuration_changed() {
    news_.add(ConfigurationChanged{configuration_index()});
}

Progress Raft::new_member() {
    Progress progress(options_.window());
    progress.next_index = std::max(log_.last_index(), LogIndex(1));
    progress.last_contact = progress.last_progress = now_;
    progress.epoch = ++lead_->epochs;
    return progress;
}

// Moves the data about peers to the slots of the new configuration. A server that is added, or
// added again, starts with empty progress and a new `epoch` number (known bug R14,
// scenarios/bugs).
void Raft::rebuild_progress(const Configuration& before) {
    std::vector<Progress> next;
    for (const ServerId id : configuration().all()) {
        if (const auto slot = before.slot_of(id)) {
            next.push_back(lead_->progress[*slot]);
            continue;
        }
        next.push_back(new_member());
    }
    // Removed servers stay in the list for a while, so that they receive the entry that removes
    // them, and its commit.
    std::vector<ServerId> departing;
    const auto keep = [&](ServerId id, const Progress& progress) {
        if (id == options_.id || configuration().contains(id)) return;
        departing.push_back(id);
        next.push_back(progress);
    };
    for (std::size_t i = 0; i < lead_->departing.size(); ++i) {
        keep(lead_->departing[i], lead_->progress[before.all().size() + i]);
    }
    for (std::size_t slot = 0; slot < before.all().size(); ++slot) {
        keep(before.all()[slot], lead_->progress[slot]);
    }
    if (departing != lead_->departing)
        lead_->departing_until = now_ + options_.election_timeout_max;
    lead_->departing = std::move(departing);
    lead_->progress = std::move(next);
    lead_->moved_slot.reset();
    lead_->entries_to_send = true;
}

void Raft::drop_departed() {
    if (lead_->departing.empty() || now_ < lead_->departing_until) return;
    lead_->progress.erase(
        lead_->progress.begin() + static_cast<std::ptrdiff_t>(configuration().all().size()),
        lead_->progress.end());
    lead_->departing.clear();
    lead_->moved_slot.reset();
    lead_->entries_to_send = true;
}

// Called when the commit index has advanced, if it has committed a configuration, or if the
// configuration is joint.
void Raft::configuration_committed() {
    if (configuration_index() > commit_index_) return;
    lead_->heartbeat_due = true;  // removed servers learn about the commit
    if (configuration().joint()) {
        SOMETIMES("a leader ends a joint configuration");
        propose_configuration(without_outgoing(configuration()));
        return;
    }
    continue_change();
}

// Starts the next step of the requested change, if possible.
void Raft::continue_change() {
    if (!lead_->change || configuration_index() > commit_index_ || configuration().joint()) return;
    if (configuration() == Configuration(lead_->change->target)) {
        end_change(ChangeStatus::Done);
        return;
    }
    if (lead_->change->catching_up && !catch_up()) return;
    propose_configuration(towards(lead_->change->target, configuration()));
}

// True if the new voters have caught up (thesis 4.2.1), and a majority can vote. In the last round
// they received everything that the leader had at its start, in less than an election timeout; so
// they will not delay the cluster for longer than that.
bool Raft::catch_up() {
    ChangeUnderWay& change = *lead_->change;
    const std::vector<ServerId> fresh = newcomers(change.target, configuration());
    if (change.round == 0) {
        change.round = 1;
        change.round_end = log_.last_index();
        change.round_began = now_;
    }
    const bool round_over =
        majority_votes(change.target) && std::all_of(fresh.begin(), fresh.end(), [&](ServerId id) {
            const Progress* progress = progress_of(id);
            return progress != nullptr && progress->votes &&
                   progress->match_index >= change.round_end;
        });
    const Duration took = now_ - change.round_began;
    if (!round_over) {
        // The product of the two options may be too large.
        if (took / options_.catch_up_rounds_max < options_.election_timeout_max + slack_.time())
            return false;
        SOMETIMES("a new voter does not catch up in time");
        end_change(ChangeStatus::CatchUpFailed);
        return false;
    }
    if (took < quorum_timeout()) {
        change.catching_up = false;
        return true;
    }
    if (change.round >= options_.catch_up_rounds_max) {
        SOMETIMES("a new voter does not catch up in time");
        end_change(ChangeStatus::CatchUpFailed);
        return false;
    }
    ++change.round;
    change.round_end = log_.last_index();
    change.round_began = now_;
    return false;
}

void Raft::end_change(ChangeStatus status) {
    if (!lead_->change) return;
    news_.add(ChangeDone{lead_->change->ticket, status});
    lead_->change.reset();
}

// Thesis 4.2.2: a leader that removes itself leads until the change is committed, but does not
// count itself.
bool Raft::leader_is_removed() const {
    return role_ == Role::Leader && configuration_index() <= commit_index_ && !is_voter();
}

// The messages just created tell the others about the commit. The best of them is asked to campaign
// now, so that the cluster need not wait for an election timeout.
void Raft::leave_cluster() {
    SOMETIMES("a leader that was removed steps down");
    const ServerId target = best_target();
    if (target) send(target, TimeoutNow{current_term()});
    step_down(StepDownReason::Removed, current_term());
    give_up_open_proposals();
}

}  // namespace wavetank
