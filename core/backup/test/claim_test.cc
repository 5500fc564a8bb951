// A store is used only by the program of its application.
#include "core/backup/claim.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "core/application/application.h"
#include "core/applications/key_value/kv.h"
#include "core/backup/backup_file.h"
#include "core/server/session_command.h"
#include "core/storage/test/test_directory.h"

namespace wavetank {
namespace {

class Tally : public Application {
 public:
    std::string apply(const Command& command) override {
        return command.text == "count" ? std::to_string(++count_) : refuse("only `count`");
    }
    void state(Archive& archive) override { archive(count_); }
    std::vector<std::string> examples() const override { return {"1 count"}; }

 private:
    uint64_t count_ = 0;
};

class RenamedTally final : public Tally {};
class Scale final : public Tally {
 public:
    std::vector<std::string> examples() const override { return {"1 weigh"}; }
};
class NamedTally final : public Tally {
 public:
    std::string application_name() const override { return "tally"; }
};

class ClaimTest : public testing::Test {
 protected:
    void open() {
        store_.reset();
        store_ = SqliteStorage::open(setup_in(folder_.path())).value();
        data_ = store_->recover().value();
    }
    void SetUp() override { open(); }
    void logged(const std::string& body) {
        const SessionCommand command{
            SessionCommandKind::Command, ClientId(1), SessionId(1), 1, 1, body};
        data_.entries.push_back({Term(1), EntryKind::Command, encode_session_command(command)});
    }
    std::string refusal(Machine& machine) {
        return refuse_foreign_data(*store_, data_, machine).value_or(Error{}).message;
    }

    const TestDirectory folder_;
    std::unique_ptr<SqliteStorage> store_;
    Recovered data_;
    const std::unique_ptr<Machine> tally_ = make_machine<Tally>();
    KvMachine key_value_;
};

TEST_F(ClaimTest, AChosenNameIsStored) {
    const std::unique_ptr<Machine> named = make_machine<NamedTally>();
    ASSERT_FALSE(claim(*store_, *named));
    open();
    EXPECT_EQ(refusal(*named), "");
    EXPECT_THAT(refusal(key_value_), testing::HasSubstr("belongs to the application tally"));
    EXPECT_THAT(refusal(*tally_), testing::HasSubstr("belongs to the application tally"));
}

TEST_F(ClaimTest, TheNameOfAClassIsNotStored) {
    ASSERT_FALSE(claim(*store_, *tally_));
    open();
    EXPECT_EQ(store_->application().value(), "");
}

TEST_F(ClaimTest, AClassWithoutANameIsKnownByItsVerbs) {
    ASSERT_FALSE(claim(*store_, *tally_));
    open();
    EXPECT_THAT(refusal(key_value_), testing::HasSubstr("belongs to the application Tally"));
    EXPECT_THAT(refusal(*make_machine<Scale>()), testing::HasSubstr("the application Tally"));
    EXPECT_EQ(refusal(*make_machine<RenamedTally>()), "");
    EXPECT_EQ(refusal(*make_machine<NamedTally>()), "");
}

TEST_F(ClaimTest, ABackupIsGuardedLikeAFolder) {
    logged("count");
    ReplicatedState state(make_machine<Tally>());
    SavedState saved = replay(data_, "", state).value();
    saved.origin = origin_of(*tally_);
    const std::string path = folder_.path() + "/backup";
    ASSERT_TRUE(BackupWriter::open(path).value()->finish({saved}).ok());
    saved = read_backup(path).value().state;
    ReplicatedState renamed(make_machine<RenamedTally>());
    ReplicatedState other(make_machine<Scale>());
    EXPECT_FALSE(load_saved(saved, renamed));
    EXPECT_TRUE(load_saved(saved, other));
    EXPECT_TRUE(load_saved({"Note", saved.last, saved.data}, other));
}

TEST_F(ClaimTest, AFolderKnowsItsStarts) {
    ASSERT_FALSE(claim(*store_, *tally_));
    ASSERT_TRUE(note_start(*store_, 7).ok());
    open();
    ASSERT_FALSE(claim(*store_, *make_machine<RenamedTally>()));
    EXPECT_THAT(note_start(*store_, 8).value().starts, testing::ElementsAre(8, 7));
}

// Release 0.2.0 has stored the name of the class.
TEST_F(ClaimTest, AStoredNameMustBeAdoptedOnce) {
    ASSERT_FALSE(store_->name_application("Tally"));
    logged("count");
    const std::unique_ptr<Machine> renamed = make_machine<RenamedTally>();
    EXPECT_EQ(refusal(*tally_), "");
    EXPECT_THAT(refusal(*renamed), testing::HasSubstr("--adopt"));
    ASSERT_FALSE(claim(*store_, *renamed));
    open();
    EXPECT_EQ(refusal(*renamed), "");
    EXPECT_EQ(store_->application().value(), "");
}

TEST_F(ClaimTest, AClassThatGetsANameOpensItsData) {
    ASSERT_FALSE(store_->name_application("NamedTally"));
    EXPECT_EQ(refusal(*make_machine<NamedTally>()), "");
}

TEST_F(ClaimTest, AClassWithoutANameRefusesForeignCommands) {
    logged("a command of another application");
    EXPECT_THAT(refusal(*tally_), testing::HasSubstr("knows none of the commands"));
}

TEST_F(ClaimTest, WithoutANameTheCommandsDecide) {
    logged("count");
    EXPECT_THAT(refusal(key_value_), testing::HasSubstr("knows none of the commands"));
    const uint64_t first_state = tally_->digest();
    logged("a typo");
    EXPECT_EQ(refusal(*tally_), "");
    EXPECT_EQ(tally_->digest(), first_state);
}

TEST(ApplicationName, IsTheSameForBothCompilers) {
    EXPECT_EQ(class_name_in("std::unique_ptr<Machine> make_machine() [with T = shop::Jobs<int>]"),
              "Jobs");
    EXPECT_EQ(class_name_in("std::unique_ptr<Machine> make_machine() [T = (anonymous "
                            "namespace)::Jobs]"),
              "Jobs");
    EXPECT_EQ(class_name_in("auto make_machine() [with T = {anonymous}::Jobs]"), "Jobs");
}

}  // namespace
}  // namespace wavetank
