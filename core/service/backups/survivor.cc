// Applies the survivor's whole log, and founds the new cluster with the result.
#include "core/service/backups/survivor.h"

#include <fmt/format.h>

#include "core/backup/claim.h"
#include "core/backup/store_commands.h"
#include "core/process/ownership.h"
#include "core/service/backups/data_copy.h"
#include "core/service/server_store.h"

namespace wavetank {
namespace {

// A data directory of the old cluster, and the state after its last entry.
struct ReplayedServer {
    OpenedStore opened;
    std::unique_ptr<ReplicatedState> state;
    SavedState saved;
};

// Opening may convert the files.
Result<ReplayedServer> replay_server(MakeMachine machine, const std::string& data,
                                     const Survivor& survivor, Deployment deployment) {
    deployment.cluster = survivor.cluster();
    Result<OpenedStore> opened = open_store({data, survivor.id()}, deployment, [](const auto&) {});
    if (!opened.ok()) return opened.error();
    const Recovered& disk = opened.value().recovered;
    if (auto error = refuse_foreign_data(*opened.value().store, disk, *machine())) {
        return *error;
    }
    auto state = std::make_unique<ReplicatedState>(machine());
    Result<SavedState> saved = replay_store({survivor.id(), *opened.value().store, disk}, *state);
    if (!saved.ok()) return saved.error();
    if (LogEnd{saved.value().last.term, saved.value().last.index} != survivor.end) {
        return Error{"a server has changed the data meanwhile; stop it first"};
    }
    return ReplayedServer{std::move(opened.value()), std::move(state), std::move(saved.value())};
}

std::string name_of_copy(const Survivor& survivor) {
    return fmt::format("before-recovery-of-{}", survivor.cluster());
}

}  // namespace

Result<Survivor> look_at_survivor(const std::string& data) {
    LogEnd end;
    Result<Inspection> disk =
        inspect_storage({.path = data + "/raft.db",
                         .vfs = "",
                         .each_entry = [&](LogIndex index, const Entry& entry) {
                             end = {entry.term, index};
                         }});
    if (!disk.ok()) return refuse_without_permission(data).value_or(disk.error());
    const Inspection& found = disk.value();
    if (found.in_use) return Error{data + " is in use by a server; stop it first"};
    if (!found.damage.empty() || !found.identity || !found.state) {
        return Error{fmt::format("{} is damaged{}; use another server, or a backup", data,
                                 found.damage.empty() ? "" : ": " + found.damage.front())};
    }
    if (found.of_witness) return Error{data + " is of a witness, which has no commands"};
    if (!end.index) end = {found.state->base.term, found.state->base.index};
    if (!end.index) return Error{data + " has no entries; use another server, or a backup"};
    return Survivor{std::move(disk.value()), end};
}

// Looks at a copy, so that the server's own files stay as they are.
Result<DataBeside::Names> lacking_parts(MakeMachine machine, const std::string& data,
                                        const Survivor& survivor, const Deployment& next,
                                        const DataBeside& beside) {
    if (!beside.lacking) return DataBeside::Names();
    const DataCopy copy(data, name_of_copy(survivor));
    if (auto error = copy.make()) return *error;
    const Result<ReplayedServer> server = replay_server(machine, copy.draft(), survivor, next);
    if (!server.ok()) return server.error();
    return beside.lacking(data, server.value().state->machine());
}

Result<std::string> recover_server(MakeMachine machine, const std::string& data,
                                   const Survivor& survivor, const Deployment& next) {
    const OwnerKeeper owner(data);
    const DataCopy copy(data, name_of_copy(survivor));
    if (auto error = copy.make()) return refuse_without_permission(data).value_or(*error);
    const Result<Survivor> copied = look_at_survivor(copy.draft());
    if (!copied.ok()) return copied.error();
    if (auto error = copy.keep()) return *error;
    const Result<ReplayedServer> server = replay_server(machine, data, copied.value(), next);
    if (!server.ok()) return server.error();
    const auto& [opened, state, saved] = server.value();
    const Result<NewCluster> cluster =
        recover_store({survivor.id(), *opened.store, opened.recovered}, next.cluster, saved,
                      state->machine(), time_of_founding());
    if (!cluster.ok()) return cluster.error();
    wait_for_terms(cluster.value());
    return copy.path();
}

Result<SavedState> state_in(const std::string& data, MakeMachine machine,
                            const Deployment& deployment) {
    const Result<Survivor> survivor = look_at_survivor(data);
    if (!survivor.ok()) return survivor.error();
    Result<ReplayedServer> server = replay_server(machine, data, survivor.value(), deployment);
    if (!server.ok()) return server.error();
    return std::move(server.value().saved);
}

}  // namespace wavetank
