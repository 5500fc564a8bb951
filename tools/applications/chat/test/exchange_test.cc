// Linked clusters without servers. The test carries the offers, so it can lose, repeat and delay
// them.
#include <gtest/gtest.h>

#include <array>
#include <sstream>

#include "core/base/hash.h"
#include "tools/applications/chat/chat.h"

namespace wavetank {
namespace {

constexpr uint64_t kEast = 1;
constexpr uint64_t kWest = 2;
constexpr uint64_t kNorth = 3;

std::string spaced(uint64_t number) {
    return " " + std::to_string(number);
}

class Clusters {
 public:
    std::string say(uint64_t cluster, const std::string& text) {
        // The clocks differ, so a later registration may have an earlier time.
        const Instant time =
            Instant{} + milliseconds(static_cast<int64_t>(++steps_ + 40 * cluster));
        std::string reply = chats_.at(cluster)->apply({.text = text, .time = time});
        EXPECT_EQ(chats_.at(cluster)->complaint(), "") << text;
        return reply;
    }
    std::string ask(uint64_t cluster, const std::string& text) const {
        return chats_.at(cluster)->query(text);
    }
    template <class Function>
    static void for_each_pair(const Function& function) {
        for (const uint64_t from : {kEast, kWest, kNorth}) {
            for (const uint64_t to : {kEast, kWest, kNorth}) {
                if (from != to) function(from, to);
            }
        }
    }
    void link() {
        for_each_pair([&](uint64_t a, uint64_t b) { say(a, "link" + spaced(a) + spaced(b)); });
    }
    std::string offer(uint64_t from, uint64_t to) const {
        const std::string after = ask(to, "received" + spaced(to) + spaced(from));
        return ask(from, "offer" + spaced(from) + spaced(to) + " " + after);
    }
    // True if there were records.
    bool carry(uint64_t from, uint64_t to) {
        const std::string lines = offer(from, to);
        if (refusal_in(lines)) return false;
        say(to, "accept " + lines);
        return lines.find('\n') + 1 < lines.size();
    }
    void carry_all(uint64_t down = 0) {
        bool busy = true;
        for (int round = 0; round < 20 && busy; ++round) {
            busy = false;
            for_each_pair([&](uint64_t a, uint64_t b) {
                if (a != down && b != down) busy |= carry(a, b);
            });
        }
        EXPECT_FALSE(busy) << "records circle";
    }
    // Returns up to this many messages as lines FROM TEXT, and marks them as read.
    std::string read(uint64_t cluster, const std::string& name, uint64_t count = UINT64_MAX) {
        std::istringstream inbox(ask(cluster, "inbox " + name));
        std::string lines;
        for (std::string line; count > 0 && std::getline(inbox, line); --count) {
            say(cluster, "read " + name + " " + line.substr(0, line.find(' ')));
            lines += line.substr(line.find(' ') + 1) + "\n";
        }
        return lines;
    }
    std::string snapshot(uint64_t cluster) {
        std::string saved;
        chats_.at(cluster)->freeze();
        EXPECT_TRUE(chats_.at(cluster)->save_some(saved, SIZE_MAX));
        return saved;
    }
    void restore(uint64_t cluster, const std::string& saved) {
        chats_.at(cluster) = make_machine<Chat>();
        EXPECT_TRUE(chats_.at(cluster)->load(saved));
    }

 private:
    std::array<std::unique_ptr<Machine>, 4> chats_ = {nullptr, make_machine<Chat>(),
                                                      make_machine<Chat>(), make_machine<Chat>()};
    uint64_t steps_ = 0;
};

class ExchangeTest : public testing::Test, protected Clusters {
 protected:
    void move(const std::string& name, uint64_t cluster, uint64_t down = 0) {
        say(cluster, "register " + name);
        carry_all(down);
    }
};

TEST_F(ExchangeTest, MessagesAndGroupsFromBeforeTheLinkFollowAUser) {
    say(kEast, "register alice");
    say(kEast, "register bob");
    say(kEast, "join bob #all");
    say(kEast, "send alice bob 1st");
    say(kEast, "send alice bob 2nd");
    EXPECT_EQ(read(kEast, "bob", 1), "alice 1st\n");
    link();
    move("bob", kWest);
    move("carol", kNorth);
    EXPECT_EQ(say(kNorth, "send carol #all 3rd"), "1");
    carry_all();
    EXPECT_EQ(ask(kEast, "home bob") + ", " + ask(kWest, "home bob"), "away 2, here");
    EXPECT_EQ(read(kEast, "bob"), "");
    EXPECT_EQ(read(kWest, "bob"), "alice 2nd\ncarol#all 3rd\n");
}

TEST_F(ExchangeTest, AUserGetsNewMessagesWhileTheirFormerClusterIsDown) {
    link();
    move("alice", kWest);
    move("bob", kEast);
    say(kWest, "send alice bob 1st");
    carry_all();
    EXPECT_EQ(read(kEast, "bob"), "alice 1st\n");
    carry_all();
    move("bob", kNorth, kEast);
    say(kWest, "send alice bob 2nd");
    carry_all(kEast);
    EXPECT_EQ(read(kNorth, "bob"), "alice 2nd\n");
    EXPECT_EQ(ask(kNorth, "home bob"), "arriving 1");
}

TEST_F(ExchangeTest, AnOperatorCanGiveUpAClusterThatIsGone) {
    link();
    move("alice", kWest);
    move("bob", kEast);
    say(kWest, "send alice bob lost");
    carry_all();
    say(kWest, "send alice bob waits");
    move("bob", kNorth, kEast);
    for (const uint64_t cluster : {kWest, kNorth}) EXPECT_EQ(say(cluster, "unlink 1"), "1");
    carry_all(kEast);
    EXPECT_EQ(ask(kNorth, "home bob"), "here");
    EXPECT_EQ(read(kNorth, "bob"), "");
    EXPECT_EQ(say(kNorth, "flush bob"), "1");
    say(kWest, "send alice bob new");
    carry_all(kEast);
    EXPECT_EQ(read(kNorth, "bob"), "alice waits\nalice new\n");
}

TEST_F(ExchangeTest, ARestoredClusterGoesOnUnderItsNewNumber) {
    say(kEast, "link 1 2");
    say(kWest, "link 2 1");
    move("alice", kEast);
    move("bob", kWest);
    say(kEast, "send alice bob 1st");
    carry_all();
    restore(kNorth, snapshot(kEast));
    say(kWest, "send bob alice waits");
    say(kNorth, "link 3 2");
    say(kWest, "link 2 3");
    say(kWest, "unlink 1");
    say(kNorth, "send alice bob 2nd");
    carry_all(kEast);
    EXPECT_EQ(read(kWest, "bob"), "alice 1st\nalice 2nd\n");
    EXPECT_EQ(read(kNorth, "alice"), "bob waits\n");
}

TEST_F(ExchangeTest, NothingIsOfferedOrAcceptedWithoutALink) {
    say(kEast, "link 1 2");
    EXPECT_TRUE(refusal_in(ask(kWest, "offer 2 1 0")));
    EXPECT_TRUE(refusal_in(say(kWest, "accept 1 0\n1 letter bob 1 1 - alice hi\n")));
    EXPECT_TRUE(refusal_in(say(kEast, "accept 3 0\n1 letter bob 3 1 - alice hi\n")));
    EXPECT_EQ(ask(kEast, "inbox bob") + ask(kWest, "inbox bob"), "");
}

// Users move, write and read while offers are late, lost and repeated. "hasty" moves on and writes
// without waiting for `here`, so their messages keep their order only within each origin.
class RandomChat : Clusters {
 public:
    explicit RandomChat(uint64_t seed) : seed_(seed) {}

    void run() {
        for (User& user : users_) say(user.cluster, "register " + user.name);
        link();
        for (int i = 0; i < 600; ++i) step(users_.at(draw(users_.size())));
        carry_all();
        for (User& user : users_) say(user.cluster, "register " + user.name);
        carry_all();
        for (User& user : users_) take(user, UINT64_MAX);
        EXPECT_EQ(arrived_.size(), expected_);
        EXPECT_GT(expected_, 20U);
        uint64_t members = 0;
        for (const User& user : users_) members += user.member ? 1 : 0;
        for (const uint64_t cluster : {kEast, kWest, kNorth}) {
            say(cluster, "register guest");
            EXPECT_EQ(say(cluster, "leave guest #all"), std::to_string(members));
        }
    }

 private:
    struct User {
        std::string name;
        uint64_t cluster;
        bool member = false;
    };

    uint64_t draw(uint64_t bound) { return mix(seed_, ++draws_) % bound; }

    void step(User& user) {
        const std::string home = ask(user.cluster, "home " + user.name);
        if (home.starts_with("away")) say(user.cluster, "register " + user.name);
        const bool hasty = user.name == "hasty";
        const uint64_t what = draw(20);
        if (what < 9) return transfer();
        if (what < 11) return take(user, draw(4));
        if (home != "here" && !hasty) return;
        if (what < 13) {
            user.cluster = 1 + draw(3);
            say(user.cluster, "register " + user.name);
        } else if (what == 13 && !hasty) {
            user.member = !user.member;
            say(user.cluster, (user.member ? "join " : "leave ") + user.name + " #all");
        } else {
            const std::string to = what == 14 ? "#all" : users_.at(draw(users_.size())).name;
            const std::string text = spaced(draws_) + spaced(hasty ? user.cluster : 0);
            const std::string reply = say(user.cluster, "send " + user.name + " " + to + text);
            if (!refusal_in(reply)) expected_ += what == 14 ? std::stoull(reply) : 1;
        }
    }

    void transfer() {
        const uint64_t from = 1 + draw(3);
        const uint64_t to = 1 + (from + draw(2)) % 3;
        offers_.emplace_back(to, offer(from, to));
        const uint64_t age = draw(3) == 0 ? draw(offers_.size()) : 0;
        const auto& [cluster, lines] = offers_.at(offers_.size() - 1 - age);
        EXPECT_FALSE(refusal_in(say(cluster, "accept " + lines)));
        if (draw(30) == 0) restore(to, snapshot(to));
    }

    void take(const User& user, uint64_t count) {
        std::istringstream lines(read(user.cluster, user.name, count));
        uint64_t number = 0;
        for (std::string from, origin; lines >> from >> number >> origin;) {
            EXPECT_TRUE(arrived_.emplace(user.name, number).second) << number << " came twice";
            uint64_t& last = last_[from.substr(0, from.find('#')) + origin + user.name];
            EXPECT_GT(number, last) << "from " << from << " to " << user.name;
            last = number;
        }
    }

    const uint64_t seed_;
    uint64_t draws_ = 0;
    std::vector<User> users_ = {{"ann", kEast}, {"bob", kWest}, {"cy", kNorth}, {"hasty", kEast}};
    std::vector<std::pair<uint64_t, std::string>> offers_;
    uint64_t expected_ = 0;
    std::set<std::pair<std::string, uint64_t>> arrived_;
    std::map<std::string, uint64_t> last_;
};

TEST(Exchange, EachMessageArrivesOnceAndInTheOrderOfItsSender) {
    for (uint64_t seed = 1; seed <= 100 && !HasFailure(); ++seed) {
        SCOPED_TRACE("seed " + std::to_string(seed));
        RandomChat(seed).run();
    }
}

}  // namespace
}  // namespace wavetank
