#include "core/service/backups/cluster_backup.h"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <thread>

#include "core/backup/claim.h"
#include "core/process/ownership.h"
#include "core/service/deployed.h"
#include "core/service/server_store.h"

namespace wavetank {
namespace {

// Parts beside the state may be removed while the backup runs. Then it takes a newer state.
constexpr int kBackupRoundsMax = 10;

}  // namespace

Result<GatheredState> gather_state(MakeMachine machine, const Deployed& cluster, Duration patience,
                                   const DataBeside& beside, BackupWriter& writer,
                                   LogIndex earlier) {
    DataBeside::Names lost_before;
    for (int round = 0; round < kBackupRoundsMax; ++round) {
        Result<ClusterState> saved = state_for_backup(cluster, patience, earlier);
        if (!saved.ok()) return saved.error();
        ReplicatedState state(machine());
        if (auto error = load_saved(saved.value().state, state)) return *error;
        Result<DataBeside::Names> lost = DataBeside::Names();
        if (beside.save) lost = beside.save(cluster, state.machine(), writer);
        if (!lost.ok()) return lost.error();
        // What a newer state still needs has not been removed, but is lost.
        if (lost.value().empty() || lost.value() == lost_before) {
            return GatheredState{std::move(saved.value()), std::move(lost.value())};
        }
        lost_before = std::move(lost.value());
    }
    return Error{"clients remove data faster than it can be saved; try again when they are calmer"};
}

Instant time_of_founding() {
    return {std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count()};
}

std::optional<Error> found_and_wait(Store& store, ServerId server, const NewCluster& cluster,
                                    const SavedState& state) {
    if (auto error = found(store, server, cluster, state)) return error;
    std::this_thread::sleep_for(
        std::chrono::nanoseconds(wait_after_founding(cluster, time_of_founding()).nanos));
    return std::nullopt;
}

// Until the last step, the directory is that of a server that waits to be added.
std::optional<Error> restore_server(MakeMachine machine, const RestoreCall& call,
                                    const Backup& backup, const DataBeside& beside) {
    ReplicatedState state(machine());
    if (auto error = load_saved(backup.state, state)) return error;
    const OwnerKeeper owner(call.data);
    std::error_code unknown;
    const bool had_data = std::filesystem::exists(call.data + "/raft.db", unknown);
    const Result<OpenedStore> opened = open_store(
        {call.data, call.server, StoreRequest::Start::Join}, call.deployment, [](const auto&) {});
    if (!opened.ok()) {
        if (!had_data || refuse_without_permission(call.data)) return opened.error();
        return Error{opened.error().message + "\na backup is restored into a new folder"};
    }
    Store& store = *opened.value().store;
    const Recovered& disk = opened.value().recovered;
    const NewCluster cluster = restored_cluster(
        call.deployment.cluster, call.deployment.configuration(), backup.state, time_of_founding());
    if (disk.entries.empty() && disk.snapshot == founder_of(cluster, backup.state).snapshot) {
        // Another cluster may have used terms since the first restore.
        if (!disk.hard_state.unproven || disk.hard_state.current_term >= cluster.first_term)
            return std::nullopt;
        Write write;
        write.id = WriteId(1);
        write.hard_state = founder_of(cluster, backup.state).hard_state;
        const Result<WriteId> done = store.commit(std::span(&write, 1));
        return done.ok() ? store.seal() : done.error();
    }
    if (disk.snapshot || !disk.entries.empty() || disk.hard_state.current_term) {
        return Error{
            fmt::format("{} has the data of a server; a backup is restored into a new "
                        "folder",
                        call.data)};
    }
    if (auto error = claim(store, state.machine())) return error;
    if (beside.restorer) {
        const Result<Backup> again = read_backup(call.backup, beside.restorer(call.data));
        if (!again.ok()) return again.error();
        if (again.value().state.last != backup.state.last) {
            return Error{call.backup + " was replaced meanwhile"};
        }
    }
    return found_and_wait(store, call.server, cluster, backup.state);
}

}  // namespace wavetank
