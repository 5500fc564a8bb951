// Proposals: a leader appends them, a follower forwards them; and what happened to them. The
// outcome must be true: a proposal is lost only if something else is *committed* in its place. If
// it was only truncated here, it may still be committed, because a later leader may have it (known
// bug X07, scenarios/bugs).
#include <algorithm>

#include "core/base/check.h"
#include "core/base/sometimes.h"
#include "core/raft/raft.h"

namespace wavetank {
namespace {

// One late answer to a forwarded proposal may be a lost message, but this many mean that the link
// to the leader is full. Clients repeat their commands then, and the copies would keep it full. So
// for some election timeouts, the follower leaves no more than these unanswered. If this many
// requests in a row time out, even that is too much: its answers to the leader would wait behind
// them. Then it sends its clients to the leader.
constexpr std::size_t kFewForwards = 4;

}  // namespace

// The leader's answer to a proposal of this size.
ProposeStatus Raft::admit(uint64_t bytes) {
    if (role_ != Role::Leader) return ProposeStatus::NotLeader;
    // An entry appended now would have to reach the transfer target before it may campaign.
    if (lead_->transfer || options_.priority == 0) return ProposeStatus::Busy;
    // Entries without payload need memory as well.
    if (log_.last_index().value() - commit_index_.value() > options_.open_proposals_max) {
        SOMETIMES("a leader refuses a proposal because too many entries are uncommitted");
        return ProposeStatus::Busy;
    }
    // A proposal larger than the whole limit is accepted if nothing else is uncommitted.
    if (lead_->uncommitted_bytes > 0 &&
        lead_->uncommitted_bytes + bytes > options_.uncommitted_bytes_max) {
        SOMETIMES("a leader refuses a proposal because too many bytes are uncommitted");
        return ProposeStatus::Busy;
    }
    if (lead_->uncommitted_bytes > options_.sizes.burst_bytes / kBurstsOfOldBacklog &&
        has_backlog()) {
        SOMETIMES("a leader refuses a proposal because it commits too slowly");
        return ProposeStatus::Busy;
    }
    return ProposeStatus::Accepted;
}

// See backlog.h. Requires that we lead, and that an entry is uncommitted.
bool Raft::has_backlog() {
    const Duration period = options_.election_timeout_min;
    const Instant oldest = log_.entry_at(commit_index_.next()).time;
    const bool is_old = saturated_difference(log_clock_.now(), oldest) > period;
    const uint64_t burst = options_.sizes.burst_bytes / (is_old ? kBurstsOfOldBacklog : 1);
    return lead_->uncommitted_bytes > lead_->committed_lately.sum(now_, period) + burst;
}

void Raft::on(const Propose& propose) {
    if (propose.commands.empty()) {
        news_.add(ProposeDone{propose.ticket, ProposeStatus::Invalid, LogIndex()});
        return;
    }
    const bool full =
        open_proposals_.size() + asked_proposals_.size() >= options_.open_proposals_max;
    if (full) {
        news_.add(ProposeDone{propose.ticket, ProposeStatus::Busy, LogIndex()});
        return;
    }
    uint64_t bytes = 0;
    for (const Payload& command : propose.commands) bytes += command.size();
    ProposeDone done{propose.ticket, admit(bytes), LogIndex()};
    if (done.status == ProposeStatus::Accepted) {
        done.index = log_.last_index().next();
        for (const Payload& command : propose.commands) append_own(EntryKind::Command, command);
        open_proposal({propose.ticket, done.index, log_.last_index(), current_term(), false});
    } else if (done.status == ProposeStatus::NotLeader && may_forward(propose)) {
        forward(propose);
        done.status = ProposeStatus::Forwarded;
    }
    news_.add(done);
}

bool Raft::may_forward(const Propose& propose) const {
    if (asked_proposals_.size() >= kFewForwards && now_ < few_forwards_until_) return false;
    if (now_ < no_forwards_until_) return false;
    return options_.forward_proposals && !ended() && leader_ &&
           propose.commands.size() <= LogChunk::kEntries;
}

void Raft::forward(const Propose& propose) {
    SOMETIMES("a follower forwards a proposal");
    std::vector<Entry> entries;
    entries.reserve(propose.commands.size());
    for (const Payload& command : propose.commands) {
        entries.push_back(Entry{current_term(), EntryKind::Command, command});
    }
    const uint64_t context = new_context();
    asked_proposals_.push_back(
        {propose.ticket, context, now_ + options_.election_timeout_max, propose.commands.size()});
    send(leader_, ForwardProposal{current_term(), context, EntryRange::of(LogIndex(1), entries)});
}

void Raft::on_message(ServerId from, const ForwardProposal& request) {
    for (uint32_t i = 0; i < request.entries.size(); ++i) {
        const Entry& entry = request.entries[i];
        if (entry.kind != EntryKind::Command || !entry.payload.verify()) {
            refuse(from, RefuseReason::Corrupt);
            return;
        }
    }
    ForwardProposalReply reply{current_term(), request.context, false, LogIndex()};
    if (request.term == current_term() && !request.entries.empty() &&
        admit(request.entries.payload_bytes()) == ProposeStatus::Accepted) {
        reply.accepted = true;
        reply.index = log_.last_index().next();
        for (uint32_t i = 0; i < request.entries.size(); ++i) {
            append_own(EntryKind::Command, request.entries[i].payload);
        }
    }
    send(from, reply);
}

void Raft::on_message(ServerId, const ForwardProposalReply& reply) {
    const auto asked =
        std::find_if(asked_proposals_.begin(), asked_proposals_.end(),
                     [&](const Asked& open) { return open.context == reply.context; });
    if (asked == asked_proposals_.end()) return;  // given up, or a repeated reply
    unanswered_in_a_row_ = 0;
    const Asked proposal = *asked;
    asked_proposals_.erase(asked);
    if (!reply.accepted) {
        // The network may have repeated the request, and another copy may have been accepted.
        news_.add(Outcome{proposal.ticket, OutcomeKind::Unknown, LogIndex()});
        return;
    }
    const LogIndex last = reply.index.plus(proposal.commands).previous();
    open_proposal({proposal.ticket, reply.index, last, reply.term, true});
    settle_proposals();
}

void Raft::open_proposal(const OpenProposal& proposal) {
    open_proposals_.push_back(proposal);
    // The new proposal usually has the highest index already. It does not if its entry was
    // overwritten by another leader.
    for (std::size_t at = open_proposals_.size() - 1;
         at > 0 && open_proposals_[at].index < open_proposals_[at - 1].index; --at) {
        std::swap(open_proposals_[at], open_proposals_[at - 1]);
    }
}

// Call this when the commit index has advanced. A proposal is also over when an entry of a later
// term is committed before its index, because all entries after that are of later terms.
void Raft::settle_proposals() {
    const Term committed = log_.term_at(commit_index_);
    while (!open_proposals_.empty()) {
        const OpenProposal& proposal = open_proposals_.front();
        if (proposal.index > commit_index_ && proposal.term >= committed) return;
        const std::optional<OutcomeKind> kind = outcome_of(proposal);
        if (!kind) return;
        news_.add(Outcome{proposal.ticket, *kind, proposal.index});
        open_proposals_.pop_front();
    }
}

// Returns nothing if the outcome is still open: a part is committed, and the rest may follow.
std::optional<OutcomeKind> Raft::outcome_of(const OpenProposal& proposal) const {
    const auto ours = [&](LogIndex index) {
        return index <= commit_index_ && index >= log_.base().index &&
               log_.term_at(index) == proposal.term;
    };
    // A leader's entries are consecutive, so if the last one is in the log, all are.
    const LogIndex known = std::min(proposal.last, commit_index_);
    if (ours(known)) {
        if (known < proposal.last) return std::nullopt;
        return OutcomeKind::Committed;
    }
    // The outcome is unknown in three cases: the entries were compacted; the first commands are in
    // the log, but not all; or the proposal was forwarded, and another copy may exist.
    if (proposal.index < log_.base().index || ours(proposal.index) || proposal.forwarded) {
        return OutcomeKind::Unknown;
    }
    SOMETIMES("an entry of another leader replaces a proposal");
    return OutcomeKind::Lost;
}

// Gives up requests that wait for an answer from our leader. If `everything` is false, only those
// whose time has passed.
void Raft::give_up_asked(bool everything) {
    const Duration longest = options_.election_timeout_max;
    if (asked_proposals_.size() >= kFewForwards &&
        asked_proposals_[kFewForwards - 1].give_up - now_ <
            longest - options_.election_timeout_min) {
        SOMETIMES("a follower finds that several forwarded proposals are late");
        few_forwards_until_ = now_ + longest * kTimeoutsWithFewForwards;
    }
    const auto over = [&](const Asked& asked) { return everything || now_ >= asked.give_up; };
    for (const Asked& asked : asked_reads_) {
        if (over(asked)) news_.add(ReadDone{asked.ticket, false, LogIndex(), false});
    }
    std::size_t given_up = std::erase_if(asked_reads_, over);
    for (const Asked& asked : asked_proposals_) {
        if (over(asked)) news_.add(Outcome{asked.ticket, OutcomeKind::Unknown, LogIndex()});
    }
    given_up += std::erase_if(asked_proposals_, over);
    unanswered_in_a_row_ += given_up;
    if (everything) {  // the next leader has another link
        unanswered_in_a_row_ = 0;
        no_forwards_until_ = now_;
    } else if (given_up > 0 && unanswered_in_a_row_ >= kFewForwards) {
        no_forwards_until_ = now_ + longest * kTimeoutsWithFewForwards;
        few_forwards_until_ = no_forwards_until_ + longest * kTimeoutsWithFewForwards;
    }
}

// This server will not learn their outcome any more, and nobody must wait for ever.
void Raft::give_up_open_proposals() {
    for (; !open_proposals_.empty(); open_proposals_.pop_front()) {
        const OpenProposal& proposal = open_proposals_.front();
        news_.add(Outcome{proposal.ticket, OutcomeKind::Unknown, proposal.index});
    }
}

}  // namespace wavetank
