// The chat without servers: who gets which message, and that each arrives once.
#include "tools/applications/chat/chat.h"

#include <gtest/gtest.h>

#include "core/application/contract.h"

namespace wavetank {
namespace {

std::string say(Chat& chat, std::string_view command) {
    return chat.apply({command});
}

TEST(Chat, KeepsMessagesUntilTheyAreRead) {
    Chat chat;
    EXPECT_EQ(say(chat, "send alice bob hi"), refuse("alice is not registered"));
    EXPECT_EQ(say(chat, "register alice"), "0");
    EXPECT_EQ(say(chat, "send alice bob hi"), "1 (bob is not registered here)");
    EXPECT_EQ(say(chat, "send alice bob how are you?"), "2 (bob is not registered here)");
    EXPECT_EQ(say(chat, "register bob"), "2");
    EXPECT_EQ(chat.query("inbox bob"), "1 alice hi\n2 alice how are you?\n");
    EXPECT_EQ(chat.query("inbox bob 1"), "2 alice how are you?\n");
    EXPECT_EQ(say(chat, "read bob 1"), "1");
    EXPECT_EQ(chat.query("inbox bob"), "2 alice how are you?\n");
    EXPECT_EQ(chat.query("seen bob"), "1");
    EXPECT_EQ(say(chat, "read bob 99"), "0");
    EXPECT_EQ(chat.query("seen bob"), "2");
    EXPECT_EQ(say(chat, "read bob 1"), "0") << "an earlier number changes nothing";
}

TEST(Chat, SendsToTheOtherMembersOfAGroup) {
    Chat chat;
    for (const char* name : {"a", "b", "c"}) {
        say(chat, std::string("register ") + name);
        say(chat, std::string("join ") + name + " #all");
    }
    EXPECT_EQ(say(chat, "send a #all hi"), "2");
    EXPECT_EQ(chat.query("inbox a"), "");
    EXPECT_EQ(chat.query("inbox b"), "1 a#all hi\n");
    EXPECT_EQ(say(chat, "leave b #all"), "2");
    EXPECT_EQ(say(chat, "send a #all again"), "1");
    EXPECT_EQ(say(chat, "send a #none hi"), refuse("there is no group #none"));
}

TEST(Chat, TakesEachMessageOfAnotherClusterOnce) {
    Chat here;
    Chat there;
    say(there, "register alice");
    say(there, "send alice bob 1st");
    say(there, "send alice bob 2nd");
    EXPECT_EQ(there.query("elsewhere"), "bob");
    EXPECT_EQ(here.query("here alice bob"), "");
    EXPECT_EQ(say(here, "take bob 7\n1 alice x"), refuse("bob is not registered"));
    say(here, "register bob");
    EXPECT_EQ(here.query("here alice bob"), "bob");
    EXPECT_EQ(say(here, "take bob 7\n1 alice 1st\n"), "1");
    EXPECT_EQ(say(here, "take bob 7\n" + there.query("inbox bob")), "1");
    EXPECT_EQ(here.query("inbox bob"), "1 alice 1st\n2 alice 2nd\n");
    EXPECT_EQ(say(here, "take bob 8\n1 carol hi\n"), "1") << "another cluster, other numbers";
    EXPECT_EQ(here.query("inbox bob 2"), "3 carol hi\n");
    EXPECT_EQ(here.complaint(), "");
}

TEST(Chat, RefusesWhatCouldLookLikeAnotherMessage) {
    Chat chat;
    say(chat, "register alice");
    EXPECT_EQ(say(chat, "send alice alice x\n2 bob y"), refuse("a message is one line"));
    EXPECT_EQ(refusal_in(say(chat, "register a#all")).value_or("").substr(0, 6), "write:");
    EXPECT_EQ(say(chat, "take alice 7\n1 bob \x1b[2J"), "0");
    EXPECT_EQ(chat.query("inbox alice"), "");
}

TEST(Chat, KeepsTheContract) {
    const std::vector<std::string> commands = {
        "register a",     "register b",   "join a #all", "join b #all",        "send a #all x",
        "send b a hello", "send a c far", "read a 1",    "take a 9\n4 far hi", "leave b #all"};
    EXPECT_EQ(broken_contract(make_machine<Chat>, commands), "");
}

}  // namespace
}  // namespace wavetank
