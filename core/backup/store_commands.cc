#include "core/backup/store_commands.h"

#include <algorithm>
#include <span>

#include "core/backup/claim.h"

namespace wavetank {

// Until the last step, the store is that of a server that waits to be added.
Result<bool> restore_store(const StoppedServer& server, const NewCluster& cluster,
                           const SavedState& backup, const Machine& machine,
                           const std::function<std::optional<Error>()>& prepare) {
    const auto& [id, store, disk, piece_bytes] = server;
    if (disk.entries.empty() && disk.snapshot == founder_of(cluster, backup).snapshot) {
        // Another cluster may have used terms since the first restore.
        if (!disk.hard_state.unproven || disk.hard_state.current_term >= cluster.first_term)
            return true;
        Write write;
        write.id = WriteId(1);
        write.hard_state = founder_of(cluster, backup).hard_state;
        const Result<WriteId> done = store.commit(std::span(&write, 1));
        if (auto error = done.ok() ? store.seal() : done.error()) return *error;
        return true;
    }
    if (disk.snapshot || !disk.entries.empty() || disk.hard_state.current_term) return false;
    if (auto error = claim(store, machine)) return *error;
    if (auto error = prepare ? prepare() : std::nullopt) return *error;
    if (auto error = found(store, id, cluster, backup, piece_bytes)) return *error;
    return true;
}

Result<SavedState> replay_store(const StoppedServer& server, ReplicatedState& state,
                                const Replayed& replayed) {
    std::string data;
    const std::optional<SnapshotMeta>& meta = server.disk.snapshot;
    while (meta && data.size() < meta->bytes) {
        const auto bytes = std::min<uint64_t>(meta->bytes - data.size(), server.piece_bytes);
        const auto piece = server.store.read_snapshot(meta->index(), {data.size(), bytes});
        if (!piece || piece->size() == 0) {
            return server.store.damage().value_or(Error{"its snapshot cannot be read"});
        }
        data.append(piece->bytes());
    }
    return replay(server.disk, data, state, replayed);
}

Result<NewCluster> recover_store(const StoppedServer& server, uint64_t number,
                                 const SavedState& saved, const Machine& machine, Instant now) {
    const auto& [id, store, disk, piece_bytes] = server;
    const NewCluster cluster = recovered_cluster(number, id, disk.hard_state.current_term, now);
    if (auto error = claim(store, machine)) return *error;
    if (auto error = found(store, id, cluster, saved, piece_bytes)) return *error;
    return cluster;
}

}  // namespace wavetank
