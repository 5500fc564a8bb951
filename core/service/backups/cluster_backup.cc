#include "core/service/backups/cluster_backup.h"

#include <fmt/format.h>

#include <chrono>
#include <filesystem>
#include <thread>

#include "core/backup/store_commands.h"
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

void wait_for_terms(const NewCluster& cluster) {
    std::this_thread::sleep_for(
        std::chrono::nanoseconds(wait_after_founding(cluster, time_of_founding()).nanos));
}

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
    const NewCluster cluster = restored_cluster(
        call.deployment.cluster, call.deployment.configuration(), backup.state, time_of_founding());
    const auto restore_parts = [&]() -> std::optional<Error> {
        if (!beside.restorer) return std::nullopt;
        const Result<Backup> again = read_backup(call.backup, beside.restorer(call.data));
        if (!again.ok()) return again.error();
        if (again.value().state.last == backup.state.last) return std::nullopt;
        return Error{call.backup + " was replaced meanwhile"};
    };
    const Result<bool> restored =
        restore_store({call.server, *opened.value().store, opened.value().recovered}, cluster,
                      backup.state, state.machine(), restore_parts);
    if (!restored.ok()) return restored.error();
    if (!restored.value())
        return Error{call.data +
                     " has the data of a server; a backup is restored into a new folder"};
    wait_for_terms(cluster);
    return std::nullopt;
}

}  // namespace wavetank
