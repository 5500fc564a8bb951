// Oracle of a leader's work: finds actions that a leader must take and does not.
//
// --- Commit (paper 5.3, 5.4.2) ---
//
// A leader commits an entry of its term in the step in which it learns that a majority of each half
// holds it, unless the lease of an earlier leader may still last. It leaves a committed joint
// configuration in the same step (paper section 6). match_index follows what was acknowledged. It
// does not decrease within a term while the peer stays a member. Servers without a vote count in no
// majority. They get their vote back only when no candidate can win with a forgotten vote.
//
// --- Replication (paper 5.3) ---
//
// A member that has acknowledged everything it was sent gets the next entries at once. A member
// that hears the leader, keeps answering, and whose disk is idle, makes progress. After a rejection
// the leader goes back to where the logs may agree. Followers that answer clients, and removed
// members, are told of a commit in the same step.
//
// --- Turning work away ---
//
// A leader accepts no command beyond its backlog (core/raft/backlog.h). An interim leader asks a
// voter with its whole log to campaign, and asks another one if that has failed.
//
// --- Quorum check (thesis 6.2, 4.2.2) ---
//
// A leader steps down if no majority has answered it for an election timeout. It gives this reason
// in no other case. A part of a message counts as an answer only for some election timeouts after
// its sender has last kept up. A leader without a vote in the committed configuration steps down,
// and asks a voter to campaign. It changes the voters only if a majority of the new ones answers
// and has a vote, and only if those that had none have caught up.
//
// Evidence: the answers that the leader has received, the entries in its messages, and the shadow
// of its disk.
#pragma once

#include <optional>
#include <vector>

#include "core/base/inlining.h"
#include "sim/check/conformance/server_step.h"
#include "sim/check/shadow/since_start.h"
#include "sim/observe/findings.h"

namespace wavetank {

class LeaderOracle {
 public:
    // Both outlive the oracle.
    LeaderOracle(Shadow& shadow, Findings& findings)
        : shadow_(shadow), findings_(findings), leaders_(shadow), patience_(shadow) {}

    void on_step(const ServerStep& step) {
        Leader& leader = leaders_[step.server];
        if (step.now.role == Role::Follower) follow_patience(step);
        if (!leader.term && step.now.role != Role::Leader) return;
        if (step.part_from() && leader.term) take_part(step, leader);
        follow(step, leader);
        if (step.server.options.priority == 0) judge_interim(step, leader);
    }
    // Requires that `from` leads.
    void on_send(const ServerShadow& from, const ServerShadow& to, const Send& send);
    void on_match(const ServerShadow& server, const ServerShadow& known, LogIndex match);

    // The time from which `leader` may lead for another election timeout, by its own clock. It is
    // the last time at which a majority of each half (the leader included) had answered, or at
    // which the configuration changed. Requires that `leader` leads.
    WAVETANK_RARE Instant majority_heard(const ServerShadow& leader) const;
    // True if a majority of each half has confirmed ReadIndex round `round` or a later one.
    // Requires that `leader` leads.
    WAVETANK_OUTLINE bool is_confirmed(const ServerShadow& leader, uint64_t round) const;
    // The last index that `peer` has acknowledged to `leader`. Requires that `leader` leads.
    LogIndex match_of(const ServerShadow& leader, ServerId id) const {
        return peer(leaders_[leader], id).match;
    }
    // True if a peer has said in this term that it has no vote.
    bool knows_lost_vote(const ServerShadow& leader) const { return leaders_[leader].lacks_votes; }
    // True if a leadership transfer was in progress before the step.
    bool transfers(const ServerStep& step) const {
        const Leader& leader = leaders_[step.server];
        return leader.term && leader.transfer.ticket != 0;
    }
    // True if the leader may answer Busy to commands of `bytes` bytes.
    bool may_refuse_commands(const ServerStep& step, uint64_t bytes) const;

 private:
    static constexpr uint64_t kNoEpoch = UINT64_MAX;
    struct Peer {
        uint64_t epoch = kNoEpoch;  // the replication epoch of the newest message to it
        LogIndex sent;              // the highest index in a message with entries
        LogIndex match;             // match_index of the leader
        LogIndex prev;              // prev_log_index of the newest AppendEntries
        bool goes_back = false;     // it rejected that; the next one begins at agrees_to at most
        LogIndex agrees_to;
        uint64_t round = 0;    // the newest ReadIndex round that it has confirmed
        Instant heard;         // by the leader's clock
        Instant kept_up;       // the same, of an answer that lacked no old entry
        uint64_t no_vote = 0;  // the number with which it last said that it has no vote
        bool votes = true;     // otherwise it counts in no majority
        LogIndex after_loss;   // the first entry since it said that it has no vote
        // Heartbeat intervals in which it has heard the leader and an answer has arrived, since
        // match_index last increased or could not increase.
        uint32_t answers = 0;
        Instant counted_at;
        Instant heard_leader;  // by its own clock: when it had last heard the leader then
    };
    // An unfinished request to the leader.
    struct Request {
        uint64_t ticket = 0;  // zero if there is none
        Instant since;
        ServerId target;                    // of a transfer; zero: the leader chooses
        LogIndex asked_with;                // end of the log when TimeoutNow was last sent; or zero
        Instant asked_at;                   // when it was last sent
        std::optional<Instant> gone_since;  // the target cannot lead any more
        Configuration::Members members;     // of a membership change
        // Of a membership change: the new voters had not reached `mark`, the end of the log then,
        // since `marked`.
        LogIndex mark;
        Instant marked;
        uint32_t ready_for = 0;  // heartbeats in a row at which all new voters had the whole log
        Instant ready_at;
        uint64_t round = 0;  // the first ReadIndex round after the request, if it must ask first
    };
    // A match_index that changed in the present step.
    struct Match {
        std::size_t position = 0;  // of the peer
        LogIndex index;
    };
    struct Positions {
        std::size_t first = 0;
        std::size_t end = 0;  // after the last one
        bool empty() const { return first == end; }
    };
    // The payload bytes of commits that were close together in time.
    struct Commits {
        Instant first;
        Instant last;
        uint64_t bytes = 0;
    };
    struct Leader {
        Term term;  // zero if it does not lead
        // No lease of an earlier leader lasts beyond this time: in true time if the error of its
        // clock is known, otherwise by that clock. Nothing: there is none, or no more.
        std::optional<Instant> leases_end;
        ConfigurationId configuration;
        Instant configured;       // when that configuration came into force
        std::vector<Peer> peers;  // by position
        LogIndex last;            // last index of its log after its last step
        LogIndex in_memory_from;  // first index in memory after its last step
        // Removed members that no commit has reached yet, and when they were removed.
        std::vector<std::pair<ServerId, Instant>> departed;
        bool all_told = false;  // the time for telling removed members is over
        // The peers that may have begun to wait for entries in its last step: the one that has
        // answered, or all. Checked and emptied at the beginning of the next step.
        Positions may_be_idle;
        std::optional<Match> match;
        bool committed = false;        // since its last drain
        bool news = false;             // this step may allow a new commit
        bool hears_of_loss = false;    // in this step a peer first says that it has no vote
        bool lacks_votes = false;      // some peer has said in this term that it has no vote
        bool has_handed_over = false;  // an interim leader has asked a voter to campaign
        // Since when an interim leader could have asked a voter that answers, and has not.
        std::optional<Instant> may_hand_over;
        uint64_t uncommitted_bytes = 0;  // after its last step
        std::vector<Commits> commits;    // the recent ones, oldest first
        Request transfer;
        Request change;
    };

    // How long the parts of a message count as contact. A server learns that as a follower.
    struct Patience {
        Duration limit;
        Instant whole;  // the last message of a leader
        Duration took;  // the parts of the next one, so far
    };
    void follow_patience(const ServerStep& step);

    const Peer& peer(const Leader& leader, ServerId id) const {
        return leader.peers[shadow_.server(id).position];
    }
    Instant majority_answered(const ServerShadow& server, const Leader& leader) const;
    // True if this voter may lead after `server`: it has a vote, and its priority is not zero.
    bool can_succeed(const ServerShadow& server, const Leader& leader, ServerId id) const;
    void judge_recipient(const ServerShadow& from, const Leader& leader, ServerId to);
    void judge_lower_match(const ServerStep& step, const Leader& leader, const Match& before);
    // The server leads before the step or after it.
    void follow(const ServerStep& step, Leader& leader);
    WAVETANK_RARE void begin_term(const ServerStep& step, Leader& leader);
    // Requires that `in_force` is not the configuration of `leader` yet.
    WAVETANK_RARE void take_configuration(const ServerStep& step, Leader& leader,
                                          ConfigurationId in_force);
    void judge_idle_peers(const ServerStep& step, Leader& leader);
    // An answer of the present replication epoch.
    struct Answer {
        Term term;
        uint64_t epoch;
        LogIndex match;
        uint64_t round;
        // It answers a message of an earlier term, or a part of a large one. So it shows only that
        // the peer runs and has no later term, not that it could make progress.
        bool only_term;
    };
    bool take_vote(const ServerStep& step, Leader& leader, const AppendEntriesReply& reply);
    WAVETANK_RARE void judge_returned_vote(const ServerShadow& server, const Leader& leader,
                                           const ServerShadow& to);
    WAVETANK_RARE void take_part(const ServerStep& step, Leader& leader);
    void take_answers(const ServerStep& step, Leader& leader);
    WAVETANK_RARE void take_rejection(const ServerStep& step, Leader& leader,
                                      const AppendEntriesReply& reply);
    void take_answer(const ServerStep& step, Leader& leader, const Answer& answer);
    // The end of the log that `voter` holds durably, as the leader `server` knows; zero without a
    // vote.
    LogIndex held_by(const ServerShadow& server, const Leader& leader,
                     const ServerShadow& voter) const;
    WAVETANK_OUTLINE WAVETANK_FLATTEN void judge_commit(const ServerStep& step,
                                                        const Leader& leader);
    // Requires that the end of the log has moved in this step.
    void judge_empty_entry(const ServerStep& step, const Leader& leader);
    // The same requirement.
    void judge_backlog(const ServerStep& step, const Leader& leader);
    // Requires that the commit index has moved in this step.
    static void note_commit(const ServerStep& step, Leader& leader);
    void judge_membership(const ServerStep& step);
    // Requires that the server was woken, and still leads the same term.
    WAVETANK_OUTLINE void judge_quorum(const ServerStep& step, const Leader& leader);
    WAVETANK_RARE void judge_end(const ServerStep& step, const Leader& leader);
    WAVETANK_OUTLINE void judge_told(const ServerStep& step, Leader& leader);
    static Request request_of(const Transfer& asked, Instant now);
    static Request request_of(const ChangeMembers& asked, Instant now);
    template <typename Asked, typename Done>
    void follow_requests(const ServerStep& step, Leader& leader, Request& open,
                         const std::vector<Done>& ends);
    // True if a transfer or a membership change is open, or is requested or ends in this step.
    static bool has_requests(const ServerStep& step, const Leader& leader);
    WAVETANK_RARE void judge_transfer(const ServerStep& step, Leader& leader);
    // `status` ends the open request, or refuses the one that came in this step.
    void judge_answer(const ServerStep& step, const Leader& leader, TransferStatus status);
    void judge_answer(const ServerStep& step, const Leader& leader, ChangeStatus status);
    void judge_second(const ServerStep& step, const Leader& leader);
    void judge_asked_target(const ServerStep& step, Leader& leader);
    WAVETANK_RARE void judge_interim(const ServerStep& step, Leader& leader);
    void judge_choice(const ServerStep& step, const Leader& leader);
    WAVETANK_RARE void judge_change(const ServerStep& step, Leader& leader);
    void judge_patience(const ServerStep& step, Leader& leader);
    void judge_promotion(const ServerStep& step, Leader& leader);
    void judge_new_voters(const ServerStep& step, const Leader& leader, const Configuration& next);
    // True if the leader has committed an entry of its own term.
    bool has_committed(const ServerStep& step, const Leader& leader) const;
    bool may_refuse_change(const ServerStep& step, const Leader& leader) const;

    Shadow& shadow_;
    Findings& findings_;
    SinceStart<Leader> leaders_;
    SinceStart<Patience> patience_;
};

}  // namespace wavetank
