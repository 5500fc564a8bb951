// The commands that only the chat's program has, and what they share.
#pragma once

#include <wavetank/commands.h>

namespace wavetank {

extern const CommandTable kTalkCommand;
extern const CommandTable kPullCommand;
extern const CommandTable kMeasureCommand;
extern const CommandTable kLinkCommand;
extern const CommandTable kChatClusterCommand;
extern const CommandTable kServeChatCommand;

// The cluster whose file is the value of this option. The error says what is wrong, also if there
// are words besides the options.
Result<Deployed> read_cluster(const Arguments& given, const Option& file);

// True for the reply to each successful command.
bool begins_with_number(const std::string& reply);

// A client of the cluster that first asks one of its servers, so that clients are spread over them.
ClientSession session_of(const ClientLoop& loop, ClientLoop::Lane& lane, SharedSession& shared);

}  // namespace wavetank
