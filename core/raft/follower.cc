// The receiver of AppendEntries (paper 5.3). A follower takes matching entries, acknowledges
// exactly what a message has verified, and refuses messages that no correct leader sends.
#include <algorithm>

#include "core/base/check.h"
#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {

void Raft::on_message(ServerId from, const AppendEntries& request) {
    if (request.term < current_term()) {
        // The sender was deposed; the reply tells it our term.
        send(from, AppendEntriesReply{.term = current_term()});
        return;
    }
    if (!from_rightful_leader(from, request.term) || !acceptable(from, request)) return;

    adopt_term(request.term);
    if (role_ != Role::Follower || leader_ != from) become_follower(current_term(), from);
    heard_leader();
    if (hard_state_.unproven) meet_history(from);
    look_for_lost_entries(from, request);
    take_vote_back(request);

    // A heartbeat for a peer that waits for a snapshot has index 0 and does not check the log.
    const bool asks_nothing = !request.prev_log_index && request.entries.empty();
    if (!asks_nothing && !log_.matches(request.prev_log_index, request.prev_log_term)) {
        reject_entries(from, request);
        return;
    }
    take_entries(request);
    hear_time(request);

    // What this message has verified, and nothing more: entries after that may be outdated (known
    // bugs R03 and C03, scenarios/bugs).
    const LogIndex verified = request.prev_log_index.plus(request.entries.size());
    verified_ = std::max(verified_, verified);
    if (std::min(request.leader_commit, verified) > commit_index_) {
        advance_commit(std::min(request.leader_commit, verified));
    }
    acknowledge(from, verified, request);
}

// The times of other leaders than that of our last entry say nothing about the time since it.
void Raft::hear_time(const AppendEntries& request) {
    if (log_.last_term() != request.term) return;
    if (request.time != Instant{}) return log_clock_.hear(request.term, request.time);
    // The sender does not say its time, or that time was zero. The time of our last entry takes its
    // place, unless the message may be older than this entry.
    if (request.prev_log_index.plus(request.entries.size()) != log_.last_index()) return;
    const Instant time = log_.last_clock().local;
    // The sender's clock may stand still at zero. Then its newest message must count.
    if (time == Instant{}) return log_clock_.hear(request.term, time);
    log_clock_.hear_entry(request.term, time);
}

// Acknowledges `verified` when it is durable. A heartbeat is answered at once, with the part of it
// that is durable: otherwise a follower with a slow disk would seem to have failed (thesis 6.2).
void Raft::acknowledge(ServerId leader, LogIndex verified, const AppendEntries& request) {
    const WriteId covered = writes_.covering(verified);
    if (request.entries.empty() && !writes_.done(covered) &&
        writes_.done(writes_.covering(LogIndex()))) {
        SOMETIMES("a heartbeat is answered during a write");
        send_now({DeferredMessage::Kind::AckEntries, current_term(), covered, leader,
                  std::min(verified, durable_index()), request.round, request.epoch});
    }
    send_when_durable({DeferredMessage::Kind::AckEntries, current_term(), covered, leader, verified,
                       request.round, request.epoch});
}

// Returns false, and reports an event, if our current term has another leader. Then another server
// has violated an invariant. Requires term >= current_term().
bool Raft::from_rightful_leader(ServerId from, Term term) {
    if (term > current_term() || !leader_ || leader_ == from) return true;
    refuse(from, RefuseReason::TwoLeaders);
    return false;
}

// True if a correct leader can have sent this message. Otherwise it is refused and changes nothing.
inline bool Raft::acceptable(ServerId from, const AppendEntries& request) {
    const LogIndex prev = request.prev_log_index;
    const bool follows = request.entries.empty() || request.entries.first_index() == prev.next();
    const bool has_term = request.prev_log_term && request.prev_log_term <= request.term;
    if (!follows || (prev ? !has_term : bool{request.prev_log_term})) {
        refuse(from, RefuseReason::BadEntries);
        return false;
    }
    Term before = request.prev_log_term;
    for (uint32_t i = 0; i < request.entries.size(); ++i) {
        const Entry& entry = request.entries[i];
        if (!entry.term || entry.term < before || entry.term > request.term) {
            refuse(from, RefuseReason::BadEntries);
            return false;
        }
        before = entry.term;
        if (!acceptable_entry(from, request, prev.plus(i + 1), entry)) return false;
    }
    // The message is consistent in itself. Now compare it with our log.
    if (!same_history(from, {prev, request.prev_log_term, request.prev_chain, {}})) return false;
    for (uint32_t i = 0; i < request.entries.size(); ++i) {
        const LogIndex index = prev.plus(i + 1);
        if (index > log_.last_index()) break;
        if (!same_history(from, index, request.entries[i])) return false;
    }
    return true;
}

bool Raft::acceptable_entry(ServerId from, const AppendEntries& request, LogIndex index,
                            const Entry& entry) {
    const auto refused = [&](RefuseReason reason) {
        refuse(from, reason);
        return false;
    };
    if (!entry.payload.verify()) return refused(RefuseReason::Corrupt);
    if (entry.kind == EntryKind::Configuration && !decode_configuration(entry.payload.bytes())) {
        return refused(RefuseReason::BadConfiguration);
    }
    if (index < log_.base().index || index > log_.last_index()) return true;
    const bool same = log_.term_at(index) == entry.term;
    // A leader never changes an entry that it has sent in its term (paper 5.3, Leader Append-Only).
    const bool sent_before =
        request.term == current_term() && index <= verified_ && index > commit_index_;
    if (sent_before && !same) return refused(RefuseReason::LeaderRewrites);
    return true;
}

void Raft::reject_entries(ServerId from, const AppendEntries& request) {
    // The answer says that we have no vote, so it must not be forgotten any more.
    if (may_forget_loss()) return;
    AppendEntriesReply reply;
    reply.term = current_term();
    reply.epoch = request.epoch;
    reply.rejected_index = request.prev_log_index;
    const LogIndex common_max =
        std::max(std::min(request.prev_log_index, log_.last_index()), log_.base().index);
    reply.hint_index = log_.last_index_with_term_at_most(common_max, request.prev_log_term);
    reply.hint_term = log_.term_at(reply.hint_index);
    reply.round = request.round;  // even a rejection confirms the sender's leadership
    reply.no_vote = says_no_vote();
    send(from, reply);
}

// Paper 5.3: if an existing entry conflicts with a new one (same index but different terms), delete
// it and all that follow it, then append new entries. Without a conflict nothing is deleted, even
// if our log is longer, because the message may be old.
void Raft::take_entries(const AppendEntries& request) {
    for (uint32_t i = 0; i < request.entries.size(); ++i) {
        const LogIndex index = request.prev_log_index.plus(i + 1);
        const Entry& entry = request.entries[i];
        if (index <= log_.last_index()) {
            if (log_.term_at(index) == entry.term) continue;
            SOMETIMES("a follower removes conflicting entries");
            CHECK(index > commit_index_);
            log_.truncate_from(index);
            writes_.truncated(index);
            if (configurations_.truncate_from(index)) configuration_changed();
        }
        log_.append(entry);
        if (entry.kind == EntryKind::Configuration) {
            configuration_appended(index, *decode_configuration(entry.payload.bytes()));
        }
    }
}

}  // namespace wavetank
