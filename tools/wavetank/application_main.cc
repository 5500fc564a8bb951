// The commands of an application, besides the usual ones.
#include "tools/wavetank/application_main.h"

#include <algorithm>

#include "tools/runner/simulation_engine.h"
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

Tests the application, first in isolation: identical commands must get identical
replies, even after a snapshot, and malformed ones must do no harm. Then each
seed gives a random cluster with random faults, and clients that send the
application's examples (Application::examples). All replies must fit one order
of the commands, and all servers must agree.

)"),
    row::option(option::kSeeds, "A..B", "the seeds; --seeds fresh: 1000 new ones"),
    row::option(option::kDuration, "TIME", "start new runs for this long, such as 10m"),
    row::text(R"(
example:
  wavetank test --seeds 1..1000

'test' is the same as 'run --swarm'.
)"),
    row::more(),
    row::text("\nmore options:\n"),
    row::options_of(kRunCommand),
};
constexpr CommandTable kTestCommand{.name = "test",
                                    .summary = "test the application under random faults",
                                    .rows = kTestRows,
                                    .run = run_test};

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

int application_main(int count, char** words, MakeMachine machine,
                     std::vector<const Subcommand*> own) {
    std::vector<const Subcommand*> all =
        application_commands(machine, std::move(own), all_commands());
    if (!machine()->examples().empty()) all.insert(all.begin(), subcommand_of<kTestCommand>());
    const SimulationEngine engine(machine);
    return program_main(count, words, {machine, &engine, std::move(all)});
}

}  // namespace wavetank
