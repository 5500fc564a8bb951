// Applications that break the rules for replication are noticed before any simulation.
#include "tools/runner/contract_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <ctime>
#include <map>

#include "core/application/application.h"
#include "core/base/check.h"
#include "tools/runner/runner.h"
#include "tools/runner/simulation_engine.h"

namespace wavetank {
namespace {

using testing::AllOf;
using testing::HasSubstr;

struct Jobs : Application {
    std::vector<std::string> waiting;
    uint64_t done = 0;

    std::string apply(const Command& command) override {
        if (command.text.starts_with("put ")) return waiting.emplace_back(command.text.substr(4));
        if (!command.text.starts_with("done ")) return "nothing";
        const auto removed = std::erase(waiting, command.text.substr(5));
        done += removed;
        return std::to_string(removed);
    }
    void state(Archive& archive) override { archive(waiting, done); }
    std::vector<std::string> examples() const override {
        return {"2 put {unique}", "1 done {reply}", "1 ?size"};
    }
};

template <class T>
std::string check() {
    const SimulationEngine engine(make_machine<T>);
    const auto broken = Runner(engine, {.machine = make_machine<T>}).check_application();
    if (!broken) return "";
    EXPECT_EQ(broken->verdict(), Verdict::Fail);
    return broken->message;
}

TEST(ContractCheck, AGoodApplicationPasses) {
    EXPECT_EQ(check<Jobs>(), "");
}

// Only a command that contains the last reply reaches the mistake.
struct Forgetful final : Jobs {
    void state(Archive& archive) override { archive(waiting); }
    std::string apply(const Command& command) override {
        return Jobs::apply(command) + (done > 0 ? "!" : "");
    }
};
TEST(ContractCheck, AMemberIsNotSaved) {
    EXPECT_THAT(check<Forgetful>(), HasSubstr("does `state` name all members?"));
}

struct Fragile final : Jobs {
    std::string apply(const Command& command) override {
        CHECK(command.text.starts_with("put ") || command.text.starts_with("done "));
        return Jobs::apply(command);
    }
};
TEST(ContractCheck, ACrashIsReportedWithItsCommand) {
    EXPECT_THAT(check<Fragile>(), AllOf(HasSubstr("with the command '"), HasSubstr("signal 6")));
}

// A key is there for 1.5 s.
struct Leases : Application {
    std::map<std::string, Instant> ends;

    std::string apply(const Command& command) override {
        ends[std::string(command.text)] = command.time + milliseconds(1500);
        return "ok";
    }
    std::string query(std::string_view key) const override {
        return ends.contains(std::string(key)) ? "held" : "free";
    }
    void pass(Instant now) override {
        std::erase_if(ends, [&](const auto& each) { return each.second <= now; });
    }
    Instant due() const override {
        Instant first = Instant::never();
        for (const auto& [key, end] : ends) first = std::min(first, end);
        return first;
    }
    void state(Archive& archive) override { archive(ends); }
    std::vector<std::string> examples() const override { return {"1 {key}", "1 ?{key}"}; }
};
struct NeverDue final : Leases {
    Instant due() const override { return Instant::never(); }
};
struct DueLate final : Leases {
    Instant due() const override { return saturated(Leases::due(), milliseconds(10)); }
};
struct AlwaysDue final : Leases {
    void pass(Instant) override {}
};
// Its answers follow the time, which needs no timer.
struct WithAge final : Leases {
    Instant now;
    void pass(Instant time) override { Leases::pass(now = time); }
    std::string query(std::string_view) const override { return to_string(now); }
    void state(Archive& archive) override { archive(ends, now); }
};
struct EndsAfterItsTime final : Leases {
    void pass(Instant now) override { Leases::pass(now - nanoseconds(1)); }
    std::string apply(const Command& command) override {
        ends[std::string(command.text)] = command.time + seconds(2);
        return "ok";
    }
};
struct DueRoundedUp final : Leases {
    Instant due() const override { return saturated(Leases::due(), milliseconds(1)); }
};
TEST(ContractCheck, AnInexactDueIsNotWrong) {
    EXPECT_EQ(check<EndsAfterItsTime>(), "");
    EXPECT_EQ(check<DueRoundedUp>(), "");
}

TEST(ContractCheck, AWrongDueIsNamed) {
    EXPECT_EQ(check<Leases>(), "");
    EXPECT_EQ(check<WithAge>(), "");
    EXPECT_THAT(check<NeverDue>(), AllOf(HasSubstr("due() is wrong: it says never"),
                                         HasSubstr("from 'held' to 'free'")));
    EXPECT_THAT(check<DueLate>(), HasSubstr("due() is wrong: it says "));
    EXPECT_THAT(check<AlwaysDue>(), HasSubstr("due() is wrong: it still says"));
}

struct WithWallClock final : Leases {
    std::string apply(const Command& command) override {
        return Leases::apply(command) + std::to_string(std::time(nullptr) % 7);
    }
};
struct WithSystemClock final : Leases {
    std::string apply(const Command& command) override {
        using Clock = std::chrono::system_clock;
        return Leases::apply(command) + std::to_string(Clock::to_time_t(Clock::now()) % 7);
    }
};
struct OnlyLooksAtTheClock final : Leases {
    std::string apply(const Command& command) override {
        return std::time(nullptr) > 0 ? Leases::apply(command) : "";
    }
};
TEST(ContractCheck, TheClockOfTheHostIsNamed) {
    EXPECT_THAT(check<WithSystemClock>(), HasSubstr("reads the clock of its host"));
    EXPECT_THAT(check<WithWallClock>(),
                AllOf(HasSubstr("not deterministic"), HasSubstr("reads the clock of its host")));
    EXPECT_EQ(check<OnlyLooksAtTheClock>(), "");
}

struct CountsQueries final : Leases {
    mutable uint64_t asked = 0;
    std::string query(std::string_view key) const override { return ++asked, Leases::query(key); }
    std::string apply(const Command& command) override {
        return Leases::apply(command) + std::to_string(asked);
    }
};
TEST(ContractCheck, AQueryChangesTheState) {
    EXPECT_THAT(check<CountsQueries>(), HasSubstr("a query changes the state"));
}

struct Misspelt final : Jobs {
    std::vector<std::string> examples() const override { return {"1 put {uniqe}"}; }
};
TEST(ContractCheck, AnExampleIsWrong) {
    EXPECT_THAT(check<Misspelt>(), HasSubstr("there is no placeholder {uniqe}"));
}

}  // namespace
}  // namespace wavetank
