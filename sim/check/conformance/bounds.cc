// Every node of the entry tree knows the sum of the payload sizes up to it. So the size of a range
// of entries is the difference of two numbers.
#include "sim/check/conformance/bounds.h"

#include <algorithm>
#include <utility>

#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// After this many maximum election timeouts without progress, the core stops waiting for a snapshot
// transfer (Raft::standstill). Includes a margin for clock drift.
constexpr int64_t kStandstill = 11;
// The same for a peer that is catching up and makes no progress.
constexpr int64_t kPatience = 3;

// The core frees the log in whole chunks. This is the last index of the last chunk that ends at or
// before `index`.
LogIndex end_of_chunk_before(LogIndex index) {
    return LogIndex(index.value() / LogChunk::kEntries * LogChunk::kEntries);
}

// The bytes of payloads after which a snapshot is due; zero: never.
uint64_t bytes_per_snapshot(const Options& options, const Observation& now) {
    if (options.snapshot_bytes_min == 0) return options.snapshot_bytes;
    const uint64_t by_size = now.snapshot_bytes * Options::kSnapshotExpansion;
    return std::min(std::max(by_size, options.snapshot_bytes_min), options.snapshot_bytes);
}

}  // namespace

BoundOracle::BoundOracle(Shadow& shadow, Findings& findings)
    : shadow_(shadow),
      findings_(findings),
      streams_(shadow.servers().size()),
      peers_(shadow.servers().size()),
      policies_(shadow) {}

inline BoundOracle::Peer& BoundOracle::peer_of(const ServerShadow& leader,
                                               const ServerShadow& peer) {
    Peer& known = peers_.of(leader, peer);
    if (known.term != leader.memory.term) known = Peer{.term = leader.memory.term};
    return known;
}

void BoundOracle::before_step(const ServerShadow& server, const Observation& now) {
    if (std::holds_alternative<BeginSnapshot>(*now.input)) {
        policies_[server].asked = true;
    }
    if (std::holds_alternative<SnapshotRead>(*now.input)) {
        policies_[server].read = {shadow_.now, server.memory.local_time};
    }
    if (std::holds_alternative<SnapshotSlice>(*now.input)) policies_[server].awaits_slice = false;
    const auto* recv = std::get_if<Recv>(now.input);
    if (recv == nullptr || server.memory.role != Role::Leader) return;
    if (const auto* reply = std::get_if<InstallSnapshotReply>(&recv->message)) {
        on_snapshot_reply(server, recv->from, *reply);
        return;
    }
    const auto* reply = std::get_if<AppendEntriesReply>(&recv->message);
    if (reply == nullptr || reply->success) return;
    if (const ServerShadow* peer = shadow_.find_server(recv->from)) {
        streams_.of(server, *peer).refused = true;
    }
}

void BoundOracle::leader_moved(const ServerShadow& server, const Observation& now,
                               EntryId last_before) {
    const EntryTree& tree = shadow_.tree;
    const EntryTree::Node& last = tree[server.memory.log.last()];
    const uint64_t uncommitted = last.bytes - bytes_up_to(server, now.commit_index);
    if (uncommitted != now.uncommitted_bytes) {
        findings_.report(kBounds,
                         "server {}, leader of term {}, counts {} uncommitted bytes, but its "
                         "entries from index {} to {} have {}",
                         server.id, now.current_term, now.uncommitted_bytes,
                         now.commit_index.next(), last.index, uncommitted);
    }
    const bool took_commands =
        last.kind == EntryKind::Command && last.index > tree[last_before].index;
    if (!took_commands) return;
    const uint64_t entries = tree[last_before].index.value() - server.memory.commit.value();
    if (entries > server.options.open_proposals_max) {
        findings_.report(kBounds,
                         "server {}, leader of term {}, had {} uncommitted entries and accepted "
                         "more commands; the limit is {}",
                         server.id, now.current_term, entries,
                         uint64_t{server.options.open_proposals_max});
    }
    const uint64_t before = tree[last_before].bytes - bytes_up_to(server, server.memory.commit);
    const uint64_t after = last.bytes - bytes_up_to(server, server.memory.commit);
    if (before == 0 || after <= server.options.uncommitted_bytes_max) return;
    findings_.report(kBounds,
                     "server {}, leader of term {}, had {} uncommitted bytes and accepted {} more; "
                     "the limit is {}",
                     server.id, now.current_term, before, after - before,
                     server.options.uncommitted_bytes_max);
}

bool BoundOracle::lately(const ServerShadow& server, const Moment& when, int64_t timeouts) const {
    const Duration passed = std::min(shadow_.now - when.at, server.memory.local_time - when.local);
    return passed < server.options.election_timeout_max * timeouts;
}

void BoundOracle::on_snapshot_reply(const ServerShadow& leader, ServerId from,
                                    const InstallSnapshotReply& reply) {
    const ServerShadow* peer = shadow_.find_server(from);
    if (peer == nullptr || reply.term != leader.memory.term) return;
    Peer& known = peer_of(leader, *peer);
    if (reply.index != known.snapshot) return;
    // If the offset is lower than before, the peer has lost some bytes, and the transfer continues
    // from there.
    const bool moves = reply.next_offset > std::exchange(known.snapshot_bytes, reply.next_offset);
    if (moves) known.snapshot_moved = {shadow_.now, leader.memory.local_time};
}

bool BoundOracle::sends_snapshot(const ServerShadow& server) {
    const auto& servers = shadow_.servers();
    return server.memory.role == Role::Leader &&
           std::any_of(servers.begin(), servers.end(), [&](const ServerShadow& peer) {
               return lately(server, peer_of(server, peer).snapshot_moved, kStandstill);
           });
}

LogIndex BoundOracle::needed_by_peers(const ServerShadow& leader) {
    LogIndex needed = leader.memory.announced_applied;
    for (const ServerShadow& peer : shadow_.servers()) {
        const Peer& known = peer_of(leader, peer);
        const bool follows =
            lately(leader, known.answered, kPatience) || lately(leader, known.loads, kStandstill);
        if (follows && known.match >= leader.memory.base) needed = std::min(needed, known.match);
    }
    return needed;
}

void BoundOracle::snapshot_written(const ServerShadow& server, const Write& write) {
    Policy& policy = policies_[server];
    policy.sign = server.memory.announced_applied;
    if (!write.snapshot) return;
    // A snapshot that came from a leader ends after the last applied index.
    policy.counts_from_snapshot = write.snapshot->index() <= server.memory.announced_applied;
}

void BoundOracle::snapshot_taken(const ServerShadow& server, const Observation& now) {
    const LogIndex index = now.snapshot;
    const uint64_t kept = std::min(server.options.snapshot_trailing_entries, index.value());
    LogIndex expected(index.value() - kept);
    if (const uint64_t limit = server.options.snapshot_trailing_bytes; limit > 0) {
        expected = std::max(expected, now.log->base().index);
        while (bytes_up_to(server, index) - bytes_up_to(server, expected) > limit) {
            expected = expected.next();
        }
    }
    if (server.memory.role == Role::Leader) expected = std::min(expected, needed_by_peers(server));
    // Entries that are no longer in memory can only be removed in whole chunks.
    if (server.options.log_memory_entries > 0 || server.options.log_memory_bytes > 0)
        expected = end_of_chunk_before(expected);
    const LogIndex base = now.log->base().index;
    if (base >= expected) return;
    findings_.report(
        kBounds,
        "server {} has a snapshot up to index {}, but its log still begins after {}; it may keep "
        "{} entries that the snapshot covers, and no peer needs more than those after {}",
        server.id, index, base, server.options.snapshot_trailing_entries, expected);
}

bool BoundOracle::has_snapshot_in_hand(const ServerShadow& server, const Observation& now) {
    const DiskShadow& disk = server.disk;
    const bool writes =
        disk.unsynced_count >= server.options.writes_in_flight_max || disk.writes_rare_parts();
    const auto& sends = now.output->sends;
    const bool begins_to_send = std::any_of(sends.begin(), sends.end(), [](const Send& send) {
        return std::holds_alternative<InstallSnapshot>(send.message);
    });
    const Write& write = now.output->write;  // may hold a piece that was waiting for its turn
    return writes || !write.pieces.empty() || write.snapshot || begins_to_send ||
           sends_snapshot(server) || lately(server, policies_[server].read, kStandstill) ||
           shadow_.configuration_at(server, server.memory.log.find(now.last_applied)).all().empty();
}

bool BoundOracle::is_due(const ServerShadow& server, const Observation& now, LogIndex from) const {
    const Options& options = server.options;
    const uint64_t entries = now.last_applied.value() - from.value();
    const uint64_t bytes = bytes_up_to(server, now.last_applied) - bytes_up_to(server, from);
    return (options.snapshot_entries > 0 && entries >= options.snapshot_entries) ||
           (options.snapshot_bytes > 0 && bytes >= bytes_per_snapshot(options, now));
}

void BoundOracle::judge_cause(const ServerShadow& server, const Observation& now,
                              const Policy& policy) {
    if (!policy.counts_from_snapshot || policy.asked || is_due(server, now, now.snapshot)) return;
    findings_.report(kBounds,
                     "server {} takes a snapshot at index {}, but has one up to {}; the next one "
                     "is due after {} entries or {} bytes (0: never), and nobody has requested it",
                     server.id, now.last_applied, now.snapshot, server.options.snapshot_entries,
                     bytes_per_snapshot(server.options, now));
}

void BoundOracle::judge_snapshots(const ServerShadow& server, const Observation& now) {
    // The server crashes in this event, and a write with its snapshot may not have left it.
    if (now.dies) return;
    // It may still apply what it learned earlier in this turn, but it cannot write any more.
    if (server.memory.write_failed) return;
    Policy& policy = policies_[server];
    const auto& wanted = now.output->slice_wanted;
    if (wanted && wanted->offset == 0) {
        judge_cause(server, now, policy);
        policy.asked = false;
    }
    if (wanted) policy.awaits_slice = true;
    if (server.options.snapshot_entries == 0 && server.options.snapshot_bytes == 0) return;
    if (policy.awaits_slice || has_snapshot_in_hand(server, now)) policy.sign = now.last_applied;
    const LogIndex from = std::min(std::max(policy.sign, now.snapshot), now.last_applied);
    if (from == now.last_applied || now.output->more_to_apply) return;
    if (!is_due(server, now, from.next())) return;
    // A late snapshot is a matter of policy. One that a tenth of the entries would have made due is
    // not.
    const uint64_t tenth = (now.last_applied.value() - from.value()) / 10;
    const bool grows =
        tenth >= 10 && is_due(server, now, LogIndex(now.last_applied.value() - tenth));
    findings_.report(grows ? kStorageGrowth : kBounds,
                     "server {} has applied {} entries up to index {} without a snapshot; one is "
                     "due every {} entries or {} bytes (0: never)",
                     server.id, now.last_applied.value() - from.value(), now.last_applied,
                     server.options.snapshot_entries, bytes_per_snapshot(server.options, now));
}

void BoundOracle::judge_memory(const ServerShadow& server, const Observation& now) {
    const uint64_t limit = server.options.log_memory_entries;
    const uint64_t applied = server.memory.announced_applied.value();
    LogIndex may_go = now.log->base().index;
    if (limit > 0) may_go = std::max(may_go, LogIndex(applied - std::min(applied, limit)));
    const LogIndex held_after(now.log->last_index().value() - now.log->entries_held());
    const uint64_t bytes_max = server.options.log_memory_bytes;
    if (bytes_max > 0 && held_after.next() < server.memory.announced_applied &&
        held_after >= now.log->base().index) {
        const uint64_t held =
            bytes_up_to(server, now.log->last_index()) - bytes_up_to(server, held_after);
        if (held > bytes_max) report_excess(server, held, bytes_max, "bytes of entries in memory");
    }
    if (held_after >= end_of_chunk_before(may_go)) return;
    findings_.report(
        kBounds,
        "server {} has applied its log up to index {} and keeps the entries after index {} in "
        "memory; its log begins after {}, and {} applied entries may stay in memory (0: all)",
        server.id, now.last_applied, held_after, now.log->base().index, limit);
}

void BoundOracle::report_excess(const ServerShadow& server, uint64_t count, uint64_t limit,
                                const char* what) {
    findings_.report(kBounds, "server {} has {} {}; the limit is {}", server.id, count, what,
                     limit);
}

void BoundOracle::after_step(const ServerShadow& server, const Observation& now, const Open& open) {
    const Options& options = server.options;
    const Output& output = *now.output;
    const auto judge = [&](uint64_t count, uint64_t limit, const char* what) {
        if (count > limit) report_excess(server, count, limit, what);
    };
    judge(open.proposals, options.open_proposals_max, "open proposals");
    judge(server.disk.unsynced_count, options.writes_in_flight_max, "writes in progress");
    if (server.memory.role == Role::Leader) {
        judge(open.reads, options.pending_reads_max, "waiting reads");
    }
    if (output.apply_from <= output.apply_upto) {
        judge(output.apply_upto.value() - output.apply_from.value() + 1, options.apply_entries_max,
              "entries to apply at once");
    }
}

void BoundOracle::disk_moved(const ServerShadow& server, const Observation& now) {
    const bool all_done = server.disk.unsynced_count == 0 && !now.output->write.id;
    if (!all_done || now.deferred_messages <= 1) return;
    findings_.report(
        kBounds,
        "server {} (term {}) defers {} messages until a write is done, but all writes are done",
        server.id, now.current_term, uint64_t{now.deferred_messages});
}

inline void BoundOracle::judge_size(const ServerShadow& from, const Send& send, LogIndex prev,
                                    uint64_t count) {
    const uint64_t bytes = bytes_up_to(from, prev.plus(count)) - bytes_up_to(from, prev);
    const Options& options = from.options;
    const bool too_big = count > 1 && bytes > options.bytes_per_message_max;
    if (!too_big && count <= options.entries_per_message_max) return;
    findings_.report(kBounds,
                     "server {} sends server {} {} entries with {} bytes after index {} in one "
                     "message; the limits are {} entries and {} bytes",
                     from.id, send.to, count, bytes, prev,
                     uint64_t{options.entries_per_message_max}, options.bytes_per_message_max);
}

void BoundOracle::on_send(const ServerShadow& from, const ServerShadow& to, const Send& send) {
    if (const auto* install = std::get_if<InstallSnapshot>(&send.message)) {
        Peer& known = peer_of(from, to);
        if (known.snapshot == install->meta.index() && known.epoch == install->epoch) return;
        known.epoch = install->epoch;
        known.snapshot = install->meta.index();
        known.snapshot_bytes = 0;
        known.snapshot_moved = {shadow_.now, from.memory.local_time};
        return;
    }
    const auto* append = std::get_if<AppendEntries>(&send.message);
    if (append == nullptr || append->term != from.memory.term) return;
    const uint64_t count = std::max(append->entries.size(), send.entries_to_fetch);
    const LogIndex prev = append->prev_log_index;
    const LogIndex end = prev.plus(count);
    if (count == 0 || end > from.memory.log.last_index()) return;
    judge_size(from, send, prev, count);

    Stream& stream = streams_.of(from, to);
    if (stream.term != append->term || stream.epoch != append->epoch) {
        stream = Stream{append->term, append->epoch, prev, prev, LogIndex(), {}, false};
    }
    if (stream.end != prev || stream.refused) {
        stream.begin = prev;
        stream.ends.clear();
        stream.refused = false;
    }
    while (!stream.ends.empty() && stream.ends[0] <= stream.match) stream.ends.drop_oldest();
    const LogIndex open_from = std::min(std::max(stream.begin, stream.match), prev);
    const uint64_t bytes = bytes_up_to(from, prev) - bytes_up_to(from, open_from);
    const InflightWindow::Limits window = from.options.window();
    if (stream.ends.size() >= window.messages_max || (bytes >= window.bytes_max && bytes > 0)) {
        findings_.report(
            kBounds,
            "server {}, leader of term {}, sends server {} another message with entries, although "
            "{} with {} bytes are unanswered; the limits are {} messages and {} bytes",
            from.id, from.memory.term, send.to, uint64_t{stream.ends.size()}, bytes,
            uint64_t{window.messages_max}, window.bytes_max);
    }
    stream.end = end;
    stream.ends.push(end);
}

void BoundOracle::on_match(const ServerShadow& leader, const ServerShadow& peer, LogIndex match) {
    Stream& stream = streams_.of(leader, peer);
    if (stream.term == leader.memory.term) stream.match = std::max(stream.match, match);
    Peer& known = peer_of(leader, peer);
    const auto reaches = [&](LogIndex index) { return known.match < index && index <= match; };
    // Older messages end a transfer, too, if they take the peer to the start of the leader's log.
    const bool arrives =
        reaches(known.snapshot) || (known.match < known.snapshot && reaches(leader.memory.base));
    known.match = match;
    known.answered = {shadow_.now, leader.memory.local_time};
    if (arrives || lately(leader, known.snapshot_moved, kStandstill)) known.loads = known.answered;
}

}  // namespace wavetank
