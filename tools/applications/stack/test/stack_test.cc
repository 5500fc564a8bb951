// What each command and query answers, and the contract of applications.
#include "tools/applications/stack/stack.h"

#include <gtest/gtest.h>

#include "core/application/contract.h"

namespace wavetank {
namespace {

TEST(Stack, GivesBackTheNewestFirst) {
    Stack stack;
    EXPECT_EQ(stack.apply({"push a one"}), refuse("there is no such stack"));
    EXPECT_EQ(stack.apply({"create a"}), "created");
    EXPECT_EQ(stack.apply({"create a"}), refuse("it exists"));
    EXPECT_EQ(stack.apply({"push a one"}), "1");
    EXPECT_EQ(stack.apply({"push a two words"}), "2");
    EXPECT_EQ(stack.query("top a"), "two words");
    EXPECT_EQ(stack.query("size a"), "2");
    EXPECT_EQ(stack.query("find a") + stack.query("find b"), "yesno");
    EXPECT_EQ(stack.apply({"pop a"}), "two words");
    EXPECT_EQ(stack.apply({"pop a"}), "one");
    EXPECT_EQ(stack.apply({"pop a"}), refuse("the stack is empty"));
    EXPECT_EQ(stack.apply({"hop a"}), refuse("write create NAME, push NAME TEXT or pop NAME"));
    EXPECT_EQ(stack.apply({""}), refuse("there is no such stack"));
}

TEST(Stack, KeepsTheContract) {
    const std::vector<std::string> commands = {"create a", "push a 1", "push a 2", "create b",
                                               "pop a",    "push b 3", "pop a",    "pop a"};
    EXPECT_EQ(broken_contract(make_machine<Stack>, commands), "");
}

}  // namespace
}  // namespace wavetank
