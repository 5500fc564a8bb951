// The commands run in this process, and their output is only kept for an error.
#include "tools/wavetank/real/new_cluster.h"

#include <fmt/format.h>

#include <ctime>
#include <filesystem>
#include <sstream>

#include "core/backup/backup_file.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

std::optional<Error> run_quietly(const Subcommand& command, MakeMachine machine,
                                 const std::vector<std::string>& words) {
    std::ostringstream output;
    const Program quiet{.name = "wavetank", .out = output, .err = output, .machine = machine};
    if (run_command(command, quiet, words) == kExitPassed) return std::nullopt;
    return Error{fmt::format("`{}` has failed:\n{}", command.name, output.str())};
}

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
    if (auto problem = abandon_all_but(cluster, ServerId())) return problem;
    for (const DeployedServer& server : cluster.deployment().servers) {
        if (server.role == DeployedRole::Spare) continue;
        auto problem =
            run_quietly(kRestoreCommand, machine,
                        {path, "--cluster", cluster.file(), "--id",
                         std::to_string(server.id.value()), "--data", cluster.data_of(server.id)});
        if (problem) return problem;
    }
    return std::nullopt;
}

Result<SavedState> recover_one(LocalCluster& cluster, MakeMachine machine, ServerId survivor) {
    const std::string data = cluster.data_of(survivor);
    Result<SavedState> state = state_in(data, machine, cluster.deployment());
    if (!state.ok()) return state;
    std::optional<Error> problem = abandon_all_but(cluster, survivor);
    if (!problem) {
        problem = run_quietly(kRecoverCommand, machine,
                              {"--data", data, "--cluster", cluster.file(), "--yes"});
    }
    if (problem) return *problem;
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
