// The commands of stories, in plain tables. Each one parses its words, checks that they were
// complete, and carries out the action on the stage. core/raft/test/stories/README.md lists the
// commands for people who write stories.
#pragma once

#include <span>
#include <string_view>

#include "core/raft/test/story/arguments.h"
#include "core/raft/test/story/stage.h"

namespace wavetank::story {

struct Command {
    std::string_view name;
    // An error during the command is stored in the arguments.
    void (*run)(Stage& stage, Arguments& arguments);
};

std::span<const Command> server_commands();   // commands_servers.cc: servers, disks, crashes
std::span<const Command> event_commands();    // commands_events.cc: time, proposals, changes
std::span<const Command> network_commands();  // commands_network.cc: messages
std::span<const Command> show_commands();     // commands_show.cc: the present state

// True if all words were valid and these servers exist. `ready_running`: and are running.
bool ready(const Stage& stage, Arguments& arguments, std::span<const ServerId> ids);
bool ready_running(const Stage& stage, Arguments& arguments, std::span<const ServerId> ids);
// "1->2", "*->3", "1,2->*"; nothing if `text` has another form.
std::optional<Pattern> parse_link(std::string_view text, Arguments& arguments);
// A message from words such as "RequestVote term=2 last=1 last_term=1" (message_arguments.cc).
std::optional<Message> parse_message(Arguments& arguments);
bool is_message_name(std::string_view word);
// Sets the options given as KEY=VALUE words (options_arguments.cc).
void parse_options(Arguments& arguments, Options& options);

}  // namespace wavetank::story
