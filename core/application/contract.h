// A test for any application: does it keep what replication needs? Use it in your own unit tests.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/machine.h"

namespace wavetank {

// Gives `commands` to several state machines, each second later than the one before, and takes
// snapshots in between. Returns in words what differs; empty if nothing does:
//   - Two state machines give the same replies and have the same digest.
//   - One that was loaded from a snapshot goes on in the same way.
//   - Commands of random bytes, and damaged snapshots, do no harm.
//   - The state is never wrong (Machine::complaint).
//   - A state machine that stays due gets on with its work.
std::string broken_contract(MakeMachine make, const std::vector<std::string>& commands);

// The same with commands that depend on the replies.
struct ContractCommands {
    // The next command, after this reply to the last one; nothing: there are no more.
    std::function<std::optional<std::string>(std::string_view reply)> next;
    // Called before each command, also those of random bytes.
    std::function<void(std::string_view command)> before = [](std::string_view) {};
    // Queries to ask before the next command. With them it also checks:
    //   - A query changes nothing.
    //   - `pass` changes no answer before the time that `due` has named.
    std::function<std::vector<std::string>()> queries = [] { return std::vector<std::string>(); };
};
std::string broken_contract(MakeMachine make, const ContractCommands& commands);

}  // namespace wavetank
