// `wavetank restore`: makes the data directory of a first member of a new cluster from a backup.
#include <fmt/format.h>

#include "core/backup/claim.h"
#include "core/backup/founding.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"
#include "tools/wavetank/cluster/server_store.h"

namespace wavetank {
namespace {

constexpr const char* kRestoreHelp =
    R"(usage: wavetank restore BACKUP --cluster FILE --id N --data DIR

Makes the data of one server of a new cluster from a backup. Do this for each
first member, with the same BACKUP and FILE. Then start them with 'wavetank
serve', without --create. If it is interrupted, give the same command again.

  --cluster FILE  the file of the new cluster. Its servers may be others than
                  before. Its number must be new, so that servers and clients of
                  the old cluster are refused
  --id N          the id of this server in FILE
  --data DIR      a folder without the data of a server

examples:
  wavetank restore monday.backup --cluster new.textproto --id 1 --data data/1
  wavetank cluster start --dir /tmp/again --restore monday.backup

exit code: 0 done, 1 not done, 64 wrong usage or file
)";

struct RestoreCall {
    std::string backup;
    std::string cluster_file;
    Deployment deployment;
    StoreRequest store;
};

Result<RestoreCall> read_restore_call(const Arguments& given) {
    for (const char* needed : {"cluster", "id", "data"}) {
        if (!given.has(needed)) return Error{fmt::format("--{} is missing", needed)};
    }
    if (given.words.size() != 1) return Error{"give one backup, such as monday.backup"};
    uint32_t id = 0;
    if (auto error = read_option(given, "id", &id, {.min = 1, .max = UINT32_MAX})) return *error;
    const std::string file = given.text("cluster");
    Result<Deployment> deployment = load_deployment(file);
    if (!deployment.ok()) return deployment.error();
    const DeployedServer* server = deployment.value().find(ServerId(id));
    if (server == nullptr) return Error{fmt::format("{} has no server {}", file, id)};
    if (server->role == DeployedRole::Spare) {
        return Error{fmt::format(
            "server {} is a spare, so it needs no backup: start it with --join, and add it", id)};
    }
    return RestoreCall{given.words.front(),
                       file,
                       std::move(deployment.value()),
                       {given.text("data"), ServerId(id), StoreRequest::Start::Join}};
}

// Until the last step, the directory is that of a server that waits to be added.
std::optional<Error> restore_into(const Program& program, const RestoreCall& call,
                                  const Backup& backup, const DataBeside& beside) {
    ReplicatedState state(program.machine());
    if (auto error = load_saved(backup.state, state)) return error;
    const Result<OpenedStore> opened = open_store(call.store, call.deployment, [](const auto&) {});
    if (!opened.ok()) {
        return Error{opened.error().message + "\na backup is restored into a new folder"};
    }
    Store& store = *opened.value().store;
    const Recovered& disk = opened.value().recovered;
    const NewCluster cluster{.number = call.deployment.cluster,
                             .members = call.deployment.configuration(),
                             .after_term = Term(backup.state.last.term.value() + kTermsLeftOut)};
    if (disk.entries.empty() && disk.snapshot == founder_of(cluster, backup.state).snapshot) {
        return std::nullopt;
    }
    if (disk.snapshot || !disk.entries.empty() || disk.hard_state.current_term) {
        return Error{
            fmt::format("{} has the data of a server; a backup is restored into a new "
                        "folder",
                        call.store.data)};
    }
    if (auto error = claim(store, state.machine())) return error;
    if (beside.restorer) {
        const Result<Backup> again = read_backup(call.backup, beside.restorer(call.store.data));
        if (!again.ok()) return again.error();
        if (again.value().state.last != backup.state.last) {
            return Error{call.backup + " was replaced meanwhile"};
        }
    }
    return found(store, call.store.server, cluster, backup.state);
}

}  // namespace

Result<int> restore_with(const Program& program, const Arguments& given, const DataBeside& beside) {
    const Result<RestoreCall> read = read_restore_call(given);
    if (!read.ok()) return read.error();
    const RestoreCall& call = read.value();
    const Result<Backup> backup = read_backup(call.backup);
    if (backup.ok() && backup.value().cluster == call.deployment.cluster) {
        return Error{fmt::format(
            "the backup is of cluster {}, and {} has the same number. Write a new one there "
            "(`cluster:`), so that the old servers cannot mix their data with the restored one",
            call.deployment.cluster, call.cluster_file)};
    }
    const std::optional<Error> problem =
        backup.ok() ? restore_into(program, call, backup.value(), beside) : backup.error();
    if (problem) {
        program.err << fmt::format("{} restore: {}\n", shown_name(program), problem->message);
        return kExitFailed;
    }
    program.out << fmt::format(
        "{}: server {} of cluster {}, with the state of cluster {} at entry {}\n", call.store.data,
        call.store.server.value(), call.deployment.cluster, backup.value().cluster,
        backup.value().state.last.index.value());
    return kExitPassed;
}

const Subcommand kRestoreCommand{
    .name = "restore",
    .summary = "make a server of a new cluster from a backup",
    .options = "cluster= id= data=",
    .run = [](const Program& program,
              const Arguments& given) { return restore_with(program, given, {}); },
    .help = kRestoreHelp};

}  // namespace wavetank
