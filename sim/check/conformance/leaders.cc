// Keeps what leaders know of their peers, by the messages alone, and checks what leaders do with
// that knowledge.
#include "sim/check/conformance/leaders.h"

#include <algorithm>
#include <utility>

#include "core/base/failed_check.h"
#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// After each answer the leader can try again. If this many tries fail, it is not by chance, even if
// half of the messages are lost.
constexpr uint32_t kAnswersMax = 100;

// RecentBytes counts bytes for less than this number of its periods.
constexpr int64_t kRecentPeriods = 3;

// For a server that has just been elected (core/raft/lease.cc).
std::optional<Instant> end_of_leases(const ServerStep& step) {
    const Duration lease = step.server.options.lease_duration;
    const Log& log = *step.now.log;
    const LogIndex newest = log.last_index().previous();
    if (lease.nanos == 0 || !newest) return std::nullopt;
    if (!step.now.clock.bounded()) return step.server.memory.local_time + lease * 2;
    const bool known = newest == log.base().index || log.in_memory(newest);
    const ClockReading appended = known ? log.base_at(newest).clock : step.now.clock;
    const Instant now = step.now.clock.latest();
    return (appended.bounded() ? std::min(now, appended.latest()) : now) + lease;
}

// How long it must still wait for that.
Duration time_until(Instant leases_end, const ServerStep& step) {
    const ClockReading& clock = step.now.clock;
    const Instant now = clock.bounded() ? clock.earliest() : step.server.memory.local_time;
    return leases_end - now + nanoseconds(1);
}

// Requires that the leader has this entry in memory.
Duration age_of(const ServerStep& step, LogIndex index) {
    return saturated_difference(saturated(step.now.clock.local, step.now.log_clock_ahead),
                                step.now.log->entry_at(index).time);
}

bool is_young(const ServerStep& step, LogIndex index) {
    return step.now.log->in_memory(index) &&
           age_of(step, index) < step.server.options.election_timeout_max;
}

Duration at_least_usual(Duration patience, const Options& options) {
    return std::max(patience, options.election_timeout_max * kTimeoutsPerMessage);
}

// An acknowledgement of new entries is useless if it is both late and small.
bool is_useful_news(const ServerStep& step, LogIndex before, LogIndex match, Duration age_max) {
    if (!step.now.log->in_memory(match.next()) || age_of(step, match.next()) < age_max) return true;
    const uint64_t size = step.now.log->entry_at(match.next()).payload.size();
    return (match.value() - before.value()) * size >= 512;
}

}  // namespace

Instant LeaderOracle::majority_answered(const ServerShadow& server, const Leader& leader) const {
    const Configuration& members = shadow_.configuration_of(server);
    const bool one_of_two = members.two_voters() && votes_in(members, server.id);
    const Duration limit = at_least_usual(patience_[server].limit, server.options);
    return reached_by_majority(members, server.memory.local_time, [&](ServerId id) {
        if (id == server.id) return server.memory.local_time;
        const Peer& known = peer(leader, id);
        return known.votes || one_of_two
                   ? std::min(known.heard, known.kept_up + limit)
                   : server.memory.local_time - server.options.election_timeout_min;
    });
}

Instant LeaderOracle::majority_heard(const ServerShadow& server) const {
    const Leader& leader = leaders_[server];
    CHECK_CORE(leader.term);
    return std::max(majority_answered(server, leader), leader.configured);
}

bool LeaderOracle::is_confirmed(const ServerShadow& server, uint64_t round) const {
    const Leader& leader = leaders_[server];
    return shadow_.majority(shadow_.configuration_of(server), [&](const ServerShadow& voter) {
        const Peer& known = leader.peers[voter.position];
        return voter.id == server.id || (known.votes && known.round >= round);
    });
}

bool LeaderOracle::may_refuse_commands(const ServerStep& step, uint64_t bytes) const {
    const uint64_t uncommitted = step.now.uncommitted_bytes;
    const uint64_t entries =
        step.server.memory.log.last_index().value() - step.before.commit.value();
    return entries > step.server.options.open_proposals_max ||
           leaders_[step.server].transfer.ticket != 0 ||
           (uncommitted > 0 && uncommitted + bytes > step.server.options.uncommitted_bytes_max);
}

void LeaderOracle::on_send(const ServerShadow& from, const ServerShadow& to, const Send& send) {
    Leader& leader = leaders_[from];
    if (!leader.term) return;
    Peer& peer = leader.peers[to.position];
    if (const auto* append = std::get_if<AppendEntries>(&send.message)) {
        const uint64_t count = std::max(append->entries.size(), send.entries_to_fetch);
        judge_recipient(from, leader, send.to);
        if (append->gives_vote != 0) judge_returned_vote(from, leader, to);
        if (peer.goes_back && append->prev_log_index > peer.agrees_to) {
            findings_.report(kLeaderWork,
                             "server {}, leader of term {}, sends server {} entries after index "
                             "{}, although their logs agree only up to {}",
                             from.id, leader.term, send.to, append->prev_log_index, peer.agrees_to);
        }
        peer.goes_back = false;
        peer.agrees_to = LogIndex();
        peer.prev = append->prev_log_index;
        peer.epoch = append->epoch;
        if (count > 0) peer.sent = std::max(peer.sent, append->prev_log_index.plus(count));
        // The peer would take these entries. A full queue or a changed byte may keep them from it,
        // while heartbeats still arrive.
        if (count > 0 && peer.answers > kAnswersMax / 2) {
            const LogIndex agreed = to.memory.log.agreement(from.memory.log);
            if (peer.prev <= agreed && agreed < peer.prev.plus(count)) peer.answers = 0;
        }
    } else if (const auto* snapshot = std::get_if<InstallSnapshot>(&send.message)) {
        peer.epoch = snapshot->epoch;
        peer.goes_back = false;  // the snapshot makes the logs agree further
    }
}

// A leader goes on sending to removed members for an election timeout, so that they learn of their
// removal.
void LeaderOracle::judge_recipient(const ServerShadow& from, const Leader& leader, ServerId to) {
    if (!leader.all_told || is_member_of(shadow_.configuration_of(from), to)) return;
    const Duration since = from.memory.local_time - leader.configured;
    findings_.report(
        kLeaderWork,
        "server {}, leader of term {}, sends AppendEntries to server {}, which was removed {} ago",
        from.id, leader.term, to, rounded(since));
}

void LeaderOracle::on_match(const ServerShadow& server, const ServerShadow& known, LogIndex match) {
    Leader& leader = leaders_[server];
    if (leader.term) leader.match = Match{known.position, match};
}

// The leader begins anew with a peer whose answer newly says that it has no vote. That answer may
// be late, which the leader cannot know if the peer was removed and added again meanwhile.
void LeaderOracle::judge_lower_match(const ServerStep& step, const Leader& leader,
                                     const Match& before) {
    const ServerId id = shadow_.servers()[before.position].id;
    const LogIndex match = leader.peers[before.position].match;
    // A removed peer may have been added again in this turn, whose write is not known yet.
    const bool removed = !shadow_.tree[leader.configuration].configuration.contains(id);
    if (!match && (leader.hears_of_loss || removed)) return;
    findings_.report(
        kLeaderWork,
        "server {}, leader of term {}, lowers the match index of server {} from {} to {}",
        step.server.id, leader.term, id, before.index, match);
}

void LeaderOracle::begin_term(const ServerStep& step, Leader& leader) {
    const Instant now = step.server.memory.local_time;
    leader = Leader();
    leader.term = step.now.current_term;
    leader.configured = now;
    leader.leases_end = end_of_leases(step);
    leader.configuration = shadow_.tree[step.server.memory.log.last()].configuration;
    leader.peers.assign(shadow_.servers().size(), Peer());
    for (Peer& peer : leader.peers) peer.heard = peer.kept_up = now;
}

// The leader knows nothing of a server that joins, or joins again.
void LeaderOracle::take_configuration(const ServerStep& step, Leader& leader,
                                      ConfigurationId in_force) {
    const Configuration& before = shadow_.tree[leader.configuration].configuration;
    const Configuration& after = shadow_.tree[in_force].configuration;
    if (after.joint()) judge_new_voters(step, leader, after);
    for (const ServerId id : before.all()) {
        if (is_member_of(after, id)) continue;
        leader.departed.emplace_back(id, step.server.memory.local_time);
    }
    std::erase_if(leader.departed,
                  [&](const auto& gone) { return is_member_of(after, gone.first); });
    for (const ServerId id : after.all()) {
        const ServerShadow* known = shadow_.find_server(id);
        if (known == nullptr || is_member_of(before, id)) continue;
        Peer& peer = leader.peers[known->position];
        peer = Peer();
        peer.heard = peer.kept_up = step.server.memory.local_time;
    }
    leader.configuration = in_force;
    leader.configured = step.server.memory.local_time;
    leader.all_told = false;
    leader.may_be_idle = {0, leader.peers.size()};
}

// The messages of the previous step have been sent by now, so no peer may be waiting for entries.
void LeaderOracle::judge_idle_peers(const ServerStep& step, Leader& leader) {
    const auto [first, end] = std::exchange(leader.may_be_idle, {});
    for (std::size_t position = first; position < end; ++position) {
        const Peer& idle = leader.peers[position];
        const bool waits = idle.match >= idle.sent && idle.match < leader.last &&
                           idle.match.next() >= leader.in_memory_from;
        if (!waits) continue;
        const ServerId id = shadow_.servers()[position].id;
        const auto& members = shadow_.tree[leader.configuration].configuration.all();
        if (id == step.server.id || !contains_sorted(members, id)) continue;
        findings_.report(
            kLeaderWork,
            "server {}, leader of term {}, has a log up to index {}, but sends nothing more to "
            "server {}, which has acknowledged everything so far, up to index {}",
            step.server.id, leader.term, leader.last, id, idle.match);
    }
}

inline void LeaderOracle::take_answer(const ServerStep& step, Leader& leader,
                                      const Answer& answer) {
    const ServerShadow* from = shadow_.find_server(step.recv->from);
    if (from == nullptr || answer.term != leader.term || step.refused) return;
    if (!is_member_of(shadow_.tree[leader.configuration].configuration, from->id)) return;
    Peer& peer = leader.peers[from->position];
    if (!answer.only_term && answer.epoch != peer.epoch) return;
    const Options& options = step.server.options;
    const bool is_back = step.server.memory.local_time - peer.heard >= options.election_timeout_max;
    peer.heard = step.server.memory.local_time;
    const auto* entries = step.received<AppendEntriesReply>();
    if (is_back || answer.only_term || entries == nullptr || !peer.votes) peer.kept_up = peer.heard;
    if (answer.only_term) return;
    const bool confirms = peer.votes && answer.round > peer.round;
    if (confirms) peer.round = answer.round;
    const auto& sent = step.server.memory.round_sent;
    const uint64_t newest = sent.term == leader.term ? sent.round : 0;
    const Duration limit = at_least_usual(patience_[step.server].limit, options);
    const uint64_t open_max =
        16 + static_cast<uint64_t>(limit.nanos / options.heartbeat_interval.nanos);
    const bool has_all = entries != nullptr && entries->success &&
                         (answer.match == leader.last || is_young(step, answer.match.next()));
    if (answer.round == newest && (confirms || has_all)) {
        peer.kept_up = peer.heard;
    } else if (confirms && (answer.round + open_max >= newest ||
                            is_confirmed(step.server, newest - open_max))) {
        peer.kept_up = std::min(peer.heard, peer.kept_up + limit / 4);
    }
    if (answer.match > peer.match && step.leads_on) {
        findings_.report(kLeaderWork,
                         "server {}, leader of term {}, hears that server {} has its log up to "
                         "index {}, but keeps the match index {}",
                         step.server.id, leader.term, from->id, answer.match, peer.match);
    }
    const bool could = peer.match < leader.last && peer.match.next() >= leader.in_memory_from &&
                       from->disk.unsynced_count == 0;
    const Duration interval = step.server.options.heartbeat_interval;
    if (could && step.server.memory.local_time - peer.counted_at < interval) return;
    // An answer may have been sent long ago. While a peer stands still, or the leader's messages do
    // not reach it, such answers do not show that it could make progress.
    const auto& heard = from->memory.heard_leader;
    if (could && (heard.term != leader.term || heard.at == peer.heard_leader)) return;
    // Nor does it while the peer still receives older messages from the queue of a slow link.
    const bool rejects = entries != nullptr && !entries->success;
    const bool answers_older =
        rejects ? entries->rejected_index != peer.prev : answer.match < peer.prev;
    if (could && answers_older) return;
    peer.heard_leader = heard.at;
    peer.counted_at = step.server.memory.local_time;
    peer.answers = could ? peer.answers + 1 : 0;
    if (peer.answers <= kAnswersMax) return;
    peer.answers = 0;
    findings_.report(kLeaderWork,
                     "server {} has answered the leader of term {}, server {}, for {} heartbeat "
                     "intervals, but its log stays at index {}, and the leader's goes up to {}",
                     from->id, leader.term, step.server.id, uint64_t{kAnswersMax}, peer.match,
                     leader.last);
}

LogIndex LeaderOracle::held_by(const ServerShadow& server, const Leader& leader,
                               const ServerShadow& voter) const {
    if (voter.id == server.id) return durable_end(server);
    const Peer& known = leader.peers[voter.position];
    return known.votes ? known.match : LogIndex();
}

// An entry without a command must have a reason. It may be for a peer that has just lost its vote.
// Or it renews the lease for a read; then nothing else is under way.
void LeaderOracle::judge_empty_entry(const ServerStep& step, const Leader& leader) {
    const EntryTree::Node& newest = shadow_.tree[step.server.memory.log.last()];
    const EntryTree::Placed& members = shadow_.tree[newest.configuration];
    const bool repeats_members =
        newest.kind == EntryKind::Configuration &&
        members.configuration == shadow_.tree[members.before].configuration;
    if (newest.kind != EntryKind::Empty && !repeats_members) return;
    const bool reads =
        std::holds_alternative<Read>(*step.now.input) || step.received<ReadIndex>() != nullptr;
    const bool renews = step.server.options.lease_duration.nanos > 0 && step.now.clock.bounded() &&
                        reads && leader.last == step.before.commit && leader.transfer.ticket == 0;
    if ((renews && !repeats_members) || leader.hears_of_loss) return;
    findings_.report(
        kLeaderWork,
        "server {}, leader of term {}, appends entry {} without a command or a reason; "
        "its commit index is {}",
        step.server.id, leader.term, newest.index, step.before.commit);
}

// A commit may be followed by a configuration entry in the same step, which must not be subtracted.
void LeaderOracle::note_commit(const ServerStep& step, Leader& leader) {
    uint64_t bytes = leader.uncommitted_bytes - step.now.uncommitted_bytes;
    const LogIndex end = step.now.log->last_index().next();
    for (LogIndex index = leader.last.next(); index < end; index = index.next())
        bytes += step.now.log->in_memory(index) ? step.now.log->entry_at(index).payload.size() : 0;
    const Instant now = step.server.memory.local_time;
    const Duration period = step.server.options.election_timeout_min;
    if (leader.commits.empty() || now - leader.commits.back().first > period / 4) {
        std::erase_if(leader.commits, [&](const Commits& old) {
            return (now - old.last) / kRecentPeriods >= period;
        });
        leader.commits.push_back({.first = now, .last = now});
    }
    leader.commits.back().last = now;
    leader.commits.back().bytes += bytes;
}

void LeaderOracle::judge_backlog(const ServerStep& step, const Leader& leader) {
    const Options& options = step.server.options;
    const uint64_t small_burst = options.sizes.burst_bytes / kBurstsOfOldBacklog;
    if (leader.uncommitted_bytes <= small_burst) return;
    if (shadow_.tree[step.server.memory.log.last()].kind != EntryKind::Command) return;
    const Duration period = options.election_timeout_min;
    const Duration age = age_of(step, step.now.commit_index.next());
    uint64_t recent = 0;
    for (const Commits& commits : leader.commits) {
        const Duration since = step.server.memory.local_time - commits.last;
        if (since / kRecentPeriods < period) recent += commits.bytes;
    }
    const uint64_t burst = age > period ? small_burst : options.sizes.burst_bytes;
    if (leader.uncommitted_bytes <= recent + burst) return;
    findings_.report(kRefusals,
                     "server {}, leader of term {}, accepts a command although {} bytes are "
                     "uncommitted, the oldest for {}; it has lately committed {} bytes, and may "
                     "accept {} more",
                     step.server.id, leader.term, leader.uncommitted_bytes, rounded(age), recent,
                     burst);
}

// The leader commits exactly what a majority of the servers with a vote holds. Those without a vote
// follow any leader, so they do not count.
void LeaderOracle::judge_commit(const ServerStep& step, const Leader& leader) {
    const ServerShadow& server = step.server;
    const LogIndex commit = step.now.commit_index;
    const bool advances = commit > step.before.commit;
    const bool may_advance = leader.news && commit < server.memory.log.last_index();
    // Count first, and sort only if the commit index may be wrong.
    const Configuration& members = shadow_.tree[leader.configuration].configuration;
    const LogIndex own = durable_end(server);
    const auto end_at = [&](const ServerShadow& voter) {
        return voter.id == server.id ? own : held_by(server, leader, voter);
    };
    const auto majority_holds = [&](LogIndex index) {
        return shadow_.majority(members,
                                [&](const ServerShadow& voter) { return end_at(voter) >= index; });
    };
    const bool too_high = advances && !majority_holds(commit);
    if (!too_high && !(may_advance && majority_holds(commit.next()))) return;
    const LogIndex held =
        reached_by_majority(members, server.memory.log.last_index(),
                            [&](ServerId id) { return end_at(shadow_.server(id)); });
    if (advances && commit > held) {
        findings_.report(kCommitRule,
                         "server {}, leader of term {}, commits its log up to index {}, but a "
                         "majority of servers that have a vote holds it only up to index {}",
                         server.id, leader.term, commit, held);
    }
    const bool same_members =
        leader.configuration == shadow_.tree[server.memory.log.last()].configuration;
    if (!may_advance || !same_members) return;
    if (held <= commit || shadow_.tree[server.memory.log.at(held)].term != leader.term) return;
    // An earlier leader may still serve reads from its lease. The new leader commits nothing until
    // that lease has ended, and then at once.
    const Duration wait = leader.leases_end ? time_until(*leader.leases_end, step) : Duration{};
    if (wait.nanos > 0 && step.deadline <= server.memory.local_time + wait) return;
    findings_.report(kLeaderWork,
                     "server {}, leader of term {}, knows that a majority has its log up to index "
                     "{}, but its commit index stays {}",
                     server.id, leader.term, held, commit);
}

void LeaderOracle::judge_membership(const ServerStep& step) {
    const ServerShadow& server = step.server;
    const ConfigurationId in_force = shadow_.tree[server.memory.log.last()].configuration;
    if (shadow_.tree.index_of(in_force) > step.now.commit_index) return;
    const Configuration& members = shadow_.tree[in_force].configuration;
    if (members.joint()) {
        findings_.report(kLeaderWork,
                         "server {}, leader of term {}, has committed the joint configuration {}, "
                         "but does not append the final one",
                         server.id, step.now.current_term, members.to_string());
    }
    if (votes_in(members, server.id)) return;
    findings_.report(kQuorumCheck,
                     "server {} continues to lead term {}, although it is no voter in the "
                     "committed configuration {}",
                     server.id, step.now.current_term, members.to_string());
}

void LeaderOracle::judge_quorum(const ServerStep& step, const Leader& leader) {
    const ServerShadow& server = step.server;
    const Instant now = server.memory.local_time;
    const auto hears = [&](const ServerShadow& voter) {
        const Peer& known = leader.peers[voter.position];
        return voter.id == server.id ||
               (known.votes && now - known.kept_up < server.options.election_timeout_min);
    };
    if (shadow_.majority(shadow_.configuration_of(server), hears)) return;
    const Duration silence = now - majority_heard(server);
    if (silence < server.options.election_timeout_min + step.slack) return;
    findings_.report(
        kQuorumCheck,
        "server {} continues to lead term {}, although no majority has answered it for {}",
        server.id, leader.term, rounded(silence));
}

// The server stops leading in this step.
void LeaderOracle::judge_end(const ServerStep& step, const Leader& leader) {
    const ServerShadow& server = step.server;
    const Duration patience = server.options.election_timeout_min;
    for (const Event& event : step.now.output->events) {
        const auto* left = std::get_if<SteppedDown>(&event);
        if (left == nullptr) continue;
        const Duration silence = server.memory.local_time - majority_answered(server, leader);
        if (left->reason == StepDownReason::QuorumLost && silence < patience) {
            findings_.report(kQuorumCheck,
                             "server {} steps down from term {} because no majority answers, but a "
                             "majority answered {} ago; the limit is {}",
                             server.id, leader.term, rounded(silence), rounded(patience));
        }
        Patience& learned = patience_[server];
        const Duration limit = at_least_usual(learned.limit, server.options);
        const auto is_out_of_time = [&](ServerId id) {
            return peer(leader, id).heard - peer(leader, id).kept_up >= limit;
        };
        if (left->reason == StepDownReason::QuorumLost &&
            std::ranges::any_of(shadow_.configuration_of(server).all(), is_out_of_time)) {
            learned = {limit * 2, server.memory.local_time, {}};
        }
        const auto& sends = step.now.output->sends;
        const bool asks = std::any_of(sends.begin(), sends.end(), [](const Send& send) {
            return std::holds_alternative<TimeoutNow>(send.message);
        });
        const auto& voters = shadow_.configuration_of(server).voters();
        const bool has_successor = std::any_of(voters.begin(), voters.end(), [&](ServerId id) {
            return can_succeed(server, leader, id);
        });
        if (left->reason == StepDownReason::Removed && !asks && has_successor) {
            findings_.report(kLeaderWork,
                             "server {} steps down from term {} because it is no longer a voter, "
                             "but asks no other server to campaign",
                             server.id, leader.term);
        }
    }
}

// Followers that answer clients learn of a commit in the same step, and so do members that it
// removes.
void LeaderOracle::judge_told(const ServerStep& step, Leader& leader) {
    const ServerShadow& server = step.server;
    const Options& options = server.options;
    const bool answers_clients = options.forward_proposals || options.follower_reads;
    const auto tell = [&](ServerId id, const char* why) {
        if (id == server.id || step.sent<AppendEntries>(id) != nullptr) return;
        findings_.report(
            kLeaderWork,
            "server {}, leader of term {}, commits up to index {} and does not tell server {}, {}",
            server.id, leader.term, step.now.commit_index, id, why);
    };
    if (answers_clients) {
        for (const ServerId id : shadow_.configuration_of(server).all()) {
            tell(id, "which answers clients");
        }
    }
    const ConfigurationId in_force = shadow_.tree[server.memory.log.last()].configuration;
    if (shadow_.tree.index_of(in_force) > step.now.commit_index) return;
    // The leader tells removed members for this time only. It may have ended: learners leave with
    // the joint configuration, and the final one is committed later.
    for (const auto& [id, removed] : std::exchange(leader.departed, {})) {
        const bool patient = server.memory.local_time - removed < options.election_timeout_max;
        if (patient) tell(id, "which is no member any more");
    }
}

// Paper 5.3: the leader goes back at least to the index where the logs may agree. This is checked
// only for an answer to the newest message, because an older answer may be out of date.
void LeaderOracle::take_rejection(const ServerStep& step, Leader& leader,
                                  const AppendEntriesReply& reply) {
    const ServerShadow* from = shadow_.find_server(step.recv->from);
    if (from == nullptr || reply.term != leader.term || step.refused) return;
    Peer& peer = leader.peers[from->position];
    if (reply.epoch != peer.epoch || reply.rejected_index <= peer.match) return;
    // If the hint is after the rejected index, the peer's log begins there, and the leader goes
    // forward.
    const bool forward = reply.hint_index > reply.rejected_index;
    const LogIndex hint =
        forward ? reply.hint_index : std::min(reply.hint_index, reply.rejected_index.previous());
    // Several rejections can arrive before the leader sends again: in one turn, or while the peer
    // waits for a snapshot. It cannot know which was sent last, and may follow any of them.
    peer.agrees_to = std::max({peer.agrees_to, hint, peer.match});
    if (reply.rejected_index == peer.prev && !forward) peer.goes_back = true;
}

void LeaderOracle::take_part(const ServerStep& step, Leader& leader) {
    leader.peers[shadow_.server(step.part_from()).position].heard = step.server.memory.local_time;
}

void LeaderOracle::follow_patience(const ServerStep& step) {
    const Instant now = step.server.memory.local_time;
    if (step.server.memory.heard_leader.at != now) return;
    Patience& patience = patience_[step.server];
    if (step.part_from()) patience.took = now - patience.whole;
    if (step.received<AppendEntries>() == nullptr && step.received<InstallSnapshot>() == nullptr)
        return;
    const Duration least = step.server.options.election_timeout_max * kTimeoutsPerMessage;
    if (patience.limit == Duration()) patience.whole = now;  // the first one since its start
    const Duration took = std::min(patience.took, patience.limit);
    const Duration left = patience.limit - (now - patience.whole) / 100;
    patience = {std::max(left, took >= least ? took * 2 : least), now, {}};
}

inline void LeaderOracle::take_answers(const ServerStep& step, Leader& leader) {
    leader.news = step.handled && std::holds_alternative<Written>(*step.now.input) &&
                  durable_end(step.server) > step.before.commit;
    leader.hears_of_loss = false;
    if (leader.leases_end && has_committed(step, leader)) leader.leases_end.reset();
    if (leader.leases_end && step.woken()) leader.news = true;
    std::optional<Match> lowered_from;
    if (const std::optional<Match> match = std::exchange(leader.match, std::nullopt)) {
        const std::size_t position = match->position;
        Peer& peer = leader.peers[position];
        if (match->index != peer.match) {
            leader.may_be_idle = leader.may_be_idle.empty() ? Positions{position, position + 1}
                                                            : Positions{0, leader.peers.size()};
        }
        if (match->index > peer.match) {
            leader.news = match->index > step.before.commit;
            peer.answers = 0;
            peer.goes_back = false;
            const Duration limit =
                at_least_usual(patience_[step.server].limit, step.server.options);
            if (is_useful_news(step, peer.match, match->index, limit * 4))
                peer.kept_up = step.server.memory.local_time;
        }
        if (match->index < peer.match) lowered_from = Match{position, peer.match};
        peer.match = match->index;
    }
    if (const auto* entries = step.received<AppendEntriesReply>()) {
        const bool only_vote = take_vote(step, leader, *entries);
        if (lowered_from) judge_lower_match(step, leader, *lowered_from);
        if (only_vote) return;
        const LogIndex match = entries->success ? entries->match_index : LogIndex();
        take_answer(step, leader,
                    {entries->term, entries->epoch, match, entries->round, entries->only_term()});
        if (!entries->success) take_rejection(step, leader, *entries);
    } else if (const auto* snapshot = step.received<InstallSnapshotReply>()) {
        take_answer(step, leader, {snapshot->term, snapshot->epoch, LogIndex(), 0, false});
    }
}

inline bool LeaderOracle::has_requests(const ServerStep& step, const Leader& leader) {
    const Output& output = *step.now.output;
    return leader.transfer.ticket != 0 || leader.change.ticket != 0 || !output.transfers.empty() ||
           !output.changes.empty() || std::holds_alternative<Transfer>(*step.now.input) ||
           std::holds_alternative<ChangeMembers>(*step.now.input);
}

void LeaderOracle::follow(const ServerStep& step, Leader& leader) {
    if (leader.term && leader.term == step.before.term) {
        if (step.now.role == Role::Leader && !step.before.in_turn && !leader.may_be_idle.empty())
            judge_idle_peers(step, leader);
        take_answers(step, leader);
        if (step.leads_on) {
            if (leader.news || step.now.commit_index > step.before.commit)
                judge_commit(step, leader);
            if (step.now.commit_index > step.before.commit) note_commit(step, leader);
            if (step.server.memory.log.last_index() != leader.last) {
                judge_empty_entry(step, leader);
                judge_backlog(step, leader);
            }
        }
        if (has_requests(step, leader)) {
            judge_transfer(step, leader);
            judge_change(step, leader);
        }
    }
    if (step.now.role != Role::Leader) {
        if (leader.term) judge_end(step, leader);
        leader.term = Term();
        return;
    }
    if (leader.term != step.now.current_term) begin_term(step, leader);
    const ConfigurationId in_force = shadow_.tree[step.server.memory.log.last()].configuration;
    if (in_force != leader.configuration) take_configuration(step, leader, in_force);
    // With the first heartbeat after that time, the leader stops sending to removed members.
    const Options& options = step.server.options;
    const Duration telling = options.election_timeout_max + options.heartbeat_interval;
    if (step.woken() && step.server.memory.local_time - leader.configured >= telling) {
        leader.all_told = true;
    }
    if (step.woken() && step.leads_on) judge_quorum(step, leader);
    leader.committed |= step.now.commit_index > step.before.commit && step.leads_on;
    if (step.now.drained() && std::exchange(leader.committed, false)) {
        judge_membership(step);
        judge_told(step, leader);
    }
    const LogIndex last = step.server.memory.log.last_index();
    if (last != leader.last || step.now.log->in_memory_from() != leader.in_memory_from) {
        leader.may_be_idle = {0, leader.peers.size()};
    }
    leader.last = last;
    leader.uncommitted_bytes = step.now.uncommitted_bytes;
    leader.in_memory_from = step.now.log->in_memory_from();
}

}  // namespace wavetank
