// Applications that break the rules for replication are noticed before any simulation.
#include "scenarios/run/contract_check.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/application/application.h"
#include "core/base/check.h"
#include "scenarios/run/runner.h"
#include "scenarios/run/simulation_engine.h"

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
    EXPECT_EQ(broken->verdict, Verdict::Fail);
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

struct Misspelt final : Jobs {
    std::vector<std::string> examples() const override { return {"1 put {uniqe}"}; }
};
TEST(ContractCheck, AnExampleIsWrong) {
    EXPECT_THAT(check<Misspelt>(), HasSubstr("there is no placeholder {uniqe}"));
}

}  // namespace
}  // namespace wavetank
