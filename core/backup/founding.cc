// Stores the first snapshot as if a leader had sent it.
#include "core/backup/founding.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "core/base/hash.h"
#include "core/storage/stored_state.h"

namespace wavetank {
namespace {

constexpr std::size_t kPiecesInCommit = 16;

SnapshotMeta snapshot_of(const NewCluster& cluster, const SavedState& state) {
    SnapshotMeta meta{.configuration = cluster.members,
                      .bytes = state.data.size(),
                      .digest = hash_bytes(state.data)};
    const uint64_t founders = mix(cluster.number, hash_bytes(encode(cluster.members)));
    meta.last = {.index = state.last.index.next(),
                 .term = std::max(state.last.term, cluster.after_term).next(),
                 .chain = mix(mix(state.last.chain, meta.digest), founders) | 1,
                 .clock = state.last.clock.local};
    return meta;
}

// A restore on the lost disk of a member, or a second recovery, is the same mistake as a second
// creation.
HardState hard_state_of(const NewCluster& cluster, const SnapshotMeta& meta) {
    return {.current_term = std::max(meta.last.term, cluster.first_term),
            .joined = true,
            .unproven = true};
}

}  // namespace

Term term_of_time(Instant since_1970) {
    return Term(static_cast<uint64_t>(std::max<int64_t>(since_1970.nanos, 0) / 1000));
}

// A clock that is further behind is wrong, and no wait would help.
Duration wait_after_founding(const NewCluster& cluster, Instant now) {
    if (cluster.after_term < term_of_time(now)) return {};
    const uint64_t ahead = cluster.after_term.value() - term_of_time(now).value();
    return microseconds(static_cast<int64_t>(std::min(ahead, kTermsLeftOut) + 1));
}

// All servers must have the same first entry, so its term cannot depend on their clocks.
NewCluster restored_cluster(uint64_t number, const Configuration& members, const SavedState& backup,
                            Instant now) {
    return {.number = number,
            .members = members,
            .after_term = Term(backup.last.term.value() + kTermsLeftOut),
            .first_term = term_of_time(now)};
}

NewCluster recovered_cluster(uint64_t number, ServerId survivor, Term its_term, Instant now) {
    return {.number = number,
            .members = Configuration::of_voters({survivor}),
            .after_term = std::max(Term(its_term.value() + kTermsLeftOut), term_of_time(now))};
}

std::optional<Error> refuse_recovery(const OtherServers& others) {
    for (const ServerStatus& status : others.of_old) {
        if (status.role != Role::Leader) continue;
        return Error{fmt::format(
            "server {} leads cluster {}, so a majority is there, and a recovery would only "
            "lose data. Start this server again, or replace it",
            status.server.value(), others.old_number)};
    }
    for (const ServerStatus& status : others.of_new) {
        if (!status.term) continue;  // it waits to be added
        return Error{fmt::format(
            "server {} is in cluster {} already, so the recovery has been done, and a second one "
            "would split the cluster. Start this server with --join and a new folder, and add it",
            status.server.value(), others.new_number)};
    }
    return std::nullopt;
}

Recovered founder_of(const NewCluster& cluster, const SavedState& state) {
    const SnapshotMeta meta = snapshot_of(cluster, state);
    return {.configuration = cluster.members,
            .hard_state = hard_state_of(cluster, meta),
            .base = meta.last,
            .snapshot = meta};
}

// The pieces belong to a draft, which a server ignores until the last commit completes it.
std::optional<Error> found(Store& store, ServerId server, const NewCluster& cluster,
                           const SavedState& state, std::size_t piece_bytes) {
    const SnapshotMeta meta = snapshot_of(cluster, state);
    const SnapshotMeta draft{.last = meta.last, .configuration = meta.configuration};
    store.set_identity({cluster.number, server, cluster.members});
    Write write;
    for (std::size_t offset = 0; offset < state.data.size();) {
        write.id = write.id.next();
        write.pieces.clear();
        while (offset < state.data.size() && write.pieces.size() < kPiecesInCommit) {
            const auto piece = std::string_view(state.data).substr(offset, piece_bytes);
            write.pieces.push_back({draft, offset, Payload::copy_of(piece)});
            offset += piece.size();
        }
        if (offset == state.data.size()) {
            write.hard_state = hard_state_of(cluster, meta);
            write.snapshot = meta;
            write.compaction = Compaction{meta.last, true};
        }
        const Result<WriteId> done = store.commit(std::span(&write, 1));
        if (!done.ok()) return done.error();
    }
    return store.seal();
}

}  // namespace wavetank
