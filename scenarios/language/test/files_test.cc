// Files are returned as given, folders are sorted, and missing files give a clear error.
#include "scenarios/language/files.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace wavetank {
namespace {

namespace fs = std::filesystem;

class Files : public testing::Test {
 protected:
    void SetUp() override {
        const auto* test = testing::UnitTest::GetInstance()->current_test_info();
        root_ = fs::path(testing::TempDir()) / (std::string("wavetank_files_") + test->name());
        fs::remove_all(root_);
        fs::create_directories(root_ / "b" / "deep");
        fs::create_directories(root_ / "empty");
        for (const char* name :
             {"z.textproto", "b/deep/y.textproto", "b/x.textproto", "b/notes.md"}) {
            std::ofstream(root_ / name) << "story: \"s\"\n";
        }
    }
    void TearDown() override { fs::remove_all(root_); }
    std::string path(const char* name) const { return (root_ / name).string(); }

    fs::path root_;
};

TEST_F(Files, FoldersAreWalkedInOrder) {
    const auto found = find_scenarios({root_.string()});
    ASSERT_TRUE(found.ok()) << found.error().message;
    EXPECT_EQ(found.value(),
              (std::vector<std::string>{path("b/deep/y.textproto"), path("b/x.textproto"),
                                        path("z.textproto")}));
}

TEST_F(Files, FilesComeAsNamedAndOnce) {
    const auto found = find_scenarios(
        {path("z.textproto"), path("b/notes.md"), path("b"), path("b/../z.textproto")});
    ASSERT_TRUE(found.ok()) << found.error().message;
    EXPECT_EQ(found.value(),
              (std::vector<std::string>{path("z.textproto"), path("b/notes.md"),
                                        path("b/deep/y.textproto"), path("b/x.textproto")}));
}

TEST_F(Files, LibrariesAreSearchedByName) {
    const std::vector<std::string> libraries = {path("none"), path("b")};
    EXPECT_EQ(find_scenarios({"y"}, libraries).value()[0], path("b/deep/y.textproto"));
    EXPECT_EQ(find_scenarios({"deep"}, libraries).value()[0], path("b/deep/y.textproto"));
    EXPECT_EQ(find_scenarios({"unknown"}, libraries).error().message,
              "there is no file or folder unknown, and no scenario of that name in " + path("b"));
    EXPECT_EQ(find_scenarios({"z"}, {path("none")}).error().message,
              "there is no file or folder z; name a scenario file or a folder that holds some\n"
              "no scenario library was found in\n  " +
                  path("none"));
    std::ofstream(root_ / "b" / "y.textproto") << "story: \"s\"\n";
    EXPECT_TRUE(find_scenarios({"y"}, libraries).error().message.starts_with("2 scenarios are"));
    EXPECT_EQ(find_scenarios({"deep/y"}, libraries).value()[0], path("b/deep/y.textproto"));
}

TEST_F(Files, WhatIsNotThereIsSaid) {
    EXPECT_EQ(find_scenarios({path("none")}).error().message,
              "there is no file or folder " + path("none") +
                  "; name a scenario file or a folder that holds some");
    EXPECT_EQ(
        find_scenarios({path("empty")}).error().message,
        "the folder " + path("empty") + " holds no scenario; a scenario file ends in .textproto");
}

TEST_F(Files, NoScenarioOfAFolderIsLeftOut) {
    for (const char* name :
         {"empty/a.txtpb", "empty/b.pbtxt", "empty/c.TEXTPROTO", "empty/._d.textproto"}) {
        std::ofstream(root_ / name) << "story: \"s\"\n";
    }
    fs::create_directory_symlink(root_ / "b/deep", root_ / "empty/link");
    fs::create_directory_symlink(root_ / "empty", root_ / "b/deep/circle");
    fs::create_symlink(root_ / "gone", root_ / "empty/.#a.txtpb");
    EXPECT_THAT(find_scenarios({path("empty")}).value(),
                testing::ElementsAre(path("empty/a.txtpb"), path("empty/b.pbtxt"),
                                     path("empty/c.TEXTPROTO"), path("empty/link/y.textproto")));

    fs::create_symlink(root_ / "gone", root_ / "empty/gone.textproto");
    EXPECT_THAT(find_scenarios({path("empty")}).error().message,
                testing::HasSubstr("gone.textproto is no file"));
}

TEST_F(Files, PackedFilesAndOddNames) {
    std::ofstream(root_ / "empty/-a.textproto.gz") << "";
    std::ofstream(root_ / "empty/b.tar.gz") << "";
    EXPECT_THAT(find_scenarios({path("empty"), "-"}).value(),
                testing::ElementsAre(path("empty/-a.textproto.gz"), "-"));
    EXPECT_THAT(find_scenarios({path("z")}).error().message,
                testing::HasSubstr("did you mean " + path("z.textproto")));
    const fs::path before = fs::current_path();
    fs::current_path(root_ / "empty");
    const auto found = find_scenarios({"-a.textproto.gz"});
    fs::current_path(before);
    EXPECT_THAT(found.value(), testing::ElementsAre("./-a.textproto.gz"));
}

}  // namespace
}  // namespace wavetank
