// Calls the same functions as the commands `restore` and `recover`.
#include "tools/real/new_cluster.h"

#include <ctime>
#include <filesystem>

#include "core/backup/backup_file.h"
#include "core/service/backups/cluster_backup.h"
#include "core/service/backups/survivor.h"

namespace wavetank {
namespace {

std::optional<Error> abandon_all_but(LocalCluster& cluster, ServerId survivor) {
    for (const ServerId id : cluster.servers()) {
        if (id == survivor) continue;
        if (auto problem = cluster.remove_data(id)) return problem;
    }
    return cluster.renumber(cluster.deployment().cluster + 1);
}

}  // namespace

std::optional<Error> restore_all(LocalCluster& cluster, MakeMachine machine,
                                 const SavedState& backup) {
    const std::string path = cluster.directory() + "/scenario.backup";
    const auto writer = BackupWriter::open(path);
    if (!writer.ok()) return writer.error();
    const Result<uint64_t> written =
        writer.value()->finish({backup, cluster.deployment().cluster, std::time(nullptr)});
    if (!written.ok()) return written.error();
    const Result<Backup> read = read_backup(path);
    if (!read.ok()) return read.error();
    if (auto problem = abandon_all_but(cluster, ServerId())) return problem;
    const Deployment& deployment = cluster.deployment();
    for (const DeployedServer& server : deployment.servers) {
        if (server.role == DeployedRole::Spare) continue;
        const RestoreCall call{path, deployment, cluster.data_of(server.id), server.id};
        if (auto problem = restore_server(machine, call, read.value(), {})) return problem;
    }
    return std::nullopt;
}

Result<SavedState> recover_one(LocalCluster& cluster, MakeMachine machine, ServerId survivor) {
    const std::string data = cluster.data_of(survivor);
    Result<SavedState> state = state_in(data, machine, cluster.deployment());
    if (!state.ok()) return state;
    if (auto problem = abandon_all_but(cluster, survivor)) return *problem;
    const Result<Survivor> looked = look_at_survivor(data);
    if (!looked.ok()) return looked.error();
    const Result<std::string> copy =
        recover_server(machine, data, looked.value(), cluster.deployment());
    if (!copy.ok()) return copy.error();
    return state;
}

Result<std::vector<SavedState>> first_states(const LocalCluster& cluster, MakeMachine machine) {
    std::vector<SavedState> states;
    for (const ServerId id : cluster.servers()) {
        std::error_code ignored;
        if (!std::filesystem::exists(cluster.data_of(id), ignored)) continue;
        Result<SavedState> state = state_in(cluster.data_of(id), machine, cluster.deployment());
        if (!state.ok()) return state.error();
        states.push_back(std::move(state.value()));
    }
    return states;
}

}  // namespace wavetank
