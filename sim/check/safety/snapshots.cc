// Compares snapshots with the log prefixes that they replace. The shadow keeps complete logs, so a
// compaction does not change them. A leader's snapshot must equal the chosen log up to its index,
// and all of these entries are known.
#include "sim/check/safety/snapshots.h"

#include <fmt/format.h>

#include "sim/observe/differences.h"
#include "sim/record/oracles.h"

#include <string>

namespace wavetank::oracles {
namespace {

std::string describe(const LogBase& base) {
    return fmt::format("index {} of term {} (digest {:016x}, time {})", base.index.value(),
                       base.term.value(), base.chain, to_string(base.clock.local));
}

void judge_meta(const Shadow& shadow, Findings& findings, const ServerShadow& server,
                const SnapshotMeta& meta) {
    const EntryId last = shadow.chosen.find(meta.index());
    if (!last || !shadow.tree.is_base(last, meta.last)) {
        findings.report(kSnapshotTruth,
                        "server {} writes a snapshot up to {}; committed there: {}{}", server.id,
                        describe(meta.last),
                        last ? shadow.tree.describe(last) : Described{"nothing yet", {}},
                        shadow.tree.difference(meta.last, last));
        return;
    }
    const Configuration& in_force = shadow.tree[shadow.tree[last].configuration].configuration;
    if (meta.configuration.members() == in_force.members()) return;
    findings.report(
        kSnapshotTruth,
        "server {} writes a snapshot up to index {} with configuration {}; the right one is {}",
        server.id, meta.index(), meta.configuration.to_string(), in_force.to_string());
}

void judge_compaction(const Shadow& shadow, Findings& findings, const ServerShadow& server,
                      const Write& write) {
    const Compaction& compaction = *write.compaction;
    const DiskShadow& disk = server.disk;
    const LogIndex covered = write.snapshot ? write.snapshot->index() : disk.issued_snapshot();
    const LogIndex base = compaction.base.index;
    if (base > covered) {
        findings.report(kCompaction,
                        "server {} removes its log up to index {} in write {}, but its newest "
                        "snapshot goes only up to {}",
                        server.id, base, write.id, covered);
    }
    if (base < disk.issued_base()) {
        findings.report(kCompaction,
                        "server {} moves the beginning of its log on disk back from {} to {}",
                        server.id, disk.issued_base(), base);
    }
    const EntryId chosen = shadow.chosen.find(base);
    if (!shadow.tree.is_base(chosen, compaction.base)) {
        findings.report(kCompaction,
                        "server {} removes its log up to {} in write {}; committed there: {}{}",
                        server.id, describe(compaction.base), write.id,
                        chosen ? shadow.tree.describe(chosen) : Described{"nothing yet", {}},
                        shadow.tree.difference(compaction.base, chosen));
        return;
    }
    const bool has_it = base <= disk.issued_last() && disk.issued_at(base) == chosen;
    if (compaction.whole_log) {
        const bool loses = has_it && disk.issued_last() > base;
        if (loses) {
            findings.report(kTruncation,
                            "server {} replaces its whole log by a snapshot up to index {}, "
                            "although its log on disk has the same entry there and goes up to {}",
                            server.id, base, disk.issued_last());
        }
    } else if (!has_it && base > disk.issued_base()) {
        findings.report(
            kCompaction,
            "server {} keeps its log on disk after index {}, but has another entry there than {}",
            server.id, base, shadow.tree.describe(chosen));
    }
}

// True if `data` has all pieces of the snapshot `meta`.
bool is_complete(const PartialShadow& data, const SnapshotMeta& meta) {
    const SnapshotMeta& whose = data.meta;
    if (whose.is_draft() ? whose.last != meta.last : whose != meta) return false;
    if (data.bytes != meta.bytes) return false;
    std::string whole;
    whole.reserve(data.bytes);
    for (const Payload& piece : data.pieces) whole += piece.bytes();
    return hash_bytes(whole) == meta.digest;
}

// The log now begins with a snapshot that does not match its old entries: a leader's snapshot has
// replaced the whole log.
void replace_log(Shadow& shadow, Findings& findings, ServerShadow& server, const Observation& now) {
    const LogBase& base = now.log->base();
    const EntryId chosen = shadow.chosen.find(base.index);
    if (!shadow.tree.is_base(chosen, base)) {
        findings.report(kSnapshotTruth,
                        "the log of server {} (term {}) begins after {}; its own entry there was "
                        "{}, and the committed one is {}{}",
                        server.id, now.current_term, describe(base),
                        shadow.tree.describe(server.memory.log.find(base.index)),
                        chosen ? shadow.tree.describe(chosen) : Described{"nothing yet", {}},
                        shadow.tree.difference(base, chosen));
        server.abandoned = true;
        return;
    }
    const LogIndex agreement = shadow.chosen_in(server.memory.log);
    if (agreement < server.memory.commit) {
        findings.report(kTruncation,
                        "server {} replaces its log by a snapshot up to index {} and loses entries "
                        "from {} on, although its commit index was {}",
                        server.id, base.index, agreement.next(), server.memory.commit);
    }
    server.memory.log.become(shadow.chosen, base.index);
    server.memory.knows_initial = true;  // the snapshot contains the configuration in force
}

}  // namespace

void snapshot_issued(Shadow& shadow, Findings& findings, const ServerShadow& server,
                     const Write& write) {
    if (write.snapshot) {
        const SnapshotMeta& meta = *write.snapshot;
        judge_meta(shadow, findings, server, meta);
        if (meta.index() <= server.disk.issued_snapshot()) {
            findings.report(kSnapshotTruth,
                            "server {} replaces its snapshot up to index {} by one up to {}",
                            server.id, server.disk.issued_snapshot(), meta.index());
        }
        const bool from_leader = write.compaction && write.compaction->whole_log;
        if (!from_leader && meta.index() > server.memory.announced_applied) {
            findings.report(
                kSnapshotTruth,
                "server {} takes a snapshot up to index {}, but has applied only up to {}",
                server.id, meta.index(), server.memory.announced_applied);
        }
    }
    if (write.compaction) judge_compaction(shadow, findings, server, write);
}

void snapshot_synced(Shadow& shadow, Findings& findings, ServerShadow& server,
                     const UnsyncedWrite::Rare& write) {
    DiskShadow& disk = server.disk;
    for (const SnapshotPiece& piece : write.pieces) {
        const bool goes_on = disk.partial && disk.partial->meta == piece.meta;
        const uint64_t expected = piece.offset == 0 || !goes_on ? 0 : disk.partial->bytes;
        if (piece.offset != expected) {
            findings.report(kSnapshotTruth,
                            "server {} writes a piece of the snapshot up to index {} at offset {}, "
                            "but its disk has {} bytes of it",
                            server.id, piece.meta.index(), piece.offset, expected);
        }
        disk.collect(piece);
    }
    if (write.snapshot && !(disk.partial && is_complete(*disk.partial, *write.snapshot))) {
        findings.report(kSnapshotTruth,
                        "server {} installs the snapshot up to index {} of {} bytes, but its disk "
                        "has {} bytes of the one up to {}{}",
                        server.id, write.snapshot->index(), write.snapshot->bytes,
                        disk.partial ? disk.partial->bytes : 0,
                        disk.partial ? disk.partial->meta.index() : LogIndex(),
                        disk.partial && disk.partial->bytes == write.snapshot->bytes
                            ? ", with other content"
                            : "");
    }
    disk.take_snapshot(write, shadow.chosen);
}

void follow_base(Shadow& shadow, Findings& findings, ServerShadow& server, const Observation& now) {
    MemoryShadow& memory = server.memory;
    const LogBase& base = now.log->base();
    if (base.index < memory.base) {
        findings.report(kCompaction,
                        "the log of server {} began after index {}, and now begins after {}",
                        server.id, memory.base, base.index);
    }
    if (base.index > now.snapshot || base.index > now.commit_index) {
        findings.report(kCompaction,
                        "server {} (term {}) has removed its log up to index {}, but its newest "
                        "snapshot goes up to {}, and its commit index is {}",
                        server.id, now.current_term, base.index, now.snapshot, now.commit_index);
    }
    memory.base = base.index;
    const EntryId own = memory.log.find(base.index);
    const EntryTree::Node& node = shadow.tree[own];
    if (node.index != base.index || node.term != base.term || node.chain != base.chain) {
        replace_log(shadow, findings, server, now);
    } else if (!shadow.tree.is_base(own, base)) {
        findings.report(
            kCompaction,
            "server {} has a wrong description of the last entry that it removed from its log: {}",
            server.id, describe(base) + shadow.tree.difference(base, own));
    }
}

void snapshot_events(Findings& findings, const ServerShadow& server, const Observation& now) {
    for (const Event& event : now.output->events) {
        const auto* installed = std::get_if<SnapshotInstalled>(&event);
        if (installed == nullptr) continue;
        if (installed->index <= server.memory.commit) {
            findings.report(kMonotonic,
                            "server {} (term {}) installs a snapshot up to index {}, but its "
                            "commit index was already {}",
                            server.id, now.current_term, installed->index, server.memory.commit);
        }
        if (installed->index == now.snapshot && installed->index <= now.commit_index) continue;
        findings.report(kSnapshotTruth,
                        "server {} reports that it installed a snapshot up to index {}, but its "
                        "newest one goes up to {}, and its commit index is {}",
                        server.id, installed->index, now.snapshot, now.commit_index);
    }
    if (!now.output->restore) return;
    const std::optional<SnapshotMeta>& durable = server.disk.snapshot;
    if (durable && *durable == *now.output->restore) return;
    findings.report(kSnapshotTruth,
                    "server {} loads a snapshot up to index {}, but the one on its disk is {}",
                    server.id, now.output->restore->index(),
                    durable ? describe(durable->last) + differences(*now.output->restore, *durable)
                            : std::string("none"));
}

void restored(Shadow& shadow, Findings& findings, ServerShadow& server,
              const SnapshotMeta& snapshot, uint64_t machine_digest) {
    const LogIndex index = snapshot.index();
    if (index < server.memory.applied) {
        findings.report(kMonotonic,
                        "server {} loads a snapshot up to index {}, but has applied up to {}",
                        server.id, index, server.memory.applied);
    }
    server.memory.applied = index;
    const Applied* const first = shadow.find_applied(index);
    if (first == nullptr) {
        findings.report(
            kEqualsPrefix,
            "server {} loads a snapshot up to index {}, but no server has applied that index",
            server.id, index);
        return;
    }
    if (first->machine_digest == machine_digest) return;
    const auto state = [](uint64_t digest) {
        return fmt::format("{:08x}", static_cast<uint32_t>(digest));
    };
    findings.report(
        kEqualsPrefix,
        {since(first->event, fact(first->by, "has state {} after {}", state(first->machine_digest),
                                  shadow.tree.describe(first->entry))),
         fact(server.id, "has state {} after its snapshot up to there", state(machine_digest))},
        "server {} loads a snapshot that differs from the log", server.id);
}

}  // namespace wavetank::oracles
