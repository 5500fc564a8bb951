#include "tools/wavetank/cluster/server_program.h"

#include <algorithm>
#include <string_view>

#include "tools/wavetank/base/program_main.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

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
    row::verb({"snapshot"}, "ID", "take a snapshot and compact this server's log"),
    row::text("\n"),
    row::option(option::kTimeout, "TIME", "how long to wait for an answer; default 10s"),
    row::option(option::kRequestId, "ID",
                "if the same command is repeated with this id, it is executed only once"),
    row::text(R"(
example:
  wavetank client --cluster here/cluster.textproto status
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::verb({"member add", "member remove"}),
    row::options_of(kClientCommand),
    row::text(R"(
exit code: 0 done; 1 refused; 2 no reply in time, so a command's outcome is
unknown; 64 wrong usage or file; 74 done, but the reply is too large
)"),
};
constexpr CommandTable kTextClientCommand{
    .name = "client",
    .summary = "send commands and queries to a cluster",
    .rows = kTextClientRows,
    .run = [](const Program& program, const Arguments& given) {
        return kClientCommand.run(program, given);
    }};

bool has_command(const std::vector<const Subcommand*>& commands, std::string_view name) {
    return std::ranges::any_of(commands,
                               [&](const Subcommand* command) { return command->name == name; });
}

}  // namespace

const Subcommand& text_client_command() {
    return *subcommand_of<kTextClientCommand>();
}

std::vector<const Subcommand*> application_commands(MakeMachine machine,
                                                    std::vector<const Subcommand*> own,
                                                    const std::vector<const Subcommand*>& usual) {
    if (!machine()->examples().empty() && !has_command(own, "client")) {
        own.insert(own.begin(), &text_client_command());
    }
    for (const Subcommand* command : usual) {
        if (!has_command(own, command->name)) own.push_back(command);
    }
    return own;
}

int server_main(int count, char** words, MakeMachine machine, std::vector<const Subcommand*> own) {
    return program_main(
        count, words,
        {machine, nullptr, application_commands(machine, std::move(own), cluster_commands())});
}

}  // namespace wavetank
