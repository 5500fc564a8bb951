// `wavetank recover`: makes one intact server the only member of a new cluster.
#include <fmt/format.h>

#include <algorithm>

#include "core/service/backups/survivor.h"
#include "core/service/cluster_numbers.h"
#include "core/service/deployed.h"
#include "tools/wavetank/cluster/backups.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

// Prints what the other members of the old cluster say.
std::vector<ServerStatus> ask_old_cluster(const Program& program, const Survivor& survivor,
                                          const std::optional<Deployed>& old) {
    std::vector<ServerStatus> answers;
    if (!old) {
        program.out << "The other servers were not asked; with TLS that needs --old FILE.\n";
        return answers;
    }
    const Configuration members = survivor.members();
    for (const ServerId id : members.all()) {
        if (old->find(id) != nullptr) continue;
        program.out << fmt::format(
            "Server {} was NOT ASKED whether it leads; that needs --old FILE.\n", id.value());
    }
    answers = statuses_of(*old);
    for (const DeployedServer& server : old->servers) {
        if (server.id == survivor.id()) continue;
        const auto status = std::ranges::find(answers, server.id, &ServerStatus::server);
        if (status == answers.end()) {
            program.out << fmt::format("Server {} does not answer for cluster {}.\n",
                                       server.id.value(), old->cluster);
            continue;
        }
        program.out << fmt::format(
            "Server {} answers, with entries up to {}{}.\n", server.id.value(),
            status->last.value(),
            status->commit > survivor.end.index
                ? ": IT HAS COMMITTED ENTRIES THAT WOULD BE LOST. Recover that server instead"
                : "");
    }
    return answers;
}

// An error if a server of the new file runs in a third cluster: a recovery with another number.
std::optional<Error> refuse_third_cluster(const Survivor& survivor, const Deployment& next) {
    for (const auto& [server, number] : cluster_numbers_at(next)) {
        if (number == next.cluster || number == survivor.cluster()) continue;
        return Error{
            fmt::format("server {0} runs in cluster {1}. If it was recovered, a second recovery "
                        "would split the "
                        "cluster: join cluster {1} instead. Otherwise stop server {0} first",
                        server.value(), number)};
    }
    return std::nullopt;
}

std::optional<Error> ask_the_others(const Program& program, const Survivor& survivor,
                                    const std::optional<Deployed>& old, const Deployment& next) {
    OtherServers others{.old_number = survivor.cluster(),
                        .of_old = ask_old_cluster(program, survivor, old),
                        .new_number = next.cluster};
    const auto credentials = load_client_credentials(next, OurCertificate().name);
    if (credentials.ok()) {
        others.of_new = statuses_of({next, credentials.value()});
    } else {
        program.out << "Nobody was asked whether the recovery has been done already: "
                    << credentials.error().message << "\n";
    }
    if (auto error = refuse_recovery(others)) return error;
    return refuse_third_cluster(survivor, next);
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

// An error if the new file cannot be used for this server.
std::optional<Error> check_new_file(const Arguments& given, const Deployment& next,
                                    const Survivor& survivor) {
    const std::string data = option::kDir.text(given);
    const std::string file = option::kCluster.text(given);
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
    if (!option::kOld.in(given)) {
        if (!next.tls.empty()) return std::optional<Deployed>();
        Deployed old{next, nullptr};
        old.cluster = survivor.cluster();
        return std::optional(std::move(old));
    }
    Result<Deployed> old = load_deployed(option::kOld.text(given));
    if (!old.ok()) return old.error();
    if (old.value().cluster == survivor.cluster()) return std::optional(std::move(old.value()));
    return Error{fmt::format("{} is for cluster {}, and the data is of cluster {}",
                             option::kOld.text(given), old.value().cluster, survivor.cluster())};
}

int recovery_failed(const Program& program, const Error& why) {
    program.err << fmt::format("{} recover: {}\n", shown_name(program), why.message);
    return kExitFailed;
}

}  // namespace

Result<int> recover_with(const Program& program, const Arguments& given, const DataBeside& beside) {
    if (!given.words.empty()) {
        return Error{fmt::format("'{}' belongs to no option", given.words.front())};
    }
    const std::string data = option::kDir.text(given);
    const std::string file = option::kCluster.text(given);
    const Result<Deployment> next = load_deployment(file);
    if (!next.ok()) return next.error();
    const Result<Survivor> looked = look_at_survivor(data);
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
    if (auto error = ask_the_others(program, survivor, old.value(), next.value())) {
        return recovery_failed(program, *error);
    }
    const auto lacking = lacking_parts(program.machine, data, survivor, next.value(), beside);
    if (!lacking.ok()) return recovery_failed(program, lacking.error());
    announce_loss(program, survivor, next.value().cluster, lacking.value());
    if (!option::kYes.in(given)) {
        program.out << "\nNothing was changed. To recover, add --yes.\n";
        return kExitFailed;
    }
    program.out << std::flush;
    const Result<std::string> copy = recover_server(program.machine, data, survivor, next.value());
    if (!copy.ok()) return recovery_failed(program, copy.error());
    program.out << fmt::format("\nDone. The old data is in {}.\n", copy.value());
    program.out << fmt::format(
        "Start it:\n  {0} serve --id {1} --cluster {2} --dir {3}\n"
        "Then start each other server with --join and a new folder, and add it:\n"
        "  {0} client --cluster {2} member add ID\n",
        shown_name(program), id, file, data);
    return kExitPassed;
}

constexpr CommandRow kRecoverRows[] = {
    row::text(R"(usage: wavetank recover --dir DIR --cluster FILE [--yes]

Disaster recovery after a majority is permanently lost: makes one stopped server
the only member of a new cluster, keeping its data. Without --yes, it only says
what may be lost. It keeps a copy of the old data in DIR. If it is interrupted,
DIR holds either the old or the new state; rerun the command. Recover only one
server; the others join it.

)"),
    row::option(option::kDir, "DIR", "the data of the server that has the newest entries"),
    row::option(option::kCluster, "FILE",
                "the cluster file, with a new number (`cluster:`), so that the old servers are "
                "refused if they come back"),
    row::option(option::kYes, "", "recover the server; without it, nothing is changed"),
    row::option(option::kOld, "FILE",
                "the old file, used to contact the other servers; needed with TLS or changed "
                "addresses. Aborts if one of them is leader"),
    row::text(R"(
example:
  wavetank recover --dir data/1 --cluster new.textproto

exit code: 0 done, 1 not done, 64 wrong usage or file
)"),
    row::required(option::kDir),
    row::required(option::kCluster),
};

constexpr CommandTable kRecoverCommand{
    .name = "recover",
    .summary = "continue with one server when the majority is gone",
    .rows = kRecoverRows,
    .run = [](const Program& program, const Arguments& given) {
        return recover_with(program, given, {});
    }};

}  // namespace wavetank
