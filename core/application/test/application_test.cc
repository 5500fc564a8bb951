// Applications: saving and loading all kinds of members, digests, and the contract test, which must
// notice each kind of mistake.
#include "core/application/application.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <deque>
#include <map>
#include <optional>
#include <set>

#include "core/application/contract.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

enum class Colour : uint8_t { Red, Green };
struct Inner {
    std::string name;
    std::optional<uint32_t> size;
    Colour colour = Colour::Red;
    friend bool operator==(const Inner&, const Inner&) = default;
};
struct Everything {
    bool flag = false;
    int64_t number = 0;
    LogIndex index;
    Instant time;
    std::vector<Inner> list;
    std::map<std::string, std::pair<int, std::set<int>>> map;
    std::array<uint8_t, 3> array{};
    std::deque<std::optional<std::string>> deque;
    friend bool operator==(const Everything&, const Everything&) = default;
};

TEST(Archive, LoadsWhatItHasSaved) {
    Everything saved{true,
                     -7,
                     LogIndex(9),
                     Instant{} + seconds(3),
                     {{"a", 4, Colour::Green}, {"", std::nullopt, Colour::Red}},
                     {{"k", {1, {5, 6}}}},
                     {1, 2, 255},
                     {std::nullopt, "x"}};
    Encoder encoder;
    Archive to(encoder);
    to(saved);
    Decoder decoder(encoder.view());
    Archive from(decoder);
    Everything loaded;
    loaded.list.resize(5);
    from(loaded);
    EXPECT_TRUE(decoder.finished());
    EXPECT_EQ(loaded, saved);
}

// Adds numbers.
struct Sum : Application {
    int64_t sum = 0;
    int64_t count = 0;
    std::string apply(const Command& command) override {
        ++count;
        sum += static_cast<int64_t>(command.text.size());
        return std::to_string(sum);
    }
    void state(Archive& archive) override { archive(sum, count); }
    std::vector<std::string> examples() const override { return {"1 {unique}"}; }
};

const std::vector<std::string> kCommands(40, "four");

TEST(Contract, IsKept) {
    EXPECT_EQ(broken_contract(make_machine<Sum>, kCommands), "");
}

struct Forgetful final : Sum {
    void state(Archive& archive) override { archive(count); }
};
TEST(Contract, NoticesAMemberThatIsNotSaved) {
    EXPECT_THAT(broken_contract(make_machine<Forgetful>, kCommands), HasSubstr("after a snapshot"));
}

struct Unequal final : Sum {
    static inline int64_t all = 0;
    std::string apply(const Command& command) override {
        return Sum::apply(command) + std::to_string(++all);
    }
};
TEST(Contract, NoticesWhatDependsOnSomethingElse) {
    EXPECT_THAT(broken_contract(make_machine<Unequal>, kCommands), HasSubstr("different replies"));
}

struct Unhappy final : Sum {
    std::string complaint() const override { return sum > 50 ? "too much" : ""; }
};
TEST(Contract, AsksForComplaints) {
    EXPECT_THAT(broken_contract(make_machine<Unhappy>, kCommands), HasSubstr("too much"));
}

// The second release of Sum: it also counts long commands, and each of them has a length.
struct LongCommand {
    std::string text;
    uint64_t length = 9;
    void state(Archive& archive) {
        archive(text);
        archive.since(2, length);
    }
};
struct Sum2 final : Sum {
    std::vector<LongCommand> commands{{"first", 1}};
    uint64_t limit = 7;
    std::string apply(const Command& command) override {
        commands.push_back({std::string(command.text), command.text.size()});
        return Sum::apply(command) + " of " + std::to_string(limit++);
    }
    void state(Archive& archive) override {
        archive(sum, count);
        if (archive.since(2, limit, commands)) return;
        commands.assign(1, {"from a sum of " + std::to_string(sum), 0});
    }
    std::string query(std::string_view) const override {
        return commands.front().text + " " + std::to_string(commands.size());
    }
};

std::string saved(Machine& machine) {
    std::string out;
    machine.freeze();
    while (!machine.save_some(out, 1000)) continue;
    return out;
}

TEST(ApplicationMachine, ANewerReleaseLoadsAnOlderState) {
    const auto older = make_machine<Sum>();
    older->apply({"abc"});
    const auto newer = make_machine<Sum2>();
    EXPECT_EQ(newer->apply({"x"}), "1 of 7");
    ASSERT_TRUE(newer->load(saved(*older)));
    // The new member is that of a new object, not the one before `load`.
    EXPECT_EQ(newer->query(""), "from a sum of 3 1");
    EXPECT_EQ(newer->apply({"d"}), "4 of 7");
    const auto same = make_machine<Sum2>();
    ASSERT_TRUE(same->load(saved(*newer)));
    EXPECT_EQ(same->query(""), "from a sum of 3 2");
    EXPECT_EQ(same->apply({"e"}), "5 of 8");
}

// Builds from before `since` saved four numbers for the digests, and then the state. The first two
// numbers can have any value.
TEST(ApplicationMachine, LoadsSnapshotsFromBeforeVersions) {
    for (const uint64_t hash : {uint64_t{0}, uint64_t{1}, uint64_t{2}, ~uint64_t{0}}) {
        Encoder old;
        old.u64(hash).u64(hash).u64(16).u64(0).u64(3).u64(1);
        const auto same = make_machine<Sum>();
        ASSERT_TRUE(same->load(old.view())) << hash;
        EXPECT_EQ(saved(*same), old.view()) << "those builds can load it, too";
        EXPECT_EQ(same->apply({"d"}), "4");
        const auto newer = make_machine<Sum2>();
        ASSERT_TRUE(newer->load(old.view())) << hash;
        EXPECT_EQ(newer->query(""), "from a sum of 3 1");
    }
}

TEST(ApplicationMachine, AnOlderReleaseRefusesANewerState) {
    const auto older = make_machine<Sum>();
    older->apply({"abc"});
    const auto newer = make_machine<Sum2>();
    EXPECT_FALSE(older->load(saved(*newer)));
    // Also if it could read the bytes.
    struct SameMembers final : Sum {
        void state(Archive& archive) override {
            Sum::state(archive);
            archive.since(2);
        }
    };
    EXPECT_FALSE(older->load(saved(*make_machine<SameMembers>())));
    EXPECT_EQ(older->apply({"d"}), "4");
}

TEST(Archive, ElementsCanGainMembers) {
    Encoder encoder;
    Archive to(encoder);
    std::vector<std::string> texts{"a", "b"};
    to(texts);
    Decoder decoder(encoder.view());
    Archive from(decoder, to.version());
    std::vector<LongCommand> loaded;
    from(loaded);
    EXPECT_TRUE(decoder.finished());
    ASSERT_EQ(loaded.size(), 2u);
    EXPECT_EQ(loaded[1].text, "b");
    EXPECT_EQ(loaded[1].length, 9u);
}

TEST(ApplicationMachine, RefusesOtherBytes) {
    const auto machine = make_machine<Sum>();
    machine->apply({"abc"});
    const uint64_t digest = machine->digest();
    EXPECT_FALSE(machine->load("no snapshot"));
    EXPECT_EQ(machine->digest(), digest);
    EXPECT_EQ(machine->apply({"d"}), "4");
}

struct Timeless : Application {
    int count = 0;
    std::string apply(const Command&) override { return std::to_string(++count); }
    void state(Archive& archive) override { archive(count); }
    std::vector<std::string> examples() const override { return {"1 count"}; }
};
class HiddenClock : public Timeless {
    void pass(Instant) override {}
};
struct HeirOfAClock : HiddenClock {};
struct OnlyTimers : HiddenClock {
    bool queries_see_time() const override { return false; }
};

template <class T>
void expect_that_queries_see_time(bool expected) {
    const std::unique_ptr<Machine> machine = make_machine<T>();
    EXPECT_EQ(machine->queries_see_time(), expected);
    std::string saved;
    machine->freeze();
    ASSERT_TRUE(machine->save_some(saved, 1000));
    ASSERT_TRUE(machine->load(saved));
    EXPECT_EQ(machine->queries_see_time(), expected) << "after a snapshot";
}

TEST(Application, QueriesWaitForTheTimeOnlyIfPassCanShowIt) {
    expect_that_queries_see_time<Timeless>(false);
    expect_that_queries_see_time<HiddenClock>(true);
    expect_that_queries_see_time<HeirOfAClock>(true);
    expect_that_queries_see_time<OnlyTimers>(false);
}

}  // namespace
}  // namespace wavetank
