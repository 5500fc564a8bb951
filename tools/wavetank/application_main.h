// The whole program for an application:
//
//   int main(int count, char** words) { return wavetank::main<Jobs>(count, words); }
//
// It has all commands of `wavetank`: it tests the application in the simulator, runs it on real
// servers, and sends commands to them. `test ...` is the same as `run --swarm ...`. `own` are
// further commands of this program (subcommand.h).
#pragma once

#include <vector>

#include "core/application/application.h"
#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/cluster/server_program.h"

namespace wavetank {

// The commands of `wavetank`.
std::vector<const Subcommand*> all_commands();

// Returns the exit code.
int application_main(int count, char** words, MakeMachine machine,
                     std::vector<const Subcommand*> own = {});

// T is an Application or a Machine.
template <class T>
int main(int count, char** words, std::vector<const Subcommand*> own = {}) {
    return application_main(count, words, make_machine<T>, std::move(own));
}

}  // namespace wavetank
