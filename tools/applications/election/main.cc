// The program `election`: all commands of `wavetank` for clusters that elect a leader, and
// `leader`.
#include <fmt/format.h>
#include <wavetank/application.h>
#include <wavetank/commands.h>

#include <thread>

#include "core/applications/election/note.h"
#include "core/client/ask_status.h"

namespace wavetank {
namespace {

constexpr Duration kPatience = milliseconds(500);  // for one server

// The status of this server if it leads now. Its term is the same before and after a majority has
// confirmed that it leads, so that was in this term.
std::optional<ServerStatus> confirmed_leader(const Deployed& deployed, ServerId server) {
    std::optional<ServerStatus> leader;
    talk_to(deployed, {.request = kPatience, .operation = kPatience}, [&](ClientSession& session) {
        const auto before = ask_status(session, server);
        if (!before || before->role != Role::Leader || !session.call(true, "note")) return;
        const auto after = ask_status(session, server);
        if (after && after->role == Role::Leader && after->term == before->term) leader = after;
    });
    return leader;
}

Result<int> run_leader(const Program& program, const Arguments& given) {
    if (!given.words.empty()) return Error{"'" + given.words.front() + "' belongs to no option"};
    Duration timeout = seconds(10);
    option::kTimeout.read(given, &timeout);
    const Result<Deployed> deployed =
        load_deployed(option::kCluster.text(given), {.folder = option::kTls.text(given)});
    if (!deployed.ok()) {
        program.err << deployed.error().message << "\n";
        return kExitUsage;
    }
    const Deadline deadline(timeout);
    while (!deadline.passed()) {
        for (const DeployedServer& server : deployed.value().servers) {
            const auto leader = confirmed_leader(deployed.value(), server.id);
            if (!leader) continue;
            program.out << fmt::format("server {} leads term {}\n", leader->server.value(),
                                       leader->term.value());
            return kExitPassed;
        }
        std::this_thread::sleep_for(std::chrono::milliseconds(20));
    }
    program.err << "nobody leads\n" << complaints_about(deployed.value());
    return kExitUnknown;
}

constexpr CommandRow kLeaderRows[] = {
    row::text(R"(usage: wavetank leader --cluster FILE [--timeout TIME]

Prints who leads, after a majority has confirmed it.

)"),
    row::option(option::kCluster, "FILE", "the servers of the cluster, with their addresses"),
    row::option(option::kTimeout, "TIME", "how long to wait for a leader; default 10s"),
    row::option(option::kTls, "DIR",
                "the folder with client.pem and client.key, if it is not the one that FILE names"),
    row::text(R"(
example:
  wavetank leader --cluster here/cluster.textproto

exit code: 0 there is a leader, 2 none was found in time, 64 wrong usage or file
)"),
    row::required(option::kCluster),
};

constexpr CommandTable kLeader{
    .name = "leader", .summary = "print who leads", .rows = kLeaderRows, .run = run_leader};

}  // namespace
}  // namespace wavetank

int main(int count, char** words) {
    return wavetank::main<wavetank::Note>(count, words,
                                          {wavetank::subcommand_of<wavetank::kLeader>()});
}
