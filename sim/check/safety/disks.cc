// Follows the disk's queue of writes, and checks what a server finds on its disk at a start. The
// shadow carries out the same writes when they are synced. At a start it also carries out the
// unsynced writes, part by part, until its state equals what was found.
#include "sim/check/safety/disks.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/inlining.h"
#include "core/base/text.h"
#include "sim/check/safety/commits.h"
#include "sim/check/safety/elections.h"
#include "sim/check/safety/logs.h"
#include "sim/check/safety/snapshots.h"
#include "sim/observe/differences.h"
#include "sim/record/oracles.h"

namespace wavetank::oracles {
namespace {

// The parts of a disk's content that are compared when a server starts.
struct Image {
    HardState hard_state;
    LogIndex base;
    EntryId last;
    const SnapshotMeta* snapshot = nullptr;
    const SnapshotMeta* partial = nullptr;
    uint64_t partial_bytes = 0;

    friend bool operator==(const Image& a, const Image& b) {
        return a.hard_state == b.hard_state && a.base == b.base && a.last == b.last &&
               same(a.snapshot, b.snapshot) && same(a.partial, b.partial) &&
               a.partial_bytes == b.partial_bytes;
    }
    static bool same(const SnapshotMeta* a, const SnapshotMeta* b) {
        return (a == nullptr) == (b == nullptr) && (a == nullptr || *a == *b);
    }
};

Image image_of(const DiskShadow& disk) {
    const bool partial = disk.partial && !disk.partial->meta.is_draft();
    return {disk.hard_state,
            disk.base,
            disk.log.last(),
            disk.snapshot ? &*disk.snapshot : nullptr,
            partial ? &disk.partial->meta : nullptr,
            partial ? disk.partial->bytes : 0};
}

Image image_of(const Recovered& recovered, EntryId last) {
    return {recovered.hard_state,
            recovered.base.index,
            last,
            recovered.snapshot ? &*recovered.snapshot : nullptr,
            recovered.partial ? &recovered.partial->meta : nullptr,
            recovered.partial ? recovered.partial->bytes : 0};
}

std::string describe(const Shadow& shadow, const Image& image) {
    std::string words =
        fmt::format("term {}, vote {}, log up to {}", image.hard_state.current_term.value(),
                    image.hard_state.voted_for.value(), shadow.tree.describe(image.last).words);
    if (image.base) words += fmt::format(", compacted up to {}", image.base.value());
    if (image.snapshot != nullptr) {
        words += fmt::format(", snapshot up to {}", image.snapshot->index().value());
    }
    if (image.partial != nullptr) {
        words += fmt::format(", {} bytes of a snapshot up to {}", image.partial_bytes,
                             image.partial->index().value());
    }
    return words;
}

std::string image_differences(const Image& found, const Image& expected) {
    const auto of = [](const SnapshotMeta* a, const SnapshotMeta* b) {
        return a != nullptr && b != nullptr ? differences(*a, *b) : "";
    };
    return differences(found.hard_state, expected.hard_state) +
           of(found.snapshot, expected.snapshot) + of(found.partial, expected.partial);
}

WAVETANK_RARE void sync_hard_state(Findings& findings, ServerShadow& server,
                                   const HardState& next) {
    HardState& durable = server.disk.hard_state;
    if (next.current_term < durable.current_term) {
        findings.report(kMonotonic, "the term on the disk of server {} fell from {} to {}",
                        server.id, durable.current_term, next.current_term);
    }
    if (next.current_term == durable.current_term && durable.voted_for &&
        next.voted_for != durable.voted_for) {
        findings.report(
            kVoteTruth,
            {fact(server.id, "has a vote for server {} in term {} on disk", durable.voted_for,
                  durable.current_term),
             fact(server.id, "replaces it by {}",
                  next.voted_for ? phrase("a vote for server {}", next.voted_for) : "no vote")},
            "server {} changes its vote on disk within term {}", server.id, next.current_term);
    }
    durable = next;
    if (next.voted_for) {
        note_vote(findings, server, {next.current_term, next.voted_for, VoteSeen::OnDisk});
    }
}

// Remembers, for each snapshot, the largest number of bytes that was durable.
WAVETANK_RARE void note_pieces(DiskShadow& disk) {
    const auto& partial = disk.partial;
    if (!partial || partial->meta.is_draft()) return;
    for (PieceRecord& known : disk.pieces) {
        if (known.index != partial->meta.index()) continue;
        known.bytes = std::max(known.bytes, partial->bytes);
        return;
    }
    if (disk.pieces.size() == kPieceRecordsMax) disk.pieces.erase(disk.pieces.begin());
    disk.pieces.push_back({partial->meta.index(), partial->bytes});
}

void sync_write(Shadow& shadow, Findings& findings, ServerShadow& server,
                const UnsyncedWrite& write) {
    const auto has_vote = [](const HardState& state) { return state.joined && !state.unproven; };
    const bool joins =
        write.has_hard_state && has_vote(write.hard_state) && !has_vote(server.disk.hard_state);
    if (write.has_hard_state) sync_hard_state(findings, server, write.hard_state);
    LogShadow& log = server.disk.log;
    const bool removes = write.truncate_from && write.truncate_from <= log.last_index();
    const bool replaces = write.rare && write.rare->whole_log;
    const LogIndex chosen_before = removes || replaces ? shadow.chosen_in(log) : LogIndex();
    if (write.rare) {
        snapshot_synced(shadow, findings, server, *write.rare);
        note_pieces(server.disk);
    }
    if (write.truncate_from) log.truncate_from(write.truncate_from);
    for (const EntryId id : write.entries) log.push(id);
    const LogIndex owed = server.disk.chosen_when_new;
    if (joins && !log.has(owed, shadow.chosen.find(owed))) {
        findings.report(kVoteTruth,
                        "server {} may vote again, but its disk was wiped, and it does not have "
                        "all entries that were committed by then, up to index {}",
                        server.id, owed);
    }
    if (chosen_before && shadow.chosen_in(log) < chosen_before) {
        chosen_survives(shadow, findings, server, chosen_before);
    }
}

// Carries out the unsynced writes in their order until the disk equals `found`. Returns false if it
// never does. Every state that a crash may leave is compared on the way.
bool reach_crash_image(const Shadow& shadow, DiskShadow& disk, const Image& found) {
    const auto reached = [&] { return image_of(disk) == found; };
    if (reached()) return true;
    for (std::size_t i = 0; i < disk.unsynced_count; ++i) {
        const UnsyncedWrite& write = *disk.unsynced[i];
        if (write.has_hard_state) disk.hard_state = write.hard_state;
        if (reached()) return true;
        if (write.rare) {
            for (const SnapshotPiece& piece : write.rare->pieces) {
                disk.collect(piece);
                if (reached()) return true;
            }
            disk.take_snapshot(*write.rare, shadow.chosen);
        }
        if (reached()) return true;
        if (write.truncate_from) disk.log.truncate_from(write.truncate_from);
        if (reached()) return true;
        for (const EntryId id : write.entries) {
            disk.log.push(id);
            if (reached()) return true;
        }
    }
    return false;
}

// Restores the part of the log that was removed by compaction; only its last entry is known from
// `base`. Returns false if no log with that entry was ever seen.
bool find_beginning(const Shadow& shadow, const DiskShadow& disk, const LogBase& base,
                    LogShadow& log) {
    for (const LogShadow* known : {&shadow.chosen, &disk.log}) {
        if (base.index > known->last_index()) continue;
        if (!shadow.tree.is_base(known->at(base.index), base)) continue;
        log.become(*known, base.index);
        return true;
    }
    return false;
}

LogShadow log_of(Shadow& shadow, Findings& findings, ServerShadow& server,
                 const Recovered& recovered) {
    LogShadow log;
    if (!find_beginning(shadow, server.disk, recovered.base, log)) {
        findings.report(kRecovery,
                        "the log on the disk of server {} begins after index {} of term {}, but no "
                        "server ever had such an entry",
                        server.id, recovered.base.index, recovered.base.term);
        server.abandoned = true;
        return log;
    }
    for (const Entry& entry : recovered.entries) {
        const EntryId id = intern(shadow, findings, server, {log.last(), entry, "on its disk"});
        // Entries that a server holds at its very first start need not come from a leader.
        if (!server.disk.used && !shadow.tree[id].origin)
            shadow.tree.set_origin(id, server.id, findings.event());
        log.push(id);
    }
    return log;
}

// Of the pieces of an incomplete snapshot, `recovered` has only the number of bytes. Their content
// is known from the writes.
void take_over(DiskShadow& disk, const Recovered& recovered, LogShadow log) {
    disk.hard_state = recovered.hard_state;
    disk.log = std::move(log);
    disk.base = recovered.base.index;
    disk.snapshot = recovered.snapshot;
    if (!recovered.partial) disk.partial.reset();
    disk.unsynced_count = 0;
    disk.newest_write = WriteId();
}

void judge_configuration(const Shadow& shadow, Findings& findings, const ServerShadow& server,
                         const Recovered& recovered) {
    const Configuration& initial = shadow.tree[ConfigurationId()].configuration;
    const bool waits = recovered.configuration.all().empty();
    const bool as_before = !server.disk.used || waits == !server.disk.has_initial;
    if (as_before && (waits || recovered.configuration.members() == initial.members())) return;
    findings.report(
        kRecovery, "server {} starts with {} as the initial configuration of the cluster; it is {}",
        server.id, recovered.configuration.to_string(), initial.to_string());
}

WAVETANK_RARE std::unique_ptr<UnsyncedWrite::Rare> rare_parts(const Write& write,
                                                              EntryId replaced_by) {
    UnsyncedWrite::Rare parts;
    parts.pieces = write.pieces;
    parts.snapshot = write.snapshot;
    if (write.compaction) {
        parts.base = write.compaction->base.index;
        parts.whole_log = write.compaction->whole_log;
        parts.replaced_by = replaced_by;
    }
    return std::make_unique<UnsyncedWrite::Rare>(std::move(parts));
}

}  // namespace

void write_issued(Shadow& shadow, Findings& findings, ServerShadow& server, const Write& write) {
    if (!write.id || server.abandoned) return;
    DiskShadow& disk = server.disk;
    if (write.id <= disk.newest_write) {
        findings.report(kWriteTruth, "server {} starts write {} after write {}", server.id,
                        write.id, disk.newest_write);
    }
    disk.newest_write = write.id;
    const bool rare = !write.pieces.empty() || write.snapshot || write.compaction;
    if (rare) snapshot_issued(shadow, findings, server, write);
    const bool whole_log = write.compaction && write.compaction->whole_log;
    const LogIndex last = whole_log ? write.compaction->base.index : disk.issued_last();
    LogIndex end = last;
    if (write.truncate_from) end = std::min(end, write.truncate_from->previous());
    const LogIndex base = write.compaction ? write.compaction->base.index : disk.issued_base();
    if (write.truncate_from && *write.truncate_from <= base) {
        findings.report(kWriteTruth,
                        "server {} starts write {}, which removes index {}, but its log on disk "
                        "begins after {}",
                        server.id, write.id, *write.truncate_from, base);
    }
    const EntryId before = whole_log ? shadow.chosen.find(end) : disk.issued_at(end);

    UnsyncedWrite& queued = disk.add_unsynced();
    queued.id = write.id;
    queued.has_hard_state = write.hard_state.has_value();
    if (write.hard_state) queued.hard_state = *write.hard_state;
    if (rare) queued.rare = rare_parts(write, whole_log ? before : EntryId());
    queued.truncate_from = write.truncate_from ? end.next() : LogIndex();
    queued.first = end.next();
    EntryId previous = before;
    for (const EntryRange& range : write.append) {
        if (range.empty()) continue;
        const LogIndex next = queued.first.plus(queued.entries.size());
        if (range.first_index() != next) {
            findings.report(kWriteTruth,
                            "server {} starts write {} with entries from index {}, but its log on "
                            "disk will end at index {} by then",
                            server.id, write.id, range.first_index(), next.previous());
        }
        for (uint32_t i = 0; i < range.size(); ++i) {
            previous = intern(shadow, findings, server, {previous, range[i], "in a write"});
            queued.entries.push_back(previous);
        }
    }
    ++server.memory.writes_to_check;
}

void writes_match_memory(Shadow& shadow, Findings& findings, ServerShadow& server) {
    const DiskShadow& disk = server.disk;
    const bool issued = server.memory.writes_to_check > 0 && disk.unsynced_count > 0;
    server.memory.writes_to_check = 0;
    if (!issued || server.abandoned) return;
    const UnsyncedWrite& write = *disk.unsynced[disk.unsynced_count - 1];
    // If the last entries are equal, all entries before them are equal, too.
    const LogIndex last = disk.issued_last();
    const EntryId will_be = disk.issued_at(last);
    if (server.memory.log.has(last, will_be)) return;
    const EntryId own = server.memory.log.find(last);
    findings.report(kWriteTruth,
                    {fact(server.id, "has {} at the end of its log on disk after write {}",
                          shadow.tree.describe(will_be), write.id),
                     fact(server.id, "has {} there in memory", shadow.tree.describe(own))},
                    "server {} (term {}) writes to its disk what is not in its memory", server.id,
                    server.memory.term);
}

void synced(Shadow& shadow, Findings& findings, ServerShadow& server, WriteId upto) {
    DiskShadow& disk = server.disk;
    while (disk.unsynced_count > 0 && disk.unsynced.front()->id <= upto) {
        sync_write(shadow, findings, server, *disk.unsynced.front());
        disk.drop_first_unsynced();
    }
}

void recovery(Shadow& shadow, Findings& findings, ServerShadow& server,
              const Recovered& recovered) {
    DiskShadow& disk = server.disk;
    judge_configuration(shadow, findings, server, recovered);
    LogShadow found = log_of(shadow, findings, server, recovered);
    if (server.abandoned) return;
    const LogIndex chosen_before = shadow.chosen_in(disk.log);
    if (server.disk.used) {
        const std::string synced_state = describe(shadow, image_of(disk));
        const std::size_t unsynced = disk.unsynced_count;
        const Image image = image_of(recovered, found.last());
        if (!reach_crash_image(shadow, disk, image)) {
            findings.report(
                kRecovery,
                {fact(server.id, "had this on disk before it stopped: {}", synced_state),
                 fact(server.id, "would have this after {}: {}",
                      counted(unsynced, "more write", "more writes"),
                      describe(shadow, image_of(disk))),
                 fact(server.id, "finds this when it starts: {}{}", describe(shadow, image),
                      image_differences(image, image_of(disk)))},
                "server {} finds a state on its disk that no crash can have left", server.id);
        }
    }
    take_over(disk, recovered, std::move(found));
    disk.has_initial = !recovered.configuration.all().empty();
    note_pieces(disk);
    if (recovered.hard_state.voted_for) {
        note_vote(
            findings, server,
            {recovered.hard_state.current_term, recovered.hard_state.voted_for, VoteSeen::OnDisk});
    }
    forget_unsaid_votes(server, recovered.hard_state.current_term);
    if (shadow.chosen_in(disk.log) < chosen_before) {
        chosen_survives(shadow, findings, server, chosen_before);
    }
}

void wiped(Shadow& shadow, Findings& findings, ServerShadow& server) {
    DiskShadow lost = std::exchange(server.disk, DiskShadow());
    server.disk.chosen_when_new = shadow.chosen.last_index();
    // Until a leader hears of the loss, it may count on the acknowledgements. The leader that has
    // removed the server may not.
    const auto has_added = [&](const ServerShadow& other) {
        return other.memory.role == Role::Leader &&
               shadow.configuration_of(other).contains(server.id);
    };
    const bool member = is_member_of(shadow.choosing_configuration(), server.id) ||
                        std::any_of(shadow.servers().begin(), shadow.servers().end(), has_added);
    for (const auto& [term, index] : lost.acknowledged.items()) {
        LogIndex& before = server.acknowledged_before.of(term);
        before = std::max(before, index);
    }
    if (const auto* newest = shadow.leaderships.newest(); newest != nullptr && !member) {
        server.acknowledged_before.keep_if(newest->term, [](LogIndex) { return false; });
    }
    server.votes.for_each([](VoteRecord& vote) { vote.on_lost_disk = true; });
    if (shadow.beyond_limit() && votes_in(shadow.choosing_configuration(), server.id)) {
        server.emptied = true;
        return;
    }
    const LogIndex chosen_before = shadow.chosen_in(lost.log);
    if (chosen_before) chosen_survives(shadow, findings, server, chosen_before);
}

}  // namespace wavetank::oracles
