// The commands of an application, besides the usual ones.
#include "tools/wavetank/application_main.h"

#include <algorithm>
#include <string_view>

#include "scenarios/run/simulation_engine.h"
#include "tools/wavetank/base/program_main.h"
#include "tools/wavetank/cluster/commands.h"
#include "tools/wavetank/load/commands.h"
#include "tools/wavetank/simulate/commands.h"

namespace wavetank {
namespace {

Result<int> run_test(const Program& program, const Arguments& arguments) {
    Arguments all = arguments;
    all.options[option::kSwarm.name] = {""};
    return kRunCommand.run(program, all);
}

constexpr CommandRow kTestRows[] = {
    row::text(R"(usage: wavetank test [OPTIONS]

Tests the application, first alone: equal commands must get equal replies, also
after a snapshot, and damaged ones must do no harm. Then each seed gives a
random cluster with random faults, and clients that send the examples of the
application (Application::examples). All replies must fit one order of the
commands, and all servers must agree.

)"),
    row::option(option::kSeeds, "A..B", "the seeds; --seeds fresh: 1000 new ones"),
    row::option(option::kFor, "TIME", "start new runs for this time, such as 10m"),
    row::text(R"(
example:
  wavetank test --seeds 1..1000

'wavetank run --help=all' shows more options; `test` is `run --swarm`.
)"),
    row::options_of(kRunCommand),
};
constexpr CommandTable kTestCommand{.name = "test",
                                    .summary = "test the application under random faults",
                                    .rows = kTestRows,
                                    .run = run_test};

constexpr CommandRow kTextClientRows[] = {
    row::text(R"(usage: wavetank client --cluster FILE OPERATION [OPTIONS]

Sends one command or query to a real cluster, and prints the reply.

)"),
    row::verb({"do"}, "TEXT...", "a command; `do` can be left out"),
    row::verb({"ask"}, "TEXT...", "a query, which changes nothing"),
    row::verb({"watch"}, "TEXT...", "a query; prints each new answer until Ctrl-C"),
    row::text("\n"),
    row::verb({"status"}, "", "show the state of every server"),
    row::verb({"member list"}, "", "show the members; also member add ID, member remove ID"),
    row::verb({"transfer"}, "[ID]", "transfer the leadership"),
    row::verb({"snapshot"}, "ID", "shorten the log of this server by a new snapshot"),
    row::text("\n"),
    row::option(option::kTimeout, "T", "how long to wait for an answer; default 10s"),
    row::option(option::kRequestId, "ID",
                "if the same command is repeated with this id, it is executed only once"),
    row::text(R"(
example:
  wavetank client --cluster here/cluster.textproto status

exit code: 0 done; 1 refused; 2 no reply in time, so a command may have been
done or not; 64 wrong usage or file
)"),
    row::verb({"member add", "member remove"}),
    row::options_of(kClientCommand),
};
constexpr CommandTable kTextClientCommand{
    .name = "client",
    .summary = "send commands and queries to a cluster",
    .rows = kTextClientRows,
    .run = [](const Program& program, const Arguments& given) {
        return kClientCommand.run(program, given);
    }};

// The program's own commands replace the usual ones with the same name.
std::vector<const Subcommand*> with_usual(std::vector<const Subcommand*> own) {
    std::vector<const Subcommand*> all = own;
    for (const Subcommand* command : all_commands()) {
        const auto replaces = [&](const Subcommand* mine) {
            return std::string_view(mine->name) == command->name;
        };
        if (std::none_of(own.begin(), own.end(), replaces)) all.push_back(command);
    }
    return all;
}

}  // namespace

std::vector<const Subcommand*> all_commands() {
    std::vector<const Subcommand*> all = simulation_commands();
    std::ranges::replace(all, subcommand_of<kRunCommand>(), subcommand_of<kRunOrRealCommand>());
    all.insert(all.end(), {subcommand_of<kClusterCommand>(), subcommand_of<kClientCommand>(),
                           subcommand_of<kTortureCommand>(), subcommand_of<kServeCommand>(),
                           subcommand_of<kBenchCommand>(), subcommand_of<kCalibrateCommand>(),
                           subcommand_of<kInspectCommand>(), subcommand_of<kBackupCommand>(),
                           subcommand_of<kRestoreCommand>(), subcommand_of<kRecoverCommand>()});
    return all;
}

const Subcommand& text_client_command() {
    return *subcommand_of<kTextClientCommand>();
}

int application_main(int count, char** words, MakeMachine machine,
                     std::vector<const Subcommand*> own) {
    if (!machine()->examples().empty()) {
        const auto is_client = [](const Subcommand* mine) {
            return std::string_view(mine->name) == "client";
        };
        if (std::none_of(own.begin(), own.end(), is_client)) {
            own.insert(own.begin(), &text_client_command());
        }
        own.insert(own.begin(), subcommand_of<kTestCommand>());
    }
    const SimulationEngine engine(machine);
    return program_main(count, words, {machine, &engine, with_usual(std::move(own))});
}

}  // namespace wavetank
