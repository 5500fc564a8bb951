// Finds out when each timeout began, by the messages and actions of the server.
#include "sim/check/conformance/timers.h"

#include <algorithm>
#include <utility>

#include "core/base/inlining.h"
#include "core/base/text.h"
#include "core/raft/slack.h"
#include "sim/check/safety/elections.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// The same random time this often in a row is not a coincidence: the chance for each repetition is
// one in a million at most.
constexpr uint32_t kSameDrawsMax = 3;
// The draws between two starts of a server are not independent: one in a hundred such series stays
// out of a third of the range for this long. So only several series together show a narrow range.
constexpr uint32_t kManyDraws = 100;
constexpr uint32_t kSeriesMin = 5;
constexpr Duration kWideEnough = milliseconds(1);

WAVETANK_RARE std::string timer_of(const ServerStep& step) {
    if (step.deadline == Instant::never()) return "not set";
    return "set to " + rounded(step.deadline - step.server.memory.local_time);
}

}  // namespace

bool TimerOracle::must_campaign(const ServerShadow& server) const {
    return may_vote(server) && shadow_.may_win(server);
}

void TimerOracle::begin_timeout(const ServerStep& step, Timers& timers, const char* with) {
    const Options& options = step.server.options;
    // A server of low priority waits longer. The extra time is halved after each timeout without a
    // leader.
    const int64_t levels = Options::kPriorityMax - options.priority;
    const Duration handicap{(options.election_timeout_min * levels).nanos >>
                            std::min(timers.fruitless, 62U)};
    timers.began_with = with;
    timers.waits_for_disk = false;
    timers.since = step.server.memory.local_time;
    timers.least = options.election_timeout_min + handicap;
    timers.most = options.election_timeout_max + handicap + step.slack * kSlacksPerTimeoutMax;
}

// True if a message that was processed or sent in this step restarts the timeout. The events are
// handled separately.
inline bool TimerOracle::restarts_timeout(const ServerStep& step) const {
    const ServerShadow& server = step.server;
    if (const auto* asked = step.received<RequestVote>()) {
        // A vote that is granted, or granted again.
        const Campaign campaign{asked->last_log_index, asked->last_log_term, 0, asked->two_voters};
        return asked->term == step.now.current_term && step.now.voted_for == step.recv->from &&
               oracles::is_up_to_date(shadow_, server, campaign);
    }
    // The timeouts of a candidate and of a voter begin again when the vote is durable, and they
    // send their message.
    return std::ranges::any_of(step.now.output->sends, [&](const Send& send) {
        const auto* vote = std::get_if<RequestVoteReply>(&send.message);
        return vote != nullptr ? vote->granted
                               : step.now.role == Role::Candidate &&
                                     std::holds_alternative<RequestVote>(send.message);
    });
}

void TimerOracle::follow_events(const ServerStep& step, Timers& timers) {
    const ServerShadow& server = step.server;
    for (const Event& event : step.now.output->events) {
        if (std::holds_alternative<BecamePreCandidate>(event)) {
            const Duration waited = server.memory.local_time - timers.since;
            if (waited < timers.least) {
                findings_.report(kElectionTimeout,
                                 "server {} (term {}) campaigns {} after it has {}; it must wait "
                                 "at least {}",
                                 server.id, step.now.current_term, rounded(waited),
                                 timers.began_with, rounded(timers.least));
            }
            if (timers.disk_stalls(server)) {
                findings_.report(
                    kElectionTimeout,
                    "server {} (term {}) campaigns, although its disk has finished no write for {}",
                    server.id, step.now.current_term,
                    rounded(server.memory.local_time - timers.disk_moved));
            }
            ++timers.fruitless;
            timers.pre_votes.clear();
            begin_timeout(step, timers, "asked for pre-votes");
        } else if (std::holds_alternative<BecameFollower>(event)) {
            timers.campaign = Term();
        } else if (const auto* began = std::get_if<BecameCandidate>(&event)) {
            timers.campaign = began->term;
            timers.votes.clear();
            begin_timeout(step, timers, "become a candidate");
        } else if (std::holds_alternative<BecameLeader>(event)) {
            timers.fruitless = 0;
            timers.heartbeat = timers.disk_moved = server.memory.local_time;
            timers.heartbeat_due = true;
        } else if (std::holds_alternative<SteppedDown>(event)) {
            begin_timeout(step, timers, "stepped down");
        }
    }
}

void TimerOracle::count_votes(const ServerStep& step, Timers& timers) {
    const auto* vote = step.received<RequestVoteReply>();
    const auto* pre_vote = step.received<PreVoteReply>();
    if (vote == nullptr && pre_vote == nullptr) return;
    const Campaign* campaign = step.server.campaigns.find(step.before.term);
    const bool counts =
        (vote != nullptr && timers.campaign == step.before.term && vote->term == step.before.term &&
         (!vote->granted || (campaign != nullptr && campaign->start == vote->start))) ||
        (pre_vote != nullptr && step.before.role == Role::PreCandidate &&
         pre_vote->term <= step.before.term && pre_vote->campaign_term == step.before.term.next());
    if (!counts) return;
    // Only the newest answer of a voter counts.
    const ServerId from = step.recv->from;
    std::vector<ServerId>& voters = vote != nullptr ? timers.votes : timers.pre_votes;
    std::erase(voters, from);
    const bool granted = vote != nullptr ? vote->granted : pre_vote->granted;
    if (granted) voters.push_back(from);
    if (!granted || step.now.role != step.before.role) return;
    if (pre_vote != nullptr && step.server.disk.hard_state.unproven) return;  // it waits for all
    const auto votes = [&](const ServerShadow& voter) {
        return voter.id == step.server.id || contains(voters, voter.id);
    };
    const Configuration& members = shadow_.configuration_of(step.server);
    const bool are_too_few = voters.size() + 1 <= members.voters().size() / 2;
    if (are_too_few || !shadow_.majority(members, votes)) return;
    findings_.report(
        kElectionTimeout, "server {} stays {} in term {}, although it has the votes of {}",
        step.server.id, name_of(step.now.role), step.now.current_term, shadow_.who(members, votes));
}

void TimerOracle::judge_randomness(const ServerStep& step, Timers& timers) {
    const Options& options = step.server.options;
    const Duration drawn = step.deadline - (timers.since + timers.least);
    if (drawn.nanos <= 0 || step.slack > Duration{} ||
        options.election_timeout_max - options.election_timeout_min < kWideEnough) {
        return;
    }
    const Duration third = (options.election_timeout_max - options.election_timeout_min) / 3;
    has_short_ |= drawn < third;
    has_long_ |= drawn >= third * 2;
    if (++timers.draws == kManyDraws && ++starts_with_many_draws_ == kSeriesMin &&
        !(has_short_ && has_long_)) {
        findings_.report(kElectionTimeout,
                         "server {} and others have drawn {} election timeouts, and none is in the "
                         "{} third of their range",
                         step.server.id, uint64_t{kManyDraws} * kSeriesMin,
                         has_short_ ? "last" : "first");
    }
    timers.drawn_again = drawn == timers.drawn ? timers.drawn_again + 1 : 0;
    timers.drawn = drawn;
    if (timers.drawn_again != kSameDrawsMax) return;
    findings_.report(kElectionTimeout,
                     "server {} has chosen the same random election timeout {} times in a row",
                     step.server.id, uint64_t{kSameDrawsMax} + 1);
}

void TimerOracle::judge_without_leader(const ServerStep& step) {
    for (const Send& send : step.now.output->sends) {
        const bool asks = std::holds_alternative<ForwardProposal>(send.message) ||
                          std::holds_alternative<ReadIndex>(send.message);
        if (!asks) continue;
        findings_.report(kElectionTimeout,
                         "server {} (term {}) still passes requests to server {}, although it has "
                         "heard no leader for an election timeout",
                         step.server.id, step.now.current_term, send.to);
    }
}

inline void TimerOracle::judge_follower(const ServerStep& step, Timers& timers, bool forwards) {
    const ServerShadow& server = step.server;
    const auto& heard = server.memory.heard_leader;
    const bool hears = step.handled && heard.term == step.now.current_term &&
                       heard.at == server.memory.local_time &&
                       (step.received<AppendEntries>() != nullptr ||
                        step.received<InstallSnapshot>() != nullptr || step.part_from());
    if (hears) {
        timers.fruitless = 0;
        timers.leader_is_silent = false;
    }
    if (timers.leader_is_silent) judge_without_leader(step);
    if (hears || restarts_timeout(step)) {
        const bool later = timers.since < server.memory.local_time;
        const bool votes = step.now.role != Role::Candidate;
        begin_timeout(step, timers,
                      hears   ? "heard its leader"
                      : votes ? "granted its vote"
                              : "sent RequestVote");
        timers.has_drawn |= hears && later;
    }
    // The timer of a forwarded request may come first.
    if (step.now.drained() && std::exchange(timers.has_drawn, false) && !forwards) {
        judge_randomness(step, timers);
    }
    if (step.woken() && server.memory.local_time >= timers.since + timers.least) {
        const bool writes = timers.written < timers.issued ||
                            server.disk.hard_state.current_term < step.now.current_term ||
                            server.disk.hard_state.voted_for != step.now.voted_for;
        timers.waits_for_disk |= writes && !knows_durable(server, LogIndex());
    }
    const Instant latest = timers.since + timers.most;
    const bool late = step.woken() && server.memory.local_time >= latest;
    if (!late && step.deadline <= latest) return;
    if (!must_campaign(server)) {
        if (!step.woken()) return;
        const bool waits = timers.waits_for_disk || timers.disk_stalls(server);
        begin_timeout(step, timers, "let a timeout pass");
        // The open write may give it its vote back. Then the campaign only waits for that.
        if (waits && !may_vote(server)) timers.least = {};
        timers.leader_is_silent = true;
        return;
    }
    if (timers.waits_for_disk || timers.disk_stalls(server)) {
        timers.leader_is_silent |= step.woken();
        return;
    }
    findings_.report(
        kElectionTimeout,
        "server {} ({}, term {}) has heard no leader for {}, since it has {}, and its timer is "
        "{}; it must campaign after {} at the latest",
        server.id, name_of(step.now.role), step.now.current_term,
        rounded(server.memory.local_time - timers.since), timers.began_with, timer_of(step),
        rounded(timers.most));
}

void TimerOracle::judge_heartbeat(const ServerStep& step) {
    for (const ServerId id : shadow_.configuration_of(step.server).all()) {
        if (id == step.server.id || step.sent<AppendEntries>(id) != nullptr) continue;
        findings_.report(
            kHeartbeats,
            "server {}, leader of term {}, sends no heartbeat to server {}, although one is due",
            step.server.id, step.now.current_term, id);
    }
}

inline void TimerOracle::judge_leader(const ServerStep& step, Timers& timers) {
    const ServerShadow& server = step.server;
    const Duration interval = server.options.heartbeat_interval;
    if (step.woken() && server.memory.local_time >= timers.heartbeat + interval) {
        timers.heartbeat = server.memory.local_time;
        timers.heartbeat_due = true;
    }
    if (step.now.drained() && std::exchange(timers.heartbeat_due, false)) judge_heartbeat(step);
    if (step.deadline <= timers.heartbeat + interval) return;
    findings_.report(
        kHeartbeats,
        "server {}, leader of term {}, has a timer that is {}, but its heartbeat interval is {}",
        server.id, step.now.current_term, timer_of(step), rounded(interval));
}

void TimerOracle::judge_disk(const ServerStep& step, const Timers& timers) {
    const ServerShadow& server = step.server;
    const Duration usual = server.options.election_timeout_max;
    const Duration limit = timers.last_write >= usual ? usual * 2 : usual;
    const Duration latest = timers.slowest_write >= usual ? timers.slowest_write * 2 : usual;
    const Duration still = server.memory.local_time - timers.disk_moved;
    const bool writes = step.now.output->write.id != WriteId();
    const bool busy = server.disk.unsynced_count > (writes ? 1U : 0U);
    if (step.leads_on && step.woken() && busy && still >= latest + step.slack) {
        findings_.report(
            kQuorumCheck,
            "server {} continues to lead term {}, although its disk has finished no write for {}",
            server.id, step.now.current_term, rounded(still));
    }
    for (const Event& event : step.now.output->events) {
        const auto* left = std::get_if<SteppedDown>(&event);
        if (left == nullptr || left->reason != StepDownReason::DiskStalled || still >= limit) {
            continue;
        }
        findings_.report(kQuorumCheck,
                         "server {} steps down from term {} because its disk does not respond, but "
                         "it finished a write {} ago; the limit is {}",
                         server.id, left->term, rounded(still), rounded(limit));
    }
}

void TimerOracle::on_step(const ServerStep& step, bool forwards) {
    Timers& timers = timers_[step.server];
    if (!timers.running) {
        timers.running = true;
        begin_timeout(step, timers, "started");
    }
    const Instant now = step.server.memory.local_time;
    if (const auto* done = step.handled ? std::get_if<Written>(step.now.input) : nullptr) {
        if (std::exchange(timers.waits_for_disk, false) || timers.disk_stalls(step.server))
            timers.most = std::max(timers.most, now - timers.since);
        if (done->upto > timers.written) timers.last_write = now - timers.disk_moved;
        timers.slowest_write = std::max(timers.slowest_write, timers.last_write);
        timers.written = std::max(timers.written, done->upto);
        timers.disk_moved = now;
    }
    if (step.before.role == Role::Candidate || step.before.role == Role::PreCandidate) {
        count_votes(step, timers);
    }
    if (!step.only_commit_events) follow_events(step, timers);
    if (step.now.role == Role::Leader) {
        judge_leader(step, timers);
    } else {
        judge_follower(step, timers, forwards);
    }
    if (step.woken() || !step.only_commit_events) judge_disk(step, timers);
    if (!step.now.output->write.id) return;
    if (timers.written >= timers.issued) timers.disk_moved = now;
    timers.issued = step.now.output->write.id;
}

}  // namespace wavetank
