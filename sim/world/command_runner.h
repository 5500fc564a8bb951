// Runs the user's own commands beside the servers of an executable (docs/workloads.md). It only
// starts processes and carries their messages; sim/fault/own_commands.h says when, and judges them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "core/base/ids.h"

namespace wavetank {

struct CommandEnd {
    enum class Kind : uint8_t {
        Succeeded,
        Failed,
        CannotTell,   // it says so, or lacks something that is not simulated
        Interrupted,  // its machine has crashed, or the server whose disk it uses has started
    };
    Kind kind = Kind::Succeeded;
    std::string deed = {};  // a sentence without its subject: "exits with status 1"
    std::string last_lines = {};
};

// One line of an Antithesis SDK, from a server or a command.
struct Assertion {
    enum class State : uint8_t {
        Awaited,  // it must be reached in some run
        Holds,
        Reached,  // a "sometimes" is true, or a "reachable" is reached
        Broken,
        Unreadable,
    };
    State state = State::Awaited;
    std::string message = {};
    std::string place = {};    // "raft.go:12"
    std::string details = {};  // JSON; may be empty
    std::string who = {};      // "server 2"
    ServerId server = {};      // zero for a command
};

class CommandRunner {
 public:
    virtual ~CommandRunner() = default;

    struct Habits {
        bool is_for_one_server = false;  // its words or its machine depend on the server
        bool needs_stopped_server = false;
    };
    virtual Habits habits_of(const std::string& command) const = 0;

    struct Order {
        std::string command;
        ServerId server;   // for its placeholders; not zero
        std::string name;  // for messages: "the check './same.py'"
        std::string role;  // before each of its lines in a trace
        // Called once, in an event of its own.
        std::function<void(const CommandEnd&)> on_end;
    };
    virtual void start(Order order) = 0;
    // From its next start on.
    virtual void set_command(uint32_t position, const std::string& command) = 0;
    // Tells the workloads that they must end.
    virtual void announce_recovery() = 0;
    // What they have written to their file for a history.
    virtual std::string history() = 0;

    // True while a command keeps the machine of this stopped server up.
    virtual bool keeps_up(uint32_t position) const = 0;
    // For such a machine, or for that of the commands. The latter is the id zero.
    virtual void receive(ServerId from, ServerId to, std::string_view message) = 0;
    // The server is about to start, or to lose its disk.
    virtual void release(uint32_t position) = 0;

    // Called in the middle of an event. May be empty.
    std::function<void(const Assertion&)> on_assertion;
};

}  // namespace wavetank
