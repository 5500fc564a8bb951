// Stores the first snapshot as if a leader had sent it.
#include "core/backup/founding.h"

#include <algorithm>
#include <span>

#include "core/base/hash.h"
#include "core/storage/stored_state.h"

namespace wavetank {
namespace {

constexpr std::size_t kFoundingPieceBytes = std::size_t{256} << 10;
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

// A restore on the lost disk of a member is the same mistake as a second creation.
HardState hard_state_of(const SnapshotMeta& meta) {
    return {.current_term = meta.last.term,
            .joined = true,
            .unproven = meta.configuration.all().size() > 1};
}

}  // namespace

Recovered founder_of(const NewCluster& cluster, const SavedState& state) {
    const SnapshotMeta meta = snapshot_of(cluster, state);
    return {.configuration = cluster.members,
            .hard_state = hard_state_of(meta),
            .base = meta.last,
            .snapshot = meta};
}

// The pieces belong to a draft, which a server ignores until the last commit completes it.
std::optional<Error> found(Store& store, ServerId server, const NewCluster& cluster,
                           const SavedState& state) {
    const SnapshotMeta meta = snapshot_of(cluster, state);
    const SnapshotMeta draft{.last = meta.last, .configuration = meta.configuration};
    store.set_identity({cluster.number, server, cluster.members});
    Write write;
    for (std::size_t offset = 0; offset < state.data.size();) {
        write.id = write.id.next();
        write.pieces.clear();
        while (offset < state.data.size() && write.pieces.size() < kPiecesInCommit) {
            const auto piece = std::string_view(state.data).substr(offset, kFoundingPieceBytes);
            write.pieces.push_back({draft, offset, Payload::copy_of(piece)});
            offset += piece.size();
        }
        if (offset == state.data.size()) {
            write.hard_state = hard_state_of(meta);
            write.snapshot = meta;
            write.compaction = Compaction{meta.last, true};
        }
        const Result<WriteId> done = store.commit(std::span(&write, 1));
        if (!done.ok()) return done.error();
    }
    return store.seal();
}

}  // namespace wavetank
