// Follows the role changes that the events of a step report, and checks each of them. Roles change
// rarely, so most steps only note messages of the leader.
#include "sim/check/safety/roles.h"

#include <algorithm>
#include <variant>

#include "core/base/text.h"
#include "core/base/visit.h"
#include "sim/record/oracles.h"

namespace wavetank::oracles {
namespace {

bool edge_allowed(Role from, Role to, bool asked_by_leader, bool has_campaigned) {
    switch (from) {
        case Role::Follower:
            return to == Role::Follower || to == Role::PreCandidate ||
                   (to == Role::Candidate && asked_by_leader);
        case Role::PreCandidate:
            return to != Role::Leader || has_campaigned;
        case Role::Candidate:
            return to != Role::Candidate;
        case Role::Leader:
            return to == Role::Follower;
    }
    return false;
}

const char* name_of(StepDownReason reason) {
    switch (reason) {
        case StepDownReason::HigherTerm:
            return "a higher term";
        case StepDownReason::QuorumLost:
            return "a lost quorum";
        case StepDownReason::WriteFailed:
            return "a failed write";
        case StepDownReason::DiskStalled:
            return "a stalled disk";
        case StepDownReason::Forked:
            return "two histories";
        case StepDownReason::Removed:
            return "being no member any more";
    }
    return "?";
}

// Returns what is wrong with the sender if a server refuses its message for this reason. Null if
// correct servers can cause it with a delayed or repeated message. For the other reasons they
// cannot:
//
//   - TwoLeaders: only the winner of a term sends AppendEntries in it, and it never receives its
//     own.
//   - BadSnapshot: a leader's snapshot is complete.
//   - BadEntries: terms never decrease along a log, and never exceed the leader's term.
//   - BeyondLog: a leader's log only grows in its term, and its rounds only increase.
//   - BadTerm: only an answer can have term 0.
//   - BadIndex: no log gets that long.
//   - LeaderRewrites: a leader's log only grows in its term.
//   - BadConfiguration: leaders append only valid configurations, and a message that was damaged on
//     the way is Corrupt.
const char* wrong_of(RefuseReason reason) {
    switch (reason) {
        case RefuseReason::NotMember:  // a server outside the configuration may send messages
        case RefuseReason::Corrupt:    // the network may damage messages
            return nullptr;
        case RefuseReason::TwoLeaders:
            return "AppendEntries of a second leader";
        case RefuseReason::BadEntries:
            return "AppendEntries with impossible terms";
        case RefuseReason::BeyondLog:
            return "an answer to something it has never sent";
        case RefuseReason::BadTerm:
            return "a message of an impossible term";
        case RefuseReason::BadIndex:
            return "a message with an impossible index";
        case RefuseReason::LeaderRewrites:
            return "AppendEntries that changes what it sent before in the same term";
        case RefuseReason::BadSnapshot:
            return "a snapshot that contradicts itself";
        case RefuseReason::BadConfiguration:
            return "a configuration that is none";
    }
    return nullptr;
}

const Recv* received(const Observation& now) {
    return std::get_if<Recv>(now.input);
}

// True if the step processes a TimeoutNow from the leader of the server's current term.
bool asked_by_leader(const Shadow& shadow, const ServerShadow& before, const Observation& now) {
    const Recv* recv = received(now);
    const auto* request = recv == nullptr ? nullptr : std::get_if<TimeoutNow>(&recv->message);
    if (request == nullptr || request->term != before.memory.term) return false;
    const LeadershipRecord* leadership = shadow.leaderships.find(before.memory.term);
    return leadership != nullptr && leadership->server == recv->from;
}

// Follows the role changes that the events of one step report.
class RoleWalk {
 public:
    RoleWalk(Shadow& shadow, Findings& findings, ServerShadow& server, const Observation& now)
        : shadow_(shadow),
          findings_(findings),
          server_(server),
          now_(now),
          asked_(asked_by_leader(shadow, server, now)),
          role_(server.memory.role) {}

    Role role() const { return role_; }
    bool stepped_down() const { return stepped_down_; }

    void operator()(const BecameFollower&) { enter(Role::Follower); }
    void operator()(const BecamePreCandidate&) {
        enter(Role::PreCandidate);
        may_campaign();
    }
    void operator()(const BecameCandidate& event) {
        const bool by_pre_votes = role_ == Role::PreCandidate && !asked_;
        enter(Role::Candidate);
        may_campaign();
        if (event.term <= server_.memory.term) {
            findings_.report(kRoleEdges,
                             "server {} campaigns in term {}, but it was already in term {}; every "
                             "candidacy needs a new term",
                             server_.id, event.term, server_.memory.term);
        }
        if (by_pre_votes) has_pre_votes(event.term);
        if (asked_) server_.memory.transfer_campaign = event.term;
    }
    void operator()(const BecameLeader&) {
        enter(Role::Leader);
        may_campaign();
    }
    void operator()(const SteppedDown& event);
    void operator()(const Refused& event) {
        const char* what = wrong_of(event.reason);
        if (what == nullptr) return;
        findings_.report(kRefusedMessage,
                         "server {} (term {}, {}) refused a message of server {}: {}; no correct "
                         "server sends that, even if the network delays or repeats it\n"
                         "so either the sender is wrong, or the receiver has misjudged the message",
                         server_.id, server_.memory.term, name_of(role_), event.from, what);
    }
    void operator()(const HistoryForked& event) {
        findings_.report(
            kRefusedMessage,
            "server {} (term {}, {}) stops, because entry {} of term {} at server {} excludes its "
            "own entry {} of term {}; only disks that were restored from a copy can cause this",
            server_.id, server_.memory.term, name_of(role_), event.there, event.there_term,
            event.leader, event.here, event.here_term);
    }
    void operator()(const EntriesLost& event) {
        if (!event.acknowledged && server_.disk.hard_state.unproven) return;
        findings_.report(
            kRefusedMessage,
            "server {} (term {}) finds that it has lost entries up to {}, which it has "
            "acknowledged to server {}; only disks that were restored from a copy can cause this",
            server_.id, server_.memory.term, event.acknowledged, event.leader);
    }
    template <class Other>
    void operator()(const Other&) {}

 private:
    void enter(Role next) {
        if (!edge_allowed(role_, next, asked_, server_.memory.vote == server_.id)) {
            findings_.report(kRoleEdges,
                             "server {} changed from {} to {} (its term before the step was {})",
                             server_.id, name_of(role_), name_of(next), server_.memory.term);
        }
        role_ = next;
    }
    void may_campaign();
    void has_pre_votes(Term term);

    Shadow& shadow_;
    Findings& findings_;
    ServerShadow& server_;
    const Observation& now_;
    const bool asked_;  // by its leader, with TimeoutNow
    Role role_;
    bool stepped_down_ = false;
};

void RoleWalk::may_campaign() {
    // A server that was created again cannot know that before its pre-votes.
    const bool asks_first = role_ == Role::PreCandidate && server_.disk.hard_state.unproven;
    if (!shadow_.has_joined(server_) && !asks_first) {
        findings_.report(kVoteTruth,
                         "server {} is {} (term {}), but its disk was wiped, and it does not have "
                         "all entries that were committed by then, up to index {}",
                         server_.id, name_of(role_), now_.current_term,
                         server_.disk.chosen_when_new);
    }
    if (shadow_.may_win(server_)) return;
    const ConfigurationId id = shadow_.tree[server_.memory.log.last()].configuration;
    findings_.report(kCandidacy,
                     "server {} is {} (term {}), but it is not a voter that may lead in {}, the "
                     "configuration at index {} of its log",
                     server_.id, name_of(role_), now_.current_term,
                     shadow_.configuration_of(server_).to_string(), shadow_.tree.index_of(id));
}

void RoleWalk::has_pre_votes(Term term) {
    const std::vector<ServerId>* granted = server_.pre_votes.find(term);
    const auto would_vote = [&](const ServerShadow& voter) {
        return voter.id == server_.id || (granted != nullptr && contains(*granted, voter.id));
    };
    const Configuration& configuration = shadow_.configuration_of(server_);
    if (shadow_.majority(configuration, would_vote)) return;
    findings_.report(kCandidacy, "server {} campaigns in term {}, but has pre-votes only from {}",
                     server_.id, term, shadow_.who(configuration, would_vote));
}

void RoleWalk::operator()(const SteppedDown& event) {
    stepped_down_ = true;
    if (role_ != Role::Leader || event.term != server_.memory.term) {
        findings_.report(
            kRoleEdges,
            "server {} reports that it stepped down as leader of term {}, but it was {} in term {}",
            server_.id, event.term, name_of(role_), server_.memory.term);
        return;
    }
    bool true_reason =
        (now_.current_term > event.term) == (event.reason == StepDownReason::HigherTerm);
    if (event.reason == StepDownReason::WriteFailed) {
        true_reason &= std::holds_alternative<WriteFailed>(*now_.input);
    } else if (event.reason == StepDownReason::DiskStalled) {
        true_reason &= server_.disk.unsynced_count > 0;
    } else if (event.reason == StepDownReason::Removed) {
        const EntryId last = server_.memory.log.last();
        true_reason &=
            shadow_.tree.index_of(shadow_.tree[last].configuration) <= now_.commit_index &&
            !votes_in(shadow_.configuration_of(server_), server_.id);
    }
    if (true_reason) return;
    findings_.report(kRoleEdges,
                     "server {} reports that it stepped down as leader of term {} because of {}, "
                     "but that is not true (its term is now {}, its commit index {})",
                     server_.id, event.term, name_of(event.reason), now_.current_term,
                     now_.commit_index);
}

}  // namespace

void role_edges(Shadow& shadow, Findings& findings, ServerShadow& server, const Observation& now) {
    RoleWalk walk(shadow, findings, server, now);
    for (const Event& event : now.output->events) std::visit(walk, event);
    if (walk.role() != now.role) {
        findings.report(kRoleEdges,
                        "server {} is {} in term {} after the step, but was {} in term {}, and its "
                        "events lead to {}",
                        server.id, name_of(now.role), now.current_term, name_of(server.memory.role),
                        server.memory.term, name_of(walk.role()));
    }
    if (server.memory.role == Role::Leader && now.role != Role::Leader && !walk.stepped_down()) {
        findings.report(kRoleEdges, "server {} no longer leads term {} and does not report why",
                        server.id, server.memory.term);
    }
    if (now.role == Role::Leader && server.memory.role == Role::Leader &&
        now.current_term != server.memory.term) {
        findings.report(kRoleEdges,
                        "server {} led term {} and now leads term {} without an election",
                        server.id, server.memory.term, now.current_term);
    }
    // Thesis 9.6: a pre-vote does not change the server's term or vote.
    const bool moved =
        now.current_term != server.memory.term || now.voted_for != server.memory.vote;
    if (now.role == Role::PreCandidate && moved) {
        findings.report(kRoleEdges,
                        "server {} becomes pre-candidate and changes from term {}, vote {} to term "
                        "{}, vote {}; a pre-vote must change neither",
                        server.id, server.memory.term, server.memory.vote, now.current_term,
                        now.voted_for);
    }
}

bool leader_is_fresh(const Shadow& shadow, const ServerShadow& server, ServerId other) {
    const auto& heard = server.memory.heard_leader;
    if (!heard.term || heard.term != server.memory.term || server.memory.role != Role::Follower)
        return false;
    if (server.memory.local_time - heard.at >= server.options.election_timeout_min) return false;
    const LeadershipRecord* leadership = shadow.leaderships.find(server.memory.term);
    return leadership != nullptr && leadership->server != other;
}

void leader_stickiness(Shadow& shadow, Findings& findings, ServerShadow& server,
                       const Observation& now) {
    const Recv* recv = received(now);
    if (recv == nullptr) return;
    if (const auto* vote = std::get_if<RequestVote>(&recv->message)) {
        const bool adopted =
            now.current_term > server.memory.term && now.current_term == vote->term;
        if (vote->transfer || !adopted || !leader_is_fresh(shadow, server, recv->from)) return;
        const bool member = is_member_of(shadow.choosing_configuration(), recv->from);
        findings.report(kStickiness,
                        "server {} adopts term {} from a RequestVote of server {}{}, although it "
                        "heard the leader of term {} {} ago by its own clock",
                        server.id, now.current_term, recv->from,
                        member ? "" : ", which is not a member", server.memory.term,
                        rounded(server.memory.local_time - server.memory.heard_leader.at));
        return;
    }
    const auto* append = std::get_if<AppendEntries>(&recv->message);
    const auto* snapshot = std::get_if<InstallSnapshot>(&recv->message);
    if (append == nullptr && snapshot == nullptr) return;
    const Term term = append != nullptr ? append->term : snapshot->term;
    if (term != now.current_term || now.role != Role::Follower) return;
    for (const Event& event : now.output->events) {
        if (std::holds_alternative<Refused>(event)) return;
    }
    server.memory.heard_leader = {term, server.memory.local_time};
}

void part_received(const Shadow& shadow, Findings& findings, ServerShadow& server,
                   const Observation& now) {
    const ServerId from = std::get<Receiving>(*now.input).from;
    const auto answers = [](const Send& send) {
        return std::holds_alternative<AppendEntriesReply>(send.message);
    };
    if (std::ranges::none_of(now.output->sends, answers)) return;
    const LeadershipRecord* leadership = shadow.leaderships.find(now.current_term);
    if (leadership != nullptr && leadership->server == from && now.role == Role::Follower) {
        server.memory.heard_leader = {now.current_term, server.memory.local_time};
        return;
    }
    findings.report(
        kMessageTruth,
        "server {} (term {}) answers a part of a message of server {}, which is not its "
        "leader",
        server.id, now.current_term, from);
}

void later_terms_count(Findings& findings, const ServerShadow& server, const Observation& now) {
    const Recv* recv = received(now);
    if (recv == nullptr || server.memory.write_failed) return;
    const auto term_of_answer = []<class Kind>(const Kind& message) {
        constexpr bool kIsAnswer =
            std::is_same_v<Kind, PreVoteReply> || std::is_same_v<Kind, RequestVoteReply> ||
            std::is_same_v<Kind, AppendEntriesReply> || std::is_same_v<Kind, InstallSnapshotReply>;
        return kIsAnswer ? message.term : Term();
    };
    const Term term = visit_inline(term_of_answer, recv->message);
    if (term <= now.current_term) return;
    findings.report(
        kLaterTerm,
        "server {} ({}) stays in term {}, although server {} has answered it in term {}", server.id,
        name_of(now.role), now.current_term, recv->from, term);
}

}  // namespace wavetank::oracles
