// `wavetank recover`: makes one intact server the only member of a new cluster.
#include <fmt/format.h>

#include <filesystem>

#include "core/backup/claim.h"
#include "core/backup/founding.h"
#include "core/storage/inspection.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"
#include "tools/wavetank/cluster/data_copy.h"
#include "tools/wavetank/cluster/deployed.h"
#include "tools/wavetank/cluster/server_store.h"

namespace wavetank {
namespace {

constexpr const char* kRecoverHelp = R"(usage: wavetank recover --data DIR --cluster FILE [--yes]

For a cluster whose majority is gone for good: makes one stopped server the only
member of a new cluster, with all that it has. Without --yes, it only says what
may be lost. It keeps a copy of the old data in DIR. If it is interrupted, DIR
is the old server or the new one; give the same command again.

  --data DIR      the data of the server that has the newest entries
  --cluster FILE  the cluster's file, with a new number (`cluster:`), so that
                  the old servers are refused if they come back
  --yes           do it
  --old FILE      the old file, with which the other servers are asked; needed
                  with TLS or other addresses. A leader among them stops this

example:
  wavetank recover --data data/1 --cluster new.textproto

exit code: 0 done, 1 not done, 64 wrong usage or file
)";

// Of two logs, that with the higher pair is the newer one.
struct LogEnd {
    Term term;
    LogIndex index;
    friend bool operator==(const LogEnd&, const LogEnd&) = default;
};

struct Survivor {
    Inspection disk;
    LogEnd end;
    ServerId id() const { return disk.identity->server; }
    uint64_t cluster() const { return disk.identity->cluster; }
    Configuration members() const {
        if (disk.configuration) return disk.configuration->configuration;
        const auto& snapshot = disk.state->snapshot;
        return snapshot ? snapshot->meta.configuration : disk.identity->configuration;
    }
};

Result<Survivor> look_at(const std::string& data) {
    LogEnd end;
    Result<Inspection> disk =
        inspect_storage({.path = data + "/raft.db",
                         .vfs = "",
                         .each_entry = [&](LogIndex index, const Entry& entry) {
                             end = {entry.term, index};
                         }});
    if (!disk.ok()) return disk.error();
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

// Prints what the other members say. An error if the cluster needs no recovery.
std::optional<Error> ask_the_others(const Program& program, const Survivor& survivor,
                                    const std::optional<Deployed>& old) {
    if (!old) {
        program.out << "The other servers were not asked; with TLS that needs --old FILE.\n";
        return std::nullopt;
    }
    const Configuration members = survivor.members();
    for (const ServerId id : members.all()) {
        if (old->find(id) != nullptr) continue;
        program.out << fmt::format(
            "Server {} was NOT ASKED whether it leads; that needs --old FILE.\n", id.value());
    }
    for (const DeployedServer& server : old->servers) {
        if (server.id == survivor.id()) continue;
        const std::optional<ServerStatus> status = status_of(*old, server.id, seconds(1));
        if (status && status->role == Role::Leader) {
            return Error{fmt::format(
                "server {} leads cluster {}, so a majority is there, and a recovery would only "
                "lose data. Start this server again, or replace it",
                server.id.value(), old->cluster)};
        }
        if (!status) {
            program.out << fmt::format("Server {} does not answer.\n", server.id.value());
            continue;
        }
        program.out << fmt::format(
            "Server {} answers, with entries up to {}{}.\n", server.id.value(),
            status->last.value(),
            status->commit > survivor.end.index
                ? ": IT HAS COMMITTED ENTRIES THAT WOULD BE LOST. Recover that server instead"
                : "");
    }
    return std::nullopt;
}

void announce_loss(const Program& program, const Survivor& survivor, uint64_t number,
                   const DataBeside::Names& lacking) {
    const uint64_t last = survivor.end.index.value();
    program.out << fmt::format(
        "\nThe recovery makes it the only member of cluster {}.\n"
        "  Lost: all that the others have committed after entry {}, although clients got replies.\n"
        "  Kept: all entries up to {}, also the last ones, which may never have been committed.\n",
        number, last, last);
    if (!lacking.empty()) {
        program.out << fmt::format(
            "  Lost: {} parts beside the state, such as {}, unless you copy them from another "
            "server.\n",
            lacking.size(), lacking.front());
    }
    const HardState& hard = survivor.disk.state->hard_state;
    if (!hard.joined || !survivor.members().contains(survivor.id())) {
        program.out << "  This server was catching up, or was removed. It may be far behind.\n";
    }
    program.out << "Of several servers, take the one with the highest term of the last entry, and "
                   "then\nwith the highest entry. Without --yes, this command shows both.\n";
}

Result<std::string> snapshot_in(const OpenedStore& opened) {
    std::string data;
    const std::optional<SnapshotMeta>& meta = opened.recovered.snapshot;
    while (meta && data.size() < meta->bytes) {
        const auto bytes = std::min<uint64_t>(meta->bytes - data.size(), uint64_t{1} << 20);
        const auto piece = opened.store->read_snapshot(meta->index(), {data.size(), bytes});
        if (!piece || piece->size() == 0) {
            return opened.store->damage().value_or(Error{"its snapshot cannot be read"});
        }
        data.append(piece->bytes());
    }
    return data;
}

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
    const Result<std::string> snapshot = snapshot_in(opened.value());
    if (!snapshot.ok()) return snapshot.error();
    auto state = std::make_unique<ReplicatedState>(machine());
    Result<SavedState> saved = replay(disk, snapshot.value(), *state);
    if (!saved.ok()) return saved.error();
    if (LogEnd{saved.value().last.term, saved.value().last.index} != survivor.end) {
        return Error{"a server has changed the data meanwhile; stop it first"};
    }
    return ReplayedServer{std::move(opened.value()), std::move(state), std::move(saved.value())};
}

std::string name_of_copy(const Survivor& survivor) {
    return fmt::format("before-recovery-of-{}", survivor.cluster());
}

// Looks at a copy, so that the server's own files stay as they are.
Result<DataBeside::Names> lacking_parts(const Program& program, const std::string& data,
                                        const Survivor& survivor, const Deployment& next,
                                        const DataBeside& beside) {
    if (!beside.lacking) return DataBeside::Names();
    const DataCopy copy(data, name_of_copy(survivor));
    if (auto error = copy.make()) return *error;
    const Result<ReplayedServer> server =
        replay_server(program.machine, copy.draft(), survivor, next);
    if (!server.ok()) return server.error();
    return beside.lacking(data, server.value().state->machine());
}

std::optional<Error> carry_out(const Program& program, const std::string& data,
                               const Survivor& survivor, const Deployment& next) {
    const DataCopy copy(data, name_of_copy(survivor));
    if (auto error = copy.make()) return error;
    const Result<Survivor> copied = look_at(copy.draft());
    if (!copied.ok()) return copied.error();
    if (auto error = copy.keep()) return error;
    const Result<ReplayedServer> server =
        replay_server(program.machine, data, copied.value(), next);
    if (!server.ok()) return server.error();
    const auto& [opened, state, saved] = server.value();
    const Term term = opened.recovered.hard_state.current_term;
    const NewCluster cluster{.number = next.cluster,
                             .members = Configuration::of_voters({survivor.id()}),
                             .after_term = Term(term.value() + kTermsLeftOut)};
    if (auto error = claim(*opened.store, state->machine())) return error;
    if (auto error = found(*opened.store, survivor.id(), cluster, saved)) return error;
    program.out << fmt::format("\nDone. The old data is in {}.\n", copy.path());
    return std::nullopt;
}

// An error if the new file cannot be used for this server.
std::optional<Error> check_new_file(const Arguments& given, const Deployment& next,
                                    const Survivor& survivor) {
    const std::string data = given.text("data");
    const std::string file = given.text("cluster");
    const uint32_t id = survivor.id().value();
    if (next.find(survivor.id()) == nullptr) {
        return Error{fmt::format("{} is of server {}, which {} does not have", data, id, file)};
    }
    if (next.options_of(survivor.id()).priority == 0) {
        return Error{fmt::format("server {} must lead, so give it a priority in {}", id, file)};
    }
    if (next.cluster != survivor.cluster()) return std::nullopt;
    return Error{fmt::format(
        "{0} is of cluster {1}, and {2} has the same number. If {0} was recovered before, start "
        "its server. If not, write a new number into a copy of {2} (`cluster:`)",
        data, survivor.cluster(), file)};
}

// How the old cluster can be asked. Nothing if there are no certificates for it.
Result<std::optional<Deployed>> old_cluster(const Arguments& given, const Deployment& next,
                                            const Survivor& survivor) {
    if (!given.has("old")) {
        if (!next.tls.empty()) return std::optional<Deployed>();
        Deployed old{next, nullptr};
        old.cluster = survivor.cluster();
        return std::optional(std::move(old));
    }
    Result<Deployed> old = load_deployed(given.text("old"));
    if (!old.ok()) return old.error();
    if (old.value().cluster == survivor.cluster()) return std::optional(std::move(old.value()));
    return Error{fmt::format("{} is for cluster {}, and the data is of cluster {}",
                             given.text("old"), old.value().cluster, survivor.cluster())};
}

int recovery_failed(const Program& program, const Error& why) {
    program.err << fmt::format("{} recover: {}\n", shown_name(program), why.message);
    return kExitFailed;
}

}  // namespace

Result<SavedState> state_in(const std::string& data, MakeMachine machine,
                            const Deployment& deployment) {
    const Result<Survivor> survivor = look_at(data);
    if (!survivor.ok()) return survivor.error();
    Result<ReplayedServer> server = replay_server(machine, data, survivor.value(), deployment);
    if (!server.ok()) return server.error();
    return std::move(server.value().saved);
}

Result<int> recover_with(const Program& program, const Arguments& given, const DataBeside& beside) {
    for (const char* needed : {"data", "cluster"}) {
        if (!given.has(needed)) return Error{fmt::format("--{} is missing", needed)};
    }
    if (!given.words.empty()) {
        return Error{fmt::format("'{}' belongs to no option", given.words.front())};
    }
    const std::string data = given.text("data");
    const std::string file = given.text("cluster");
    const Result<Deployment> next = load_deployment(file);
    if (!next.ok()) return next.error();
    const Result<Survivor> looked = look_at(data);
    if (!looked.ok()) return recovery_failed(program, looked.error());
    const Survivor& survivor = looked.value();
    const uint32_t id = survivor.id().value();
    if (auto error = check_new_file(given, next.value(), survivor)) return *error;
    const auto old = old_cluster(given, next.value(), survivor);
    if (!old.ok()) return old.error();

    program.out << fmt::format(
        "Server {} of cluster {} is intact. Its last entry is {} of term {}. The members were "
        "{}.\n",
        id, survivor.cluster(), survivor.end.index.value(), survivor.end.term.value(),
        survivor.members().to_string());
    if (auto error = ask_the_others(program, survivor, old.value())) {
        return recovery_failed(program, *error);
    }
    const auto lacking = lacking_parts(program, data, survivor, next.value(), beside);
    if (!lacking.ok()) return recovery_failed(program, lacking.error());
    announce_loss(program, survivor, next.value().cluster, lacking.value());
    if (!given.has("yes")) {
        program.out << "\nNothing was changed. To recover, add --yes.\n";
        return kExitFailed;
    }
    program.out << std::flush;
    if (auto error = carry_out(program, data, survivor, next.value())) {
        return recovery_failed(program, *error);
    }
    program.out << fmt::format(
        "Start it:\n  {0} serve --id {1} --cluster {2} --data {3}\n"
        "Then start each other server with --join and a new folder, and add it:\n"
        "  {0} client --cluster {2} member add ID\n",
        shown_name(program), id, file, data);
    return kExitPassed;
}

const Subcommand kRecoverCommand{
    .name = "recover",
    .summary = "go on with one server when the majority is gone",
    .options = "data= cluster= old= yes",
    .run = [](const Program& program,
              const Arguments& given) { return recover_with(program, given, {}); },
    .help = kRecoverHelp};

}  // namespace wavetank
