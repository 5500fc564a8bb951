// Checks messages when they are sent, and acknowledgements when a leader accepts them. A message is
// checked once, against what its sender has in memory and on disk at that moment. The network may
// delay and repeat it afterwards, because its content stays true within its term.
#include "sim/check/safety/sends.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/base/inlining.h"
#include "core/base/visit.h"
#include "sim/check/safety/elections.h"
#include "sim/check/safety/roles.h"
#include "sim/record/oracles.h"

namespace wavetank::oracles {
namespace {

// Far more rejections than messages that can be in flight, or than heartbeats can cause in a run.
constexpr uint64_t kRefusalsMax = 2000;

class SendJudge {
 public:
    SendJudge(Shadow& shadow, Findings& findings, ServerShadow& from, const Send& send)
        : shadow_(shadow), findings_(findings), from_(from), send_(send), to_(send.to) {}

    WAVETANK_RARE void operator()(const PreVote& message);
    WAVETANK_RARE void operator()(const PreVoteReply& message);
    WAVETANK_RARE void operator()(const RequestVote& message);
    WAVETANK_RARE void operator()(const RequestVoteReply& message);
    void operator()(const AppendEntries& message);
    void operator()(const AppendEntriesReply& message);
    WAVETANK_RARE void operator()(const InstallSnapshot& message);
    WAVETANK_RARE void operator()(const InstallSnapshotReply& message);
    WAVETANK_RARE void operator()(const TimeoutNow& message);
    WAVETANK_RARE void operator()(const ForwardProposalReply& message);
    // The other messages promise nothing. Those of reads are checked in reads.h.
    template <class Other>
    void operator()(const Other& message) {
        term_at_most(name_of(send_.message), message.term, from_.memory.term);
    }

 private:
    void term_at_most(const char* what, Term term, Term limit) {
        if (term <= limit) return;
        findings_.report(kMessageTruth, "server {} in term {} sends {} of term {} to server {}",
                         from_.id, from_.memory.term, what, term, to_);
    }

    WAVETANK_RARE void refuses_again(const AppendEntriesReply& message);

    void durable_vote(const char* what, Term term, ServerId candidate) {
        const VoteRecord* vote = from_.votes.find(term);
        const bool durable = vote != nullptr && vote->durable && !vote->on_lost_disk;
        if (durable && vote->candidate == candidate) return;
        const HardState& disk = from_.disk.hard_state;
        // It has lost the disk with that vote, and given the same one again.
        if (disk.current_term == term && disk.voted_for == candidate) return;
        findings_.report(
            kPersistBeforeSend,
            {fact(from_.id, "has term {} and {} on disk", disk.current_term,
                  disk.voted_for ? phrase("a vote for {}", disk.voted_for) : "no vote"),
             fact(from_.id, "sends {} with a vote for {} in term {}", what, candidate, term)},
            "server {} sends a vote that is not on its disk; after a crash it could vote again",
            from_.id);
    }

    void describes_own_log(const char* what, LogIndex last_index, Term last_term) {
        const EntryTree::Node& last = shadow_.tree[from_.memory.log.last()];
        if (last.index == last_index && last.term == last_term) return;
        findings_.report(kMessageTruth,
                         "server {} (term {}) says in {} that its log ends at index {} of term {}; "
                         "it ends at index {} of term {}",
                         from_.id, from_.memory.term, what, last_index, last_term, last.index,
                         last.term);
    }

    bool is_winner(const char* what, Term term);
    // True if the entries are those of the leader's log. The first one is checked by
    // prev_log_index, the last one here. If one in between differs, the "no phantom" oracle reports
    // it at the receiver.
    bool is_own_log(const AppendEntries& message) const {
        const LogShadow& log = from_.memory.log;
        const LogIndex prev = message.prev_log_index;
        const LogIndex end = prev.plus(count_of(message));
        if (prev > log.last_index() || end > log.last_index()) return false;
        if (shadow_.tree[log.at(prev)].term != message.prev_log_term) return false;
        if (message.entries.empty()) return true;
        const Entry& last = message.entries[message.entries.size() - 1];
        return message.entries.first_index() == prev.next() &&
               shadow_.tree[log.at(end)].content == EntryTree::content_of(last);
    }

    // Includes the entries that the host reads from storage.
    uint64_t count_of(const AppendEntries& message) const {
        return std::max(message.entries.size(), send_.entries_to_fetch);
    }

    Shadow& shadow_;
    Findings& findings_;
    ServerShadow& from_;
    const Send& send_;
    ServerId to_;
};

bool SendJudge::is_winner(const char* what, Term term) {
    const LeadershipRecord* leadership = shadow_.leaderships.find(term);
    if (leadership != nullptr && leadership->server == from_.id) return true;
    findings_.report(kMessageTruth,
                     "server {} ({}, term {}) sends {} of term {} to server {}, but server {} (0: "
                     "none) leads that term",
                     from_.id, name_of(from_.memory.role), from_.memory.term, what, term, to_,
                     leadership == nullptr ? ServerId() : leadership->server);
    return false;
}

void SendJudge::operator()(const PreVote& message) {
    term_at_most("PreVote", message.term, from_.memory.term.next());
    if (message.term != from_.memory.term.next()) return;
    describes_own_log("PreVote", message.last_log_index, message.last_log_term);
    // Keeps the best log of all PreVotes in this term, because an older request may be answered
    // late.
    Campaign& best = from_.pre_campaigns.of(message.term);
    const bool better = message.last_log_term != best.last_term
                            ? message.last_log_term > best.last_term
                            : message.last_log_index > best.last_index;
    if (better) best = {message.last_log_index, message.last_log_term, 0, message.two_voters};
}

void SendJudge::operator()(const PreVoteReply& message) {
    term_at_most("PreVoteReply", message.term, from_.memory.term);
    if (!message.granted) return;
    ServerShadow* candidate = shadow_.find_server(to_);
    if (candidate == nullptr) return;
    const Campaign* asked = candidate->pre_campaigns.find(message.campaign_term);
    if (asked == nullptr || message.campaign_term <= from_.memory.term ||
        !is_up_to_date(shadow_, from_, *asked) || leader_is_fresh(shadow_, from_, to_)) {
        findings_.report(
            kStickiness, "server {} (term {}) grants server {} a pre-vote for term {}, although {}",
            from_.id, from_.memory.term, to_, message.campaign_term,
            asked == nullptr                             ? "it has never asked for one"
            : message.campaign_term <= from_.memory.term ? "that is no later term"
            : !is_up_to_date(shadow_, from_, *asked)     ? "its own log is more up to date"
                                                         : "it has heard its leader recently");
    }
    std::vector<ServerId>& granted = candidate->pre_votes.of(message.campaign_term);
    if (!contains(granted, from_.id)) granted.push_back(from_.id);
}

void SendJudge::operator()(const RequestVote& message) {
    term_at_most("RequestVote", message.term, from_.memory.term);
    durable_vote("RequestVote", message.term, from_.id);
    if (message.term != from_.memory.term) return;
    describes_own_log("RequestVote", message.last_log_index, message.last_log_term);
    from_.campaigns.of(message.term) =
        Campaign{message.last_log_index, message.last_log_term, message.start, message.two_voters};
    const Configuration& members = shadow_.configuration_of(from_);
    if (message.two_voters && !members.two_voters()) {
        findings_.report(kMessageTruth,
                         "server {} says in RequestVote of term {} that there are two voters, but "
                         "its configuration is {}",
                         from_.id, message.term, members.to_string());
    }
    if (message.transfer && from_.memory.transfer_campaign != message.term) {
        findings_.report(kMessageTruth,
                         "server {} says in RequestVote of term {} that a leader has asked it to "
                         "campaign, but that was in term {} (0: never)",
                         from_.id, message.term, from_.memory.transfer_campaign);
    }
    if (message.last_log_index > from_.memory.log.last_index() ||
        from_.disk.log.has(message.last_log_index, from_.memory.log.at(message.last_log_index))) {
        return;
    }
    findings_.report(
        kPersistBeforeSend,
        {fact(from_.id, "has {} on disk", shadow_.tree.describe_log(from_.disk.log.last())),
         fact(from_.id, "asks for votes with a log up to entry {} of term {}",
              message.last_log_index, message.last_log_term)},
        "server {} campaigns in term {} with entries that are not on its disk", from_.id,
        message.term);
}

void SendJudge::operator()(const RequestVoteReply& message) {
    term_at_most("RequestVoteReply", message.term, from_.memory.term);
    if (!message.granted) return;
    note_vote(findings_, from_, {message.term, to_, VoteSeen::InGrant});
    durable_vote("a granted RequestVoteReply", message.term, to_);
}

void SendJudge::operator()(const AppendEntries& message) {
    term_at_most("AppendEntries", message.term, from_.memory.term);
    const LogIndex prev = message.prev_log_index;
    const LogIndex end = prev.plus(count_of(message));
    if (!is_winner("AppendEntries", message.term)) return;
    if (!message.entries.empty() &&
        message.entries.first_index() != message.prev_log_index.next()) {
        findings_.report(
            kMessageTruth,
            "server {} sends server {} entries from {} on, but says that they follow entry {}",
            from_.id, to_, message.entries.first_index(), message.prev_log_index);
        return;
    }
    const bool leads_now = from_.memory.role == Role::Leader && from_.memory.term == message.term;
    if (leads_now && !is_own_log(message)) {
        findings_.report(
            kMessageTruth,
            "server {}, leader of term {}, sends server {} {} entries after index {} of "
            "term {} that are not those of its own log, which ends with {}",
            from_.id, message.term, to_, count_of(message), prev, message.prev_log_term,
            shadow_.tree.describe(from_.memory.log.last()));
    }
    if (message.leader_commit > from_.memory.commit) {
        findings_.report(
            kMessageTruth,
            "server {}, leader of term {}, sends commit index {} to server {}; its own is {}",
            from_.id, message.term, message.leader_commit, to_, from_.memory.commit);
    }
    from_.memory.round_sent.raise(message.term, message.round);
    ServerShadow* receiver = shadow_.find_server(to_);
    if (receiver == nullptr) return;
    shadow_.sent.of(from_, *receiver).raise(message.term, end);
    // The leader tries another index, although its older messages may still fill a slow link.
    MemoryShadow::Refusals& refusals = receiver->memory.refusals;
    if (refusals.term == message.term && refusals.index != prev) refusals = {};
}

void SendJudge::operator()(const AppendEntriesReply& message) {
    term_at_most("AppendEntriesReply", message.term, from_.memory.term);
    if (message.round > 0) {
        // The answer of a server without a vote counts when it has its vote back.
        uint64_t& newest = from_.rounds_seen.of(message.term);
        newest = std::max(newest, message.round);
        if (message.no_vote == 0) from_.rounds_answered.of(message.term) = newest;
    }
    if (!message.success) {
        refuses_again(message);
        return;
    }
    from_.memory.refusals = {};
    if (message.no_vote == 0) from_.acknowledged_with_vote.raise(message.term, message.match_index);
    const LogIndex match = message.match_index;
    if (from_.disk.hard_state.current_term < message.term) {
        findings_.report(
            kPersistBeforeSend,
            {fact(from_.id, "has term {} on disk", from_.disk.hard_state.current_term),
             fact(from_.id, "acknowledges up to index {} in term {}", match, message.term)},
            "server {} answers in a term that is not on its disk", from_.id);
    }
    if (message.no_vote == 0 && (!from_.disk.hard_state.joined || from_.disk.hard_state.unproven)) {
        findings_.report(kPersistBeforeSend,
                         "server {} acknowledges entries of server {} in term {} as a server with "
                         "a vote, but has none by its disk",
                         from_.id, to_, message.term);
    }
    const bool durable = match <= from_.memory.log.last_index() &&
                         from_.disk.log.has(match, from_.memory.log.at(match));
    if (!durable) {
        findings_.report(
            kPersistBeforeSend,
            {fact(from_.id, "has {} on disk", shadow_.tree.describe_log(from_.disk.log.last())),
             fact(from_.id, "acknowledges up to index {} in term {}", match, message.term)},
            "server {} acknowledges entries that are not on its disk", from_.id);
        return;
    }
    const EntryId acknowledged = from_.memory.log.at(match);
    const LeadershipRecord* leadership = shadow_.leaderships.find(message.term);
    if (leadership == nullptr || leadership->server != to_ ||
        !shadow_.tree.contains(leadership->last, acknowledged)) {
        findings_.report(
            kAckTruth,
            {shadow_.leader_of(message.term), fact(from_.id, "acknowledges {} to server {}",
                                                   shadow_.tree.describe(acknowledged), to_)},
            "server {} acknowledges an entry that the leader's log does not have", from_.id);
        return;
    }
    const Reached& sent = shadow_.sent.of(shadow_.server(to_), from_);
    if (sent.term == message.term && match > sent.end) {
        findings_.report(kAckTruth,
                         {fact(to_, "leads term {} and has sent it entries up to index {}",
                               message.term, sent.end),
                          fact(from_.id, "acknowledges entries up to index {}", match)},
                         "server {} acknowledges more than its leader has sent", from_.id);
    }
    LogIndex& highest = from_.disk.acknowledged.of(message.term);
    highest = std::max(highest, match);
}

void SendJudge::refuses_again(const AppendEntriesReply& message) {
    // A deposed leader is only told the new term, for each of its messages that still arrives. It
    // does not search any more.
    const LeadershipRecord* leadership = shadow_.leaderships.find(message.term);
    if (leadership == nullptr || leadership->server != to_ || message.only_term()) return;
    MemoryShadow::Refusals& refusals = from_.memory.refusals;
    const bool same = refusals.term == message.term && refusals.index == message.rejected_index &&
                      refusals.log_end == from_.memory.log.last();
    if (!same) refusals = {message.term, message.rejected_index, from_.memory.log.last()};
    if (refusals.count > 0 && !std::exchange(refusals.received, false)) return;
    if (++refusals.count != kRefusalsMax) return;
    findings_.report(
        kLogSearch,
        "server {} has rejected AppendEntries of server {} {} times in a row in term {}, always "
        "after index {}, with a log up to {}; the leader does not try another index",
        from_.id, to_, refusals.count, message.term, message.rejected_index,
        shadow_.tree.describe(from_.memory.log.last()));
}

void SendJudge::operator()(const InstallSnapshot& message) {
    term_at_most("InstallSnapshot", message.term, from_.memory.term);
    if (!is_winner("InstallSnapshot", message.term)) return;
    const SnapshotMeta& meta = message.meta;
    const std::optional<SnapshotMeta>& durable = from_.disk.snapshot;
    if (!durable || meta != *durable) {
        findings_.report(kPersistBeforeSend,
                         "server {}, leader of term {}, sends server {} a snapshot up to index {} "
                         "of term {}; the one on its disk goes up to {}",
                         from_.id, message.term, to_, meta.index(), meta.last.term,
                         durable ? durable->index() : LogIndex());
    }
    const uint64_t size = std::max<uint64_t>(message.data.size(), send_.bytes_to_fetch);
    if (message.offset > meta.bytes || size > meta.bytes - message.offset) {
        findings_.report(kMessageTruth,
                         "server {} sends server {} {} bytes from offset {} of a snapshot of {}",
                         from_.id, to_, size, message.offset, meta.bytes);
    }
    const ServerShadow* receiver = shadow_.find_server(to_);
    if (receiver == nullptr) return;
    shadow_.sent.of(from_, *receiver).raise(message.term, meta.index());
}

void SendJudge::operator()(const InstallSnapshotReply& message) {
    term_at_most("InstallSnapshotReply", message.term, from_.memory.term);
    if (message.next_offset == 0) return;
    uint64_t durable = 0;
    for (const PieceRecord& known : from_.disk.pieces) {
        if (known.index == message.index) durable = known.bytes;
    }
    if (message.next_offset <= durable) return;
    findings_.report(kPersistBeforeSend,
                     "server {} reports that it has {} bytes of the snapshot up to index {} on "
                     "disk; it had at most {}",
                     from_.id, message.next_offset, message.index, durable);
}

void SendJudge::operator()(const TimeoutNow& message) {
    term_at_most("TimeoutNow", message.term, from_.memory.term);
    if (!is_winner("TimeoutNow", message.term)) return;
    const Configuration& configuration = shadow_.configuration_of(from_);
    if (!votes_in(configuration, to_)) {
        findings_.report(
            kLeaderWork,
            "server {}, leader of term {}, asks server {} to campaign, which must not lead in {}",
            from_.id, message.term, to_, configuration.to_string());
    }
    if (from_.memory.role != Role::Leader) return;  // it steps down, so any voter may campaign
    const ServerShadow* target = shadow_.find_server(to_);
    if (target != nullptr && target->options.priority == 0) {
        findings_.report(kLeaderWork,
                         "server {}, leader of term {}, asks server {} to campaign, which never "
                         "leads: its priority is zero, as its acknowledgements say",
                         from_.id, message.term, to_);
    }
    if (target == nullptr || target->disk.hard_state.current_term > message.term) return;
    if (target->lost_acknowledged(message.term, from_.memory.log.last_index())) return;
    if (target->disk.log.has(from_.memory.log.last_index(), from_.memory.log.last())) return;
    findings_.report(kLeaderWork,
                     "server {}, leader of term {}, asks server {} to campaign, whose disk has {}; "
                     "the leader has {}",
                     from_.id, message.term, to_,
                     shadow_.tree.describe_log(target->disk.log.last()),
                     shadow_.tree.describe_log(from_.memory.log.last()));
}

void SendJudge::operator()(const ForwardProposalReply& message) {
    term_at_most("ForwardProposalReply", message.term, from_.memory.term);
    if (!message.accepted || !is_winner("ForwardProposalReply", message.term)) return;
    const EntryId entry = from_.memory.log.find(message.index);
    if (entry && shadow_.tree[entry].term == message.term) return;
    findings_.report(kMessageTruth,
                     "server {} says to server {} that it has appended a proposal at index {} in "
                     "term {}; its log has {} there",
                     from_.id, to_, message.index, message.term, shadow_.tree.describe(entry));
}

}  // namespace

void check_send(Shadow& shadow, Findings& findings, ServerShadow& from, const Send& send) {
    if (send.entries_to_fetch > 0 || send.bytes_to_fetch > 0) {
        findings.report(kMessageTruth,
                        "server {} sends {} to server {} without the {} entries and {} bytes that "
                        "it had to read from its disk",
                        from.id, name_of(send.message), send.to, uint64_t{send.entries_to_fetch},
                        uint64_t{send.bytes_to_fetch});
    }
    visit_inline(SendJudge(shadow, findings, from, send), send.message);
}

void rejection_received(Shadow& shadow, const ServerShadow& server, const Observation& now) {
    const auto* recv = std::get_if<Recv>(now.input);
    if (recv == nullptr || server.memory.role != Role::Leader) return;
    const auto* reply = std::get_if<AppendEntriesReply>(&recv->message);
    if (reply == nullptr || reply->success) return;
    ServerShadow* peer = shadow.find_server(recv->from);
    if (peer == nullptr) return;
    MemoryShadow::Refusals& refusals = peer->memory.refusals;
    if (refusals.term == reply->term && refusals.index == reply->rejected_index) {
        refusals.received = true;
    }
}

void ack_truth(Shadow& shadow, Findings& findings, const ServerShadow& leader, ServerId peer,
               LogIndex match) {
    // Acknowledgements of a removed server do not count, and its disk may be gone.
    if (!match || !is_member_of(shadow.configuration_of(leader), peer)) return;
    const ServerShadow* holder = shadow.find_server(peer);
    if (holder != nullptr && holder->lost_acknowledged(leader.memory.term, match)) return;
    const LogIndex* acknowledged =
        holder == nullptr ? nullptr : holder->disk.acknowledged.find(leader.memory.term);
    if (leader.memory.role != Role::Leader || acknowledged == nullptr || *acknowledged < match) {
        findings.report(
            kAckTruth,
            {fact(peer, "has acknowledged entries up to index {} in term {}",
                  acknowledged == nullptr ? LogIndex() : *acknowledged, leader.memory.term),
             fact(leader.id, "counts server {} as having its log up to index {}", peer, match)},
            "server {} ({}) counts an acknowledgement that was never sent", leader.id,
            name_of(leader.memory.role));
        return;
    }
    if (holder->disk.hard_state.current_term > leader.memory.term) return;
    const bool leader_has_it = match <= leader.memory.log.last_index();
    if (leader_has_it && holder->disk.log.has(match, leader.memory.log.at(match))) return;
    findings.report(
        kAckTruth,
        {fact(peer, "has {} on disk", shadow.tree.describe_log(holder->disk.log.last())),
         fact(leader.id, "counts server {} as having its log up to index {}, {}", peer, match,
              leader_has_it ? shadow.tree.describe(leader.memory.log.at(match))
                            : Described{"nothing", {}})},
        "server {}, leader of term {}, counts entries that server {} does not have", leader.id,
        leader.memory.term, peer);
}

}  // namespace wavetank::oracles
