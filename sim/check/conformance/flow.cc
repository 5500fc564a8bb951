// Takes the answer of a step, then compares each message with the model, and after a drain looks
// for what is still unsent.
#include "sim/check/conformance/flow.h"

#include <algorithm>
#include <utility>

#include "sim/record/oracles.h"

namespace wavetank {

uint64_t FlowOracle::bytes_between(const ServerShadow& server, LogIndex after,
                                   LogIndex last) const {
    const LogShadow& log = server.memory.log;
    return shadow_.tree[log.at(last)].bytes - shadow_.tree[log.at(after)].bytes;
}

void FlowOracle::begin_term(const ServerStep& step, Leader& leader) {
    const ServerShadow& server = step.server;
    leader = Leader();
    leader.term = step.now.current_term;
    leader.configuration = shadow_.tree[server.memory.log.last()].configuration;
    leader.peers.resize(shadow_.servers().size());
    const EntryId before = shadow_.tree.before_term(server.memory.log.last(), leader.term);
    for (const ServerId id : shadow_.configuration_of(server).all()) {
        const ServerShadow* other = shadow_.find_server(id);
        if (other == nullptr || id == server.id) continue;
        Peer& peer = leader.peers[other->position];
        peer.member = true;
        peer.next = shadow_.tree[before].index.next();
        peer.heard = server.memory.local_time;
    }
}

void FlowOracle::begin_anew(const ServerStep& step, Peer& peer, LogIndex next) {
    peer = Peer{.member = true, .epoch = peer.epoch, .begins_anew = true, .next = next};
    peer.heard = step.server.memory.local_time;
}

void FlowOracle::take_members(const ServerStep& step, Leader& leader, ConfigurationId in_force) {
    leader.configuration = in_force;
    const Configuration& members = shadow_.tree[in_force].configuration;
    for (const ServerShadow& other : shadow_.servers()) {
        Peer& peer = leader.peers[other.position];
        const bool member = other.id != step.server.id && is_member_of(members, other.id);
        if (member && !peer.member) begin_anew(step, peer, shadow_.tree.index_of(in_force));
        peer.member = member;
    }
}

void FlowOracle::take_rejection(const ServerStep& step, Peer& peer,
                                const AppendEntriesReply& reply) {
    const MemoryShadow& memory = step.server.memory;
    if (peer.state == State::Snapshot) return;
    LogIndex agree = std::min(reply.hint_index, memory.log.last_index());
    if (reply.hint_index > reply.rejected_index) {  // its log begins there
        if (peer.next > reply.hint_index) return;
    } else {
        const bool is_probe = reply.rejected_index.next() == peer.next;
        if (reply.rejected_index <= peer.match || (peer.state == State::Probe && !is_probe)) return;
        agree = std::min(agree, reply.rejected_index.previous());
        while (agree > memory.base && shadow_.tree[memory.log.at(agree)].term > reply.hint_term) {
            agree = agree.previous();
        }
    }
    peer.state = State::Probe;
    peer.next = std::max(agree, peer.match).next();
    peer.probe_sent = false;
    peer.open.clear();
}

void FlowOracle::take_reply(const ServerStep& step, Peer& peer, const AppendEntriesReply& reply) {
    const MemoryShadow& memory = step.server.memory;
    if (reply.no_vote != 0 && reply.no_vote != peer.no_vote) {  // it has lost its disk
        const LogIndex prev = reply.success ? reply.match_index : reply.rejected_index;
        begin_anew(step, peer, prev ? prev.next() : memory.log.last_index());
        peer.votes = false;
        peer.no_vote = reply.no_vote;
        if (!reply.success) take_rejection(step, peer, reply);
        return;
    }
    if (reply.no_vote != 0 && peer.votes) return;  // from before it got its vote back
    peer.votes = reply.no_vote == 0;
    if (!reply.success) return take_rejection(step, peer, reply);
    const bool answers_probe = reply.match_index.next() == peer.next;
    const bool news = reply.match_index > peer.match;
    for (; !peer.open.empty() && peer.open[0] <= reply.match_index; peer.open.drop_oldest()) {
        peer.open_after = peer.open[0];
    }
    peer.match = std::max(peer.match, reply.match_index);
    peer.next = std::max(peer.next, peer.match.next());
    const bool agrees =
        peer.state == State::Probe ? answers_probe || news : news && peer.match >= memory.base;
    if (peer.state == State::Replicate || !agrees) return;
    peer.state = State::Replicate;
    peer.next = peer.match.next();
}

void FlowOracle::take_answer(const ServerStep& step, Leader& leader) {
    const auto* entries = step.received<AppendEntriesReply>();
    const auto* piece = step.received<InstallSnapshotReply>();
    if (entries == nullptr && piece == nullptr) return;
    const ServerShadow* from = shadow_.find_server(step.recv->from);
    const Term term = entries != nullptr ? entries->term : piece->term;
    if (from == nullptr || term != leader.term) return;
    Peer& peer = leader.peers[from->position];
    if (!peer.member) return;
    const Instant now = step.server.memory.local_time;
    if (entries != nullptr && entries->only_term()) {
        peer.heard = now;
        return;
    }
    const uint64_t epoch = entries != nullptr ? entries->epoch : piece->epoch;
    if (peer.begins_anew || epoch != peer.epoch) return;
    peer.heard = now;
    const auto before = std::tuple(peer.state, peer.next, peer.probe_sent);
    bool moves = false;
    if (entries != nullptr) {
        take_reply(step, peer, *entries);
        moves = entries->success && (entries->no_vote == 0 || !peer.votes);
    } else if (peer.state == State::Snapshot) {
        // For a snapshot that it has replaced, the leader may wait until its next heartbeat.
        moves = peer.pieces.on_answer(*piece, step.server.options, now) &&
                piece->index == step.now.snapshot;
    }
    if (moves || before != std::tuple(peer.state, peer.next, peer.probe_sent)) {
        leader.moved.push_back(from->position);
    }
}

bool FlowOracle::may_send_entries(const ServerShadow& server, const Peer& peer) const {
    if (peer.state == State::Snapshot || peer.next <= server.memory.base) return false;
    if (peer.state == State::Probe) return !peer.probe_sent;
    if (peer.open.empty()) return true;
    const LogIndex end = peer.open[peer.open.size() - 1];
    return peer.open.size() < server.options.window_messages_max &&
           bytes_between(server, peer.open_after, end) < server.options.window_bytes_max;
}

void FlowOracle::judge_size(const ServerStep& step, const Send& send, LogIndex prev,
                            uint64_t count) {
    const ServerShadow& server = step.server;
    const LogIndex end = prev.plus(count);
    if (send.entries_to_fetch > 0 && step.now.log->in_memory(prev.next())) {
        findings_.report(kFlow,
                         "server {}, leader of term {}, reads entry {} for server {} from its "
                         "disk, although it has it in memory",
                         server.id, step.now.current_term, prev.next(), send.to);
    }
    // A message has entries from the disk or from memory, not both. A drain frees memory only after
    // it has made its messages.
    const bool ends_at_memory =
        send.entries_to_fetch > 0 && end.next() == leaders_[server].in_memory_from;
    const bool full =
        end >= server.memory.log.last_index() || count >= server.options.entries_per_message_max ||
        end.value() % LogChunk::kEntries == 0 || ends_at_memory ||
        bytes_between(server, prev, end.next()) > server.options.bytes_per_message_max;
    if (full) return;
    findings_.report(kFlow,
                     "server {}, leader of term {}, sends server {} only the entries {} to {}, "
                     "although entry {} would fit into the same message",
                     server.id, step.now.current_term, send.to, prev.next(), end, end.next());
}

void FlowOracle::judge_append(const ServerStep& step, Peer& peer, const Send& send) {
    const ServerShadow& server = step.server;
    const auto& append = std::get<AppendEntries>(send.message);
    if (std::exchange(peer.begins_anew, false)) peer.epoch = append.epoch;
    const uint64_t count = std::max(append.entries.size(), send.entries_to_fetch);
    const LogIndex prev = append.prev_log_index;
    const bool needs_snapshot = peer.state == State::Snapshot || peer.next <= server.memory.base;
    const LogIndex expected = needs_snapshot ? LogIndex() : peer.next.previous();
    if (prev != expected || append.epoch != peer.epoch) {
        findings_.report(kFlow,
                         "server {}, leader of term {}, sends server {} AppendEntries after index "
                         "{} in epoch {}; by the answers of that server it must be index {} in "
                         "epoch {}",
                         server.id, append.term, send.to, prev, append.epoch, expected, peer.epoch);
        return;
    }
    if (count == 0 || prev.plus(count) > server.memory.log.last_index()) return;
    if (!may_send_entries(server, peer)) {
        findings_.report(kFlow,
                         "server {}, leader of term {}, sends server {} entries after index {}, "
                         "although it must wait for an answer first",
                         server.id, append.term, send.to, prev);
    }
    judge_size(step, send, prev, count);
    peer.probe_sent = true;
    if (peer.state != State::Replicate) return;
    if (peer.open.empty()) peer.open_after = prev;
    peer.open.push(prev.plus(count));
    peer.next = prev.plus(count).next();
}

void FlowOracle::judge_install(const ServerStep& step, Peer& peer, const Send& send) {
    const ServerShadow& server = step.server;
    const auto& install = std::get<InstallSnapshot>(send.message);
    if (std::exchange(peer.begins_anew, false)) peer.epoch = install.epoch;
    if (peer.state != State::Snapshot && peer.next > server.memory.base) {
        findings_.report(kFlow,
                         "server {}, leader of term {}, sends its snapshot to server {}, although "
                         "its log still has entry {}, the next one for that server",
                         server.id, install.term, send.to, peer.next);
    }
    if (peer.state != State::Snapshot || peer.pieces.index() != install.meta.index()) {
        peer.state = State::Snapshot;
        peer.next = install.meta.index().next();
        peer.open.clear();
        peer.pieces = PieceFlow(install.meta, server.memory.local_time);
    }
    const std::string wrong = peer.pieces.on_send(send, server.options, server.memory.local_time);
    if (wrong.empty()) return;
    findings_.report(kFlow, "server {}, leader of term {}, sends server {} {}", server.id,
                     install.term, send.to, wrong);
}

// A removed server may still be receiving the snapshot.
bool FlowOracle::may_begin_transfer(const ServerStep& step, const Leader& leader,
                                    const Peer& peer) const {
    const Options& options = step.server.options;
    const Instant now = step.server.memory.local_time;
    if (leader.saved != step.now.snapshot || now - peer.heard >= options.election_timeout_min) {
        return false;
    }
    const auto busy = std::count_if(leader.peers.begin(), leader.peers.end(), [&](const Peer& p) {
        return p.state == State::Snapshot &&
               (!p.member ||
                now - p.pieces.moved_at() < options.election_timeout_max * kTimeoutsOfStandstill);
    });
    return busy < int64_t{options.snapshot_transfers_max};
}

void FlowOracle::judge_rest(const ServerStep& step, const Leader& leader, std::size_t position,
                            bool saves) {
    const ServerShadow& server = step.server;
    const Peer& peer = leader.peers[position];
    if (!peer.member) return;
    const ServerId id = shadow_.servers()[position].id;
    const bool receives = peer.state == State::Snapshot;
    if (receives && peer.pieces.index() == step.now.snapshot) {
        if (peer.pieces.next_piece(server.options) == 0) return;
        findings_.report(kFlow,
                         "server {}, leader of term {}, does not send server {} its snapshot from "
                         "byte {} on, although there is room for another piece",
                         server.id, leader.term, id, peer.pieces.next());
    } else if (receives || peer.next <= server.memory.base) {
        if (saves || !may_begin_transfer(step, leader, peer)) return;
        findings_.report(kFlow,
                         "server {}, leader of term {}, does not begin to send its snapshot to "
                         "server {}, which needs it and answers",
                         server.id, leader.term, id);
    } else if (peer.next <= leader.last && may_send_entries(server, peer)) {
        findings_.report(kFlow,
                         "server {}, leader of term {}, does not send server {} the entries {} to "
                         "{}, although only {} messages are unanswered; its window has {}",
                         server.id, leader.term, id, peer.next, leader.last,
                         uint64_t{peer.open.size()}, uint64_t{server.options.window_messages_max});
    }
}

void FlowOracle::on_step(const ServerStep& step, bool saves) {
    const ServerShadow& server = step.server;
    Leader& leader = leaders_[server];
    if (leader.term != step.now.current_term) begin_term(step, leader);
    if (step.recv != nullptr && !step.refused) take_answer(step, leader);
    const ConfigurationId in_force = shadow_.tree[server.memory.log.last()].configuration;
    if (in_force != leader.configuration) take_members(step, leader, in_force);
    const LogIndex saved = server.disk.snapshot ? server.disk.snapshot->index() : LogIndex();
    leader.all_moved |= leader.last != server.memory.log.last_index() || leader.saved != saved;
    leader.last = server.memory.log.last_index();
    leader.saved = saved;
    for (const Send& send : step.now.output->sends) {
        const bool appends = std::holds_alternative<AppendEntries>(send.message);
        if (!appends && !std::holds_alternative<InstallSnapshot>(send.message)) continue;
        const ServerShadow* to = shadow_.find_server(send.to);
        if (to == nullptr) continue;
        Peer& peer = leader.peers[to->position];
        if (!peer.member) {
            if (!appends) peer.state = State::Snapshot;
            continue;
        }
        appends ? judge_append(step, peer, send) : judge_install(step, peer, send);
        if (!leader.all_moved) leader.moved.push_back(to->position);
    }
    if (!step.now.drained()) return;
    leader.in_memory_from = step.now.log->in_memory_from();
    if (std::exchange(leader.all_moved, false)) {
        for (std::size_t i = 0; i < leader.peers.size(); ++i) judge_rest(step, leader, i, saves);
    } else {
        for (const std::size_t position : leader.moved) judge_rest(step, leader, position, saves);
    }
    leader.moved.clear();
}

}  // namespace wavetank
