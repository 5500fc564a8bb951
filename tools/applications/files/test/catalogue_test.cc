// The catalogue without servers: which chunks are missing, and which are needed.
#include "tools/applications/files/catalogue.h"

#include <gtest/gtest.h>

#include "core/application/contract.h"

namespace wavetank {
namespace {

class CatalogueTest : public testing::Test {
 protected:
    std::string say(std::string_view text, Duration time = {}) {
        catalogue_.pass(Instant{} + time);
        const std::string reply = catalogue_.apply({.text = text, .time = Instant{} + time});
        EXPECT_EQ(catalogue_.complaint(), "") << text;
        return reply;
    }
    std::string ask(std::string_view text) const { return catalogue_.query(text); }

    Catalogue catalogue_;
};

TEST_F(CatalogueTest, AFileAppearsWhenNoChunkIsMissing) {
    EXPECT_EQ(say("put 9000000 b,a,b my file"), "missing a,b");
    EXPECT_EQ(ask("file my file"), "");
    EXPECT_EQ(say("have b"), "noted");
    EXPECT_EQ(say("put 9000000 b,a,b my file"), "missing a");
    EXPECT_EQ(ask("chunks "), "a ?\nb\n");
    EXPECT_EQ(say("have a"), "noted");
    EXPECT_EQ(say("put 9000000 b,a,b my file"), "stored");
    EXPECT_EQ(ask("file my file"), "9000000 b,a,b");
    EXPECT_EQ(ask("list "), "9000000 my file\n");
    EXPECT_EQ(ask("total"), "1 9000000 2");
    EXPECT_EQ(say("put 3 a copy"), "stored") << "it is there already";
}

TEST_F(CatalogueTest, ChunksAreForgottenWithTheirLastFile) {
    say("put 5000000 a,b one");
    say("put 5000000 b,c two");
    say("have a,b,c");
    say("put 5000000 a,b one");
    say("put 5000000 b,c two");
    EXPECT_EQ(ask("chunks "), "a\nb\nc\n");
    EXPECT_EQ(say("remove one"), "removed");
    EXPECT_EQ(say("remove one"), refuse("there is no such file"));
    EXPECT_EQ(ask("chunks "), "b\nc\n");
    EXPECT_EQ(say("put 1 d two"), "missing d");
    EXPECT_EQ(ask("file two"), "5000000 b,c") << "until the new one is complete";
    say("have d");
    EXPECT_EQ(say("put 1 d two"), "stored");
    EXPECT_EQ(ask("chunks "), "d\n");
}

TEST_F(CatalogueTest, AnUploadIsForgottenAfterADay) {
    say("put 1 a one");
    say("put 1 a one", seconds(3600));
    EXPECT_EQ(catalogue_.due(), Instant{} + seconds(25 * 3600));
    say("have b", seconds(25 * 3600 - 1));
    EXPECT_EQ(ask("chunks "), "a ?\n");
    say("have b", seconds(25 * 3600));
    EXPECT_EQ(ask("chunks "), "");
    EXPECT_EQ(catalogue_.due(), Instant::never());
}

TEST_F(CatalogueTest, ALostChunkIsMissingInItsFile) {
    say("put 1 a one");
    say("have a");
    say("put 1 a one");
    const std::string version = ask("version");
    say("lost a");
    EXPECT_NE(ask("version"), version);
    EXPECT_EQ(say("put 1 a one"), "missing a");
    EXPECT_EQ(ask("file one"), "1 a");
    say("have a");
    EXPECT_EQ(say("put 1 a one"), "stored");
}

TEST_F(CatalogueTest, BadCommandsAreExplained) {
    EXPECT_EQ(say("put x a one"), refuse("write: put SIZE CHUNK,CHUNK,... NAME"));
    EXPECT_EQ(say("put 1 ../a one"), refuse("write: put SIZE CHUNK,CHUNK,... NAME"));
    EXPECT_EQ(say("put 1 a "), refuse("write: put SIZE CHUNK,CHUNK,... NAME"));
    EXPECT_EQ(say("put 1 a,b one"), refuse("a file of this size has 1 chunks"));
    EXPECT_EQ(say("put 99999999999999 a one"), refuse("a file has at most 68719476736 bytes"));
    EXPECT_EQ(say("place 1"), refuse("write: place SERVER ADDRESS"));
    say("place 2 host:1");
    say("place 2 host:2");
    EXPECT_EQ(ask("places"), "2 host:2\n");
}

TEST(Catalogue, KeepsTheContractOfApplications) {
    const std::vector<std::string> commands = {
        "put 1 a one",         "have a", "put 1 a one", "put 5000000 a,b two",
        "place 1 here",        "have b", "remove one",  "lost a",
        "put 5000000 a,b two", "have a", "put 1 c two", "remove two"};
    EXPECT_EQ(broken_contract(make_machine<Catalogue>, commands), "");
}

}  // namespace
}  // namespace wavetank
