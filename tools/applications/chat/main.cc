// The program of the chat.
#include <wavetank/application.h>

#include "tools/applications/chat/chat.h"
#include "tools/applications/chat/commands.h"

int main(int count, char** words) {
    return wavetank::main<wavetank::Chat>(count, words,
                                          {wavetank::subcommand_of<wavetank::kTalkCommand>(),
                                           wavetank::subcommand_of<wavetank::kPullCommand>(),
                                           wavetank::subcommand_of<wavetank::kLinkCommand>(),
                                           wavetank::subcommand_of<wavetank::kMeasureCommand>(),
                                           wavetank::subcommand_of<wavetank::kChatClusterCommand>(),
                                           wavetank::subcommand_of<wavetank::kServeChatCommand>()});
}
