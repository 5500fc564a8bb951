// Deferred messages: each is sent when the write on which it depends is durable. Every message on
// which a peer may rely is sent through this file.
#include <algorithm>

#include "core/base/check.h"
#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {

void Raft::send_when_durable(DeferredMessage deferred) {
    if (writes_.done(deferred.covered)) {
        send_now(deferred);
        return;
    }
    // If the same message already waits for the same write, they are merged; for acknowledgements
    // the higher index counts. So there are only a few of them for each write in flight, whatever
    // the network repeats.
    const auto same = [&](const DeferredMessage& other) {
        return other.kind == deferred.kind && other.term == deferred.term &&
               other.to == deferred.to && other.covered == deferred.covered &&
               other.epoch == deferred.epoch && other.start == deferred.start &&
               (other.kind != DeferredMessage::Kind::AckPiece || other.match == deferred.match);
    };
    const auto known = std::find_if(deferred_messages_.rbegin(), deferred_messages_.rend(), same);
    if (known == deferred_messages_.rend()) {
        deferred_messages_.push_back(deferred);
        return;
    }
    known->match = std::max(known->match, deferred.match);
    known->round = std::max(known->round, deferred.round);
}

// The entries may have been too many for that write, so the message must wait for a later one.
WriteId Raft::what_covers(const DeferredMessage& deferred) const {
    const bool waits = !writes_.done(deferred.covered);
    if (waits || deferred.kind == DeferredMessage::Kind::AckPiece) return deferred.covered;
    return writes_.covering(deferred.match);
}

void Raft::send_deferred_messages() {
    if (deferred_messages_.empty()) return;
    std::size_t kept = 0;
    for (std::size_t i = 0; i < deferred_messages_.size(); ++i) {
        const DeferredMessage deferred = deferred_messages_[i];
        if (deferred.term != current_term()) continue;  // outdated: of an earlier term
        const WriteId covered = what_covers(deferred);
        if (writes_.done(covered)) {
            send_now(deferred);
        } else {
            deferred_messages_[kept] = deferred;
            deferred_messages_[kept++].covered = covered;
        }
    }
    deferred_messages_.resize(kept);
}

// Sends the message now that its write is durable. Nothing else may send it.
void Raft::send_now(const DeferredMessage& deferred) {
    CHECK(deferred.term == current_term());
    switch (deferred.kind) {
        case DeferredMessage::Kind::OwnVote:
            if (role_ != Role::Candidate) return;
            // The other servers receive our request only now, so a slow disk must not shorten the
            // time for their answers.
            reset_election_deadline();
            broadcast_to_voters(RequestVote{current_term(), log_.last_index(), log_.last_term(),
                                            campaign_by_transfer_, seed_, two_voters()});
            count_own_vote();
            return;
        case DeferredMessage::Kind::GrantVote:
            CHECK(voted_for() == deferred.to);
            // We may have found out since then that our disk is an older copy.
            if (!may_vote(deferred.two_voters)) return;
            // The candidate can win only now, so it gets a whole timeout to tell us.
            reset_election_deadline();
            send(deferred.to, RequestVoteReply{current_term(), true, deferred.start});
            return;
        case DeferredMessage::Kind::AckEntries: {
            if (may_forget_loss()) return;
            CHECK(deferred.match <= durable_index());
            AppendEntriesReply reply;
            reply.term = current_term();
            reply.success = true;
            reply.match_index = deferred.match;
            reply.round = deferred.round;
            reply.epoch = deferred.epoch;
            reply.no_vote = says_no_vote();
            reply.never_leads = options_.priority == 0;
            send(deferred.to, reply);
            return;
        }
        case DeferredMessage::Kind::AckPiece:
            // Our own snapshot, or entries, may have replaced it.
            if (!arriving_) return;
            CHECK(arriving_->meta.index() == deferred.match);
            CHECK(deferred.round <= arriving_->bytes);
            send(deferred.to, InstallSnapshotReply{current_term(), deferred.match, deferred.round,
                                                   deferred.epoch});
            return;
    }
}

}  // namespace wavetank
