// The commands of this folder: all that people need who run a cluster. They use only core/.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/tcp/operator_log.h"
#include "core/tcp/roster/members_guard.h"
#include "tools/wavetank/base/command_table.h"

namespace wavetank {

class LocalUsers;

struct Deployment;

extern const CommandTable kServeCommand;    // runs one server of a real cluster
extern const CommandTable kClientCommand;   // executes one operation on a real cluster
extern const CommandTable kClusterCommand;  // a cluster of processes, here or on hosts
extern const CommandTable kInspectCommand;  // shows and verifies what is on a server's disk
extern const CommandTable kBackupCommand;   // these three: see backups.h
extern const CommandTable kRestoreCommand;
extern const CommandTable kRecoverCommand;

inline std::vector<const Subcommand*> cluster_commands() {
    return {subcommand_of<kClusterCommand>(), subcommand_of<kClientCommand>(),
            subcommand_of<kServeCommand>(),   subcommand_of<kInspectCommand>(),
            subcommand_of<kBackupCommand>(),  subcommand_of<kRestoreCommand>(),
            subcommand_of<kRecoverCommand>()};
}

// Runs kServeCommand, and something else in the same process. `start` is called when the server has
// its ports, and before it creates any files. What it returns exists until the server has stopped.
using StartBeside = std::function<Result<std::shared_ptr<void>>(const OperatorLog& log)>;
Result<int> serve_with(const Program& program, const Arguments& arguments,
                       const StartBeside& start);

// The same for something that needs the cluster as the server knows it, or keeps data of its own.
struct Beside {
    std::shared_ptr<void> running;
    MembersGuard guard;  // may be empty
    std::shared_ptr<LocalUsers> users =
        {};  // of its port, if it has one; follows the cluster's file
};
using StartGuarded = std::function<Result<Beside>(const Deployment&, const OperatorLog& log)>;
Result<int> serve_with_guard(const Program& program, const Arguments& arguments,
                             const StartGuarded& start);

}  // namespace wavetank
