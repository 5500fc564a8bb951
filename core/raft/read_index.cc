// Linearizable reads without a log entry (thesis 6.4, "ReadIndex"). The leader remembers its commit
// index when the read arrives. Then it confirms that it is still the leader, with one round of
// AppendEntries that a majority answers. The read can be answered when that index is applied. All
// reads that arrive between two drains share a round; with a lease (see lease.cc) no round is
// needed. A follower asks its leader for the index, and answers the read itself when it has applied
// that entry.
#include <algorithm>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {

// Every context is unique, so that a reply to an old request is never taken for the reply to a new
// one (known bug L03, scenarios/bugs).
uint64_t Raft::new_context() {
    return mix(mix(seed_, options_.id.value()), ++contexts_);
}

void Raft::on(const Read& read) {
    const bool may_ask = options_.follower_reads && !ended() && leader_ && leader_ != options_.id &&
                         asked_reads_.size() < options_.pending_reads_max &&
                         now_ >= no_forwards_until_;
    if (role_ == Role::Leader || !may_ask) {
        start_read({read.ticket, ServerId(), 0, LogIndex()});
        return;
    }
    SOMETIMES("a follower requests a read index from its leader");
    const uint64_t context = new_context();
    asked_reads_.push_back({read.ticket, context, now_ + options_.election_timeout_min});
    send(leader_, ReadIndex{current_term(), context});
}

void Raft::on_message(ServerId from, const ReadIndex& request) {
    const WaitingRead read{request.context, from, 0, LogIndex()};
    if (request.term != current_term()) {
        finish_read(read, false, false);
    } else {
        start_read(read);
    }
}

// The index is valid even if the term has changed in the meantime: its sender was the leader after
// we had asked. It says nothing about our own log, so our commit index must not follow it (known
// bug L13, scenarios/bugs).
void Raft::on_message(ServerId, const ReadIndexReply& reply) {
    const auto asked =
        std::find_if(asked_reads_.begin(), asked_reads_.end(),
                     [&](const Asked& open) { return open.context == reply.context; });
    if (asked == asked_reads_.end()) return;  // given up, or a repeated reply
    unanswered_in_a_row_ = 0;
    news_.add(ReadDone{asked->ticket, reply.ok, reply.index, reply.by_lease});
    asked_reads_.erase(asked);
}

void Raft::start_read(WaitingRead read) {
    if (role_ != Role::Leader || options_.priority == 0 ||
        lead_->pending_reads.size() + lead_->early_reads.size() >= options_.pending_reads_max) {
        finish_read(read, false, false);
        return;
    }
    // Until an entry of our own term is committed, we do not know which entries of earlier terms
    // are committed (known bug L01, scenarios/bugs). Such reads wait.
    if (log_.term_at(commit_index_) != current_term()) {
        SOMETIMES("a read waits for the first commit of the term");
        lead_->early_reads.push_back(read);
        return;
    }
    read.index = commit_index_;
    if (lease_holds()) {
        SOMETIMES("a read is answered under a lease");
        finish_read(read, true, true);
        return;
    }
    renew_lease();
    // The next round is the first one whose messages are sent after this read has arrived.
    read.round = lead_->round + 1;
    lead_->pending_reads.push_back(read);
    lead_->round_wanted = true;
}

void Raft::finish_read(const WaitingRead& read, bool ok, bool by_lease) {
    const LogIndex index = ok ? read.index : LogIndex();
    if (!read.from) {
        news_.add(ReadDone{read.ticket, ok, index, by_lease});
    } else {
        send(read.from, ReadIndexReply{current_term(), read.ticket, ok, index, by_lease});
    }
}

void Raft::release_early_reads() {
    CHECK(log_.term_at(commit_index_) == current_term());
    if (lead_->early_reads.empty()) return;
    for (WaitingRead read : lead_->early_reads) {
        read.index = commit_index_;
        read.round = lead_->round + 1;
        lead_->pending_reads.push_back(read);
    }
    lead_->early_reads.clear();
    lead_->round_wanted = true;
}

void Raft::confirm_reads() {
    const auto is_confirmed = [this](uint64_t round) {
        return quorum::quorum_holds(configuration(), [&](std::size_t slot) {
            const Progress& peer = lead_->progress[slot];
            if (configuration().all()[slot] == options_.id) return lead_->round >= round;
            return peer.votes && peer.acknowledged_round >= round;
        });
    };
    while (!lead_->pending_reads.empty() && is_confirmed(lead_->pending_reads.front().round)) {
        const WaitingRead& read = lead_->pending_reads.front();
        CHECK(read.index <= commit_index_);
        finish_read(read, true, false);
        lead_->pending_reads.pop_front();
    }
}

// This server does not lead any more, so the reads must be repeated at another one.
void Raft::fail_reads() {
    for (const WaitingRead& read : lead_->early_reads) finish_read(read, false, false);
    for (std::size_t i = 0; i < lead_->pending_reads.size(); ++i) {
        finish_read(lead_->pending_reads[i], false, false);
    }
    lead_->early_reads.clear();
    lead_->pending_reads.clear();
}

}  // namespace wavetank
