// A program for an application that has only the commands for real clusters:
//
//   int main(int count, char** words) { return wavetank::server_main<Jobs>(count, words); }
//
// It needs nothing of the simulator. `own` are further commands of this program (subcommand.h).
#pragma once

#include <vector>

#include "core/application/application.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

// The `client` of an application, for a program that extends it.
const Subcommand& text_client_command();

// `own`, and those of `usual` that none of them replaces by its name. An application with examples
// gets the `client` for texts.
std::vector<const Subcommand*> application_commands(MakeMachine machine,
                                                    std::vector<const Subcommand*> own,
                                                    const std::vector<const Subcommand*>& usual);

// Returns the exit code.
int server_main(int count, char** words, MakeMachine machine,
                std::vector<const Subcommand*> own = {});

// T is an Application or a Machine.
template <class T>
int server_main(int count, char** words, std::vector<const Subcommand*> own = {}) {
    return server_main(count, words, make_machine<T>, std::move(own));
}

}  // namespace wavetank
