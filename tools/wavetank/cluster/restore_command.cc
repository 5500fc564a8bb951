// `wavetank restore`: makes the data directory of a first member of a new cluster from a backup.
#include <fmt/format.h>

#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

Result<RestoreCall> read_restore_call(const Arguments& given) {
    if (given.words.size() != 1) return Error{"give one backup, such as monday.backup"};
    uint32_t id = 0;
    option::kId.read(given, &id);
    const std::string file = option::kCluster.text(given);
    Result<Deployment> deployment = load_deployment(file);
    if (!deployment.ok()) return deployment.error();
    const DeployedServer* server = deployment.value().find(ServerId(id));
    if (server == nullptr) return Error{fmt::format("{} has no server {}", file, id)};
    if (server->role == DeployedRole::Spare) {
        return Error{fmt::format(
            "server {} is a spare, so it needs no backup: start it with --join, and add it", id)};
    }
    return RestoreCall{given.words.front(), std::move(deployment.value()), option::kDir.text(given),
                       ServerId(id)};
}

}  // namespace

Result<int> restore_with(const Program& program, const Arguments& given, const DataBeside& beside) {
    const Result<RestoreCall> read = read_restore_call(given);
    if (!read.ok()) return read.error();
    const RestoreCall& call = read.value();
    Result<Backup> backup = read_backup(call.backup);
    if (backup.ok() && option::kAdopt.in(given)) {
        backup.value().state.application.clear();
        backup.value().state.origin.reset();
    }
    if (backup.ok() && backup.value().cluster == call.deployment.cluster) {
        return Error{fmt::format(
            "the backup is of cluster {}, and {} has the same number. Write a new one there "
            "(`cluster:`), so that the old servers cannot mix their data with the restored one. If "
            "the old cluster still uses that file, take a copy of it, or a new --dir",
            call.deployment.cluster, option::kCluster.text(given))};
    }
    const std::optional<Error> problem =
        backup.ok() ? restore_server(program.machine, call, backup.value(), beside)
                    : backup.error();
    if (problem) {
        program.err << fmt::format("{} restore: {}\n", shown_name(program), problem->message);
        return kExitFailed;
    }
    program.out << fmt::format(
        "{}: server {} of cluster {}, with the state of cluster {} at entry {}\n", call.data,
        call.server.value(), call.deployment.cluster, backup.value().cluster,
        backup.value().state.last.index.value());
    return kExitPassed;
}

constexpr CommandRow kRestoreRows[] = {
    row::text(R"(usage: wavetank restore BACKUP --cluster FILE --id N --dir DIR

Initializes one server of a new cluster from a backup. Do this for each initial
member, with the same BACKUP and FILE. Then start them with 'wavetank serve',
without --create. If it is interrupted, rerun the command.

)"),
    row::option(option::kCluster, "FILE",
                "the file of the new cluster. Its servers may differ from before. Its number must "
                "be new, so that servers and clients of the old cluster are refused"),
    row::option(option::kId, "N", "the id of this server in FILE"),
    row::option(option::kDir, "DIR", "a folder that contains no server data"),
    row::option(option::kAdopt, "", "accept a backup from before the application was renamed"),
    row::text(R"(
examples:
  wavetank restore monday.backup --cluster new.textproto --id 1 --dir data/1
  wavetank cluster start --dir /tmp/again --restore monday.backup

exit code: 0 done, 1 not done, 64 wrong usage or file
)"),
    row::required(option::kCluster),
    row::required(option::kId),
    row::required(option::kDir),
};

constexpr CommandTable kRestoreCommand{.name = "restore",
                                       .summary = "create a server of a new cluster from a backup",
                                       .rows = kRestoreRows,
                                       .run = [](const Program& program, const Arguments& given) {
                                           return restore_with(program, given, {});
                                       }};

}  // namespace wavetank
