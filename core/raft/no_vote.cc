// Servers without a vote. A server may have lost what it promised: its disk was replaced by an
// empty one, or by an older copy, such as a restored image of a virtual machine. It may have voted,
// and acknowledged entries, and know nothing of it. So it has no vote until it is safe to give it
// one:
//
//   1. Every answer to its leader says that it has no vote, with a number that it draws anew each
//      time it finds that out (AppendEntriesReply::no_vote).
//   2. It counts for nothing in the leader's quorums: commits, reads and contact. Its earlier
//      acknowledgements do not count any more, because the leader starts a new Progress::epoch.
//   3. The leader appends an entry. When the server has it, and so many others have it that the
//      rest is no majority, the leader gives the vote back (AppendEntries::gives_vote).
//
// Why this is safe: a forgotten vote can only elect a candidate of a later term. The candidate also
// needs the votes of a majority, so one of those that have the entry must vote for it, and does so
// only if the candidate has the entry, too. But then the vote was given after the loss. If the
// candidate itself has lost its disk and campaigns in the same term again, votes for its earlier
// candidacy do not count (RequestVote::start).
//
// Of two voters, the one that still has its disk could never become leader again. So the other one
// votes for it although it has lost its own (RequestVote::two_voters). This is safe, because every
// commit and every election needs both: the candidate has all committed entries, and has voted only
// for itself in this term. Such a leader also keeps its office while the other one answers.
// It does not hold during a change of members: others may commit entries then.
//
// An empty disk is noticed by the server itself. An older copy is not. But a leader that has
// received acknowledgements can help: every AppendEntries says up to where the receiver has
// acknowledged the log in this term. A leader that was elected after the loss cannot, and that is
// why a single server must never be restored from a copy.
//
// An operator may also make the empty disk of a member as if the cluster were new. Such a server
// (HardState::unproven) gives up its vote when it meets a leader or a longer log, unless it has
// taken part in an election among logs like its own before. So a founder that misses the first
// election has no vote until a leader reaches it. Before it campaigns, it waits a whole timeout for
// the answers of all servers that it knows: several members may have lost their disks, and the
// cluster may have grown since it was founded.
#include <algorithm>
#include <utility>

#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {

// --- The server ---

// Notices that this server does not have the entries that it has acknowledged. Requires a request
// of our leader in the current term.
void Raft::look_for_lost_entries(ServerId leader, const AppendEntries& request) {
    if (request.epoch < epoch_) return;  // an old message, from before the loss
    epoch_ = request.epoch;
    if (!hard_state_.joined) return;
    const LogIndex prev = request.prev_log_index;
    // Entries that were compacted cannot be compared.
    const bool differs = prev <= request.acknowledged && prev >= log_.base().index && prev &&
                         !log_.matches(prev, request.prev_log_term);
    if (request.acknowledged <= log_.last_index() && !differs) return;
    SOMETIMES("a server detects that its disk was restored from an older copy");
    give_up_vote({leader, request.acknowledged});
}

void Raft::give_up_vote(const EntriesLost& lost) {
    hard_state_.joined = false;
    hard_state_.put_back = true;
    hard_state_.unproven = false;
    writes_.hard_state_changed();
    no_vote_ = new_context();
    news_.add(lost);
}

void Raft::ask_known_servers(const PreVote& request) {
    unheard_.clear();
    for (const ServerId server : options_.known_servers) {
        if (server == options_.id || configuration().is_voter(server)) continue;
        unheard_.push_back(server);
        send(server, request);
    }
}

// In a new cluster, a server that is no member has heard of no term but ours. If it has another
// one, it was added by an earlier leader, or was made the founder of this cluster by another
// recovery.
void Raft::hear_known_server(ServerId from, const PreVoteReply& reply) {
    if (reply.longer_log ||
        (reply.term && reply.term != current_term() && !configuration().contains(from))) {
        return meet_history(from);
    }
    const bool this_round = role_ == Role::PreCandidate && reply.term <= current_term() &&
                            reply.campaign_term == current_term().next();
    if (this_round && std::erase(unheard_, from) > 0) count_own_vote();
}

bool Raft::all_have_answered() const {
    const auto answered = [](quorum::Vote each) { return each != quorum::Vote::None; };
    const auto answers = static_cast<std::size_t>(std::ranges::count_if(votes_, answered));
    return unheard_.empty() && answers >= configuration().voters().size();
}

// `peer` has shown that the cluster is not new.
void Raft::meet_history(ServerId peer) {
    if (!hard_state_.unproven) return;
    if (role_ == Role::PreCandidate) become_follower(current_term(), ServerId());
    give_up_vote({peer, LogIndex()});
}

// We vote for a candidate that a majority has found no reason to refuse, and it has no more entries
// than we have.
void Raft::take_cluster_for_new() {
    if (std::exchange(hard_state_.unproven, false)) writes_.hard_state_changed();
}

void Raft::take_vote_back(const AppendEntries& request) {
    if (hard_state_.joined || request.gives_vote != no_vote_) return;
    SOMETIMES("a server without a vote has caught up and gets its vote");
    vote_write_ = writes_.next_id();
    hard_state_.joined = true;
    hard_state_.put_back = false;
    writes_.hard_state_changed();
}

// --- The leader ---

// If the peer has newly found out that it has no vote, resets what we know about it, and continues
// at the end of its log. True if nothing else in the answer counts.
bool Raft::starts_anew(ServerId peer, Progress& known, const AppendEntriesReply& reply) {
    if (reply.no_vote == 0) known.votes = true;
    // A removed server counts in no quorum, and only needs the entry that removes it.
    if (reply.no_vote == 0 || !configuration().contains(peer)) return false;
    if (reply.no_vote == known.no_vote) return known.votes;  // from before it got its vote
    if (known.match_index) {
        SOMETIMES("a leader learns that a follower has lost its log");
        news_.add(PeerLostEntries{peer, known.match_index});
    }
    append_for_vote();
    Progress& progress = *progress_of(peer);
    progress = new_member();
    // An answer to a heartbeat that did not check the log says nothing about it.
    const LogIndex prev = reply.success ? reply.match_index : reply.rejected_index;
    if (prev) progress.next_index = prev.next();
    progress.votes = false;
    progress.no_vote = reply.no_vote;
    progress.vote_after = lead_->vote_after = log_.last_index();
    lead_->quorum_deadline = now_;  // there may be no quorum without it
    if (!reply.success) on_rejection(progress, reply);
    moved(progress);
    return true;
}

// Appends the entry that a server without a vote must have. It contains the members if no entry
// after the snapshot does: a server with an empty disk may get no snapshot, and could never
// campaign if it did not know them.
void Raft::append_for_vote() {
    const Configuration members = configuration();
    const LogIndex saved = snapshot_ ? snapshot_->index() : LogIndex();
    if (configuration_index() > saved || members.joint()) {
        append_own(EntryKind::Empty, Payload());
    } else {
        propose_configuration(members);
    }
}

// What AppendEntries::gives_vote says to this peer.
uint64_t Raft::vote_for_peer(const Progress& peer) const {
    if (peer.votes || peer.match_index < peer.vote_after) return 0;
    const auto lacks_entry = [&](std::size_t slot) {
        if (configuration().all()[slot] == options_.id) return durable_index() < peer.vote_after;
        const Progress& other = lead_->progress[slot];
        return !other.votes || other.match_index < peer.vote_after;
    };
    for (const auto half : {configuration().voter_slots(), configuration().outgoing_slots()}) {
        if (!half.empty() && quorum::majority_holds(half, lacks_entry)) return 0;
    }
    return peer.no_vote;
}

}  // namespace wavetank
