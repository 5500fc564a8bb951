// The program of the chat.
#include <wavetank/application.h>

#include "tools/applications/chat/chat.h"
#include "tools/applications/chat/commands.h"

int main(int count, char** words) {
    return wavetank::main<wavetank::Chat>(
        count, words,
        {&wavetank::kTalkCommand, &wavetank::kPullCommand, &wavetank::kLinkCommand,
         &wavetank::kMeasureCommand, &wavetank::kChatClusterCommand, &wavetank::kServeChatCommand});
}
