// Collects the reasons for a broadcast from the inputs, and compares them with the next drain.
#include "sim/check/conformance/broadcasts.h"

#include <algorithm>
#include <utility>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {

bool BroadcastOracle::has_committed(const ServerStep& step, LogIndex commit) const {
    return shadow_.tree[step.server.memory.log.at(commit)].term == step.now.current_term;
}

void BroadcastOracle::take_commit(const ServerStep& step, Leader& leader) {
    const Options& options = step.server.options;
    const bool of_members = shadow_.tree.index_of(step.before.configuration) > step.before.commit ||
                            shadow_.tree[step.before.configuration].configuration.joint();
    leader.may_broadcast |=
        options.forward_proposals || options.follower_reads || leader.lost_votes || of_members;
    if (std::exchange(leader.early_reads, false)) {
        leader.may_begin_round = leader.must_begin_round = true;
    }
}

void BroadcastOracle::judge_lease(const ServerStep& step, const Leader& leader, bool by_lease) {
    const ServerShadow& server = step.server;
    const ClockReading& clock = step.now.clock;
    const bool renews = server.memory.log.last() != step.before.last;
    const LogIndex commit = step.now.commit_index;
    const Log& log = *step.now.log;
    const bool may_have = clock.bounded() && !leaders_.transfers(step);
    const bool known = server.memory.gives_lease(leader.term, commit) &&
                       (commit == log.base().index || log.in_memory(commit));
    const ClockReading appended =
        known ? step.now.by_own_clock(log.base_at(commit).clock) : ClockReading();
    const Duration left = may_have && known && appended.bounded()
                              ? appended.earliest() + server.options.lease_duration - clock.latest()
                              : Duration{};
    if (left.nanos > 0 && (!by_lease || renews)) {
        findings_.report(kLeaseUse,
                         "server {}, leader of term {}, {} for a read, although its lease lasts "
                         "for another {}",
                         server.id, leader.term, by_lease ? "appends an entry" : "asks a majority",
                         rounded(left));
    }
    const bool idle = shadow_.tree[step.before.last].index == commit;
    if (by_lease || !may_have || !idle || renews) return;
    findings_.report(kLeaseUse,
                     "server {}, leader of term {}, gets a read and does not renew its lease, "
                     "although the lease is over and its whole log is committed",
                     server.id, leader.term);
}

void BroadcastOracle::take_read(const ServerStep& step, Leader& leader, bool by_lease,
                                bool refused) {
    if (refused) return;
    if (!has_committed(step, step.now.commit_index)) {
        leader.early_reads = true;
        return;
    }
    if (step.server.options.lease_duration.nanos > 0) judge_lease(step, leader, by_lease);
    if (!by_lease) leader.may_begin_round = leader.must_begin_round = true;
}

void BroadcastOracle::judge_messages(const ServerStep& step, Leader& leader) {
    const ServerId own = step.server.id;
    // A round with a heartbeat shows whether the answers of such a peer are recent.
    const auto has_peer_behind = [&] {
        if (!step.leads_on) return false;
        return std::ranges::any_of(shadow_.configuration_of(step.server).all(), [&](ServerId id) {
            return id != own && shadow_.find_server(id) != nullptr &&
                   leaders_.match_of(step.server, id) < step.server.memory.log.last_index();
        });
    };
    bool begins_round = false;
    ServerId served;  // by the last AppendEntries
    for (const Send& send : step.now.output->sends) {
        const auto* append = std::get_if<AppendEntries>(&send.message);
        if (append == nullptr) continue;
        if (append->round > std::exchange(leader.round, append->round)) {
            begins_round = true;
            if (!leader.may_begin_round && !(leader.may_broadcast && has_peer_behind())) {
                findings_.report(
                    kBroadcasts,
                    "server {}, leader of term {}, begins ReadIndex round {}, although "
                    "no read has come since the last one",
                    own, leader.term, append->round);
            }
        }
        const bool empty = append->entries.empty() && send.entries_to_fetch == 0;
        const bool needless = send.to == served || (!leader.may_broadcast && !begins_round);
        if (empty && needless && append->gives_vote == 0) {
            findings_.report(kBroadcasts,
                             "server {}, leader of term {}, sends server {} AppendEntries without "
                             "entries or news; its next heartbeat is due in {}",
                             own, leader.term, send.to,
                             rounded(leader.heartbeat - step.server.memory.local_time));
        }
        served = append->gives_vote == 0 ? send.to : ServerId();
    }
    leader.may_broadcast = false;
    // While 16 rounds are open, the next one may wait for a message to all.
    if (leader.must_begin_round && !begins_round && leader.round >= 16 &&
        !leaders_.is_confirmed(step.server, leader.round - 15)) {
        return;
    }
    if (served) leader.may_begin_round = false;
    if (!std::exchange(leader.must_begin_round, false) || begins_round) return;
    const auto& members = shadow_.configuration_of(step.server).all();
    if (std::all_of(members.begin(), members.end(), [&](ServerId id) { return id == own; })) return;
    findings_.report(kBroadcasts,
                     "server {}, leader of term {}, has a read to confirm, but begins no ReadIndex "
                     "round after round {}",
                     own, leader.term, leader.round);
}

void BroadcastOracle::on_step(const ServerStep& step) {
    const ServerShadow& server = step.server;
    const Instant now = server.memory.local_time;
    Leader& leader = servers_[server];
    if (leader.term != step.now.current_term) {
        leader = {.term = step.now.current_term, .heartbeat = now};
    }
    if (!step.leads_on || (step.woken() && now >= leader.heartbeat)) {
        leader.heartbeat = now + server.options.heartbeat_interval;
        leader.may_broadcast = true;
    }
    const Output& output = *step.now.output;
    if (const auto* reply = step.received<AppendEntriesReply>()) {
        leader.lost_votes |= reply->no_vote != 0;
    } else if (const auto* asked = step.received<ReadIndex>()) {
        const auto is_it = [&](const ReadIndexReply& r) { return r.context == asked->context; };
        const auto* said = step.sent<ReadIndexReply>(step.recv->from, is_it);
        take_read(step, leader, said != nullptr && said->by_lease, said != nullptr && !said->ok);
    } else if (const auto* read = step.handled ? std::get_if<Read>(step.now.input) : nullptr) {
        const auto done = std::find_if(output.reads.begin(), output.reads.end(),
                                       [&](const ReadDone& r) { return r.ticket == read->ticket; });
        const bool ends = done != output.reads.end();
        take_read(step, leader, ends && done->by_lease, ends && !done->ok);
    }
    // A round also shows which of the future voters answer.
    const auto* change = step.handled ? std::get_if<ChangeMembers>(step.now.input) : nullptr;
    leader.may_begin_round |= change != nullptr && change->asks_first;
    if (step.now.commit_index > step.before.commit) take_commit(step, leader);
    if (step.now.drained()) judge_messages(step, leader);
}

}  // namespace wavetank
