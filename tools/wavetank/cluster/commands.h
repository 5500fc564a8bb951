// The commands of this folder: all that people need who run a cluster. They use only core/.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "core/tcp/operator_log.h"
#include "core/tcp/roster/members_guard.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

struct Deployment;

extern const Subcommand kServeCommand;    // runs one server of a real cluster
extern const Subcommand kClientCommand;   // executes one operation on a real cluster
extern const Subcommand kClusterCommand;  // a cluster of processes, here or on hosts
extern const Subcommand kInspectCommand;  // shows and verifies what is on a server's disk
extern const Subcommand kBackupCommand;   // these three: see backups.h
extern const Subcommand kRestoreCommand;
extern const Subcommand kRecoverCommand;

inline std::vector<const Subcommand*> cluster_commands() {
    return {&kClusterCommand, &kClientCommand,  &kServeCommand,  &kInspectCommand,
            &kBackupCommand,  &kRestoreCommand, &kRecoverCommand};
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
};
using StartGuarded = std::function<Result<Beside>(const Deployment&, const OperatorLog& log)>;
Result<int> serve_with_guard(const Program& program, const Arguments& arguments,
                             const StartGuarded& start);

}  // namespace wavetank
