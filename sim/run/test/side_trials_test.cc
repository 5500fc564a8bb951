// A run without a step `recover` still judges a recovery from each disk.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "sim/record/oracles.h"
#include "sim/run/simulation.h"

namespace wavetank {
namespace {

// The key-value store, but it saves the empty state. These runs take no snapshot.
class SavesNothing : public Machine {
 public:
    std::string apply(const Command& command) override { return store_.apply(command); }
    std::string query(std::string_view question) const override { return store_.query(question); }
    void freeze() override { empty_.freeze(); }
    bool save_some(std::string& out, std::size_t bytes_max) override {
        return empty_.save_some(out, bytes_max);
    }
    void thaw() override { empty_.thaw(); }
    bool load(std::string_view saved) override { return store_.load(saved); }
    uint64_t digest() const override { return store_.digest(); }

 private:
    KvMachine store_;
    KvMachine empty_;
};
struct OurStoreSavesNothing final : SavesNothing {
    std::string application_name() const override { return kKeyValueName; }
};

RunRecord short_run_of(const MakeMachine& machine) {
    wavetank::Setup setup;
    setup.duration = seconds(1);
    setup.options.snapshot_entries = 1'000'000;
    setup.machine = machine;
    return run_simulation(setup, 1);
}

TEST(RecoveryTrial, FindsAStateThatTheRecoveryLoses) {
    EXPECT_EQ(short_run_of(make_machine<KvMachine>).verdict(), Verdict::Pass);
    const Finding found = short_run_of(make_machine<OurStoreSavesNothing>).findings.at(0);
    EXPECT_EQ(found.oracle, kBackupTruth);
    EXPECT_THAT(found.message, testing::HasSubstr("on a copy of the disk"));
}

TEST(RecoveryTrial, DoesNotMakeAnotherApplicationSave) {
    EXPECT_EQ(short_run_of(make_machine<SavesNothing>).verdict(), Verdict::Pass);
}

}  // namespace
}  // namespace wavetank
