// Chunks in a folder: what a crash has left, and what was changed by others.
#include "tools/applications/files/chunks/chunk_store.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "tools/applications/files/chunks/chunk.h"

namespace wavetank {
namespace {

TEST(ChunkStore, KeepsCompleteChunks) {
    const std::string folder = testing::TempDir() + "/chunk_store_test";
    std::filesystem::remove_all(folder);
    const std::string name = name_of_chunk("abc");
    EXPECT_EQ(name, "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
    {
        ChunkStore store(folder);
        EXPECT_TRUE(store.all().empty());
        EXPECT_FALSE(store.put(name, "abc"));
        EXPECT_FALSE(store.put(name, "abc")) << "it may be there already";
    }
    std::ofstream(folder + "/" + name + ".2") << "half";
    ChunkStore store(folder);
    EXPECT_EQ(store.all(), std::set<std::string>{name});
    EXPECT_EQ(store.get(name), "abc");
    EXPECT_FALSE(std::filesystem::exists(folder + "/" + name + ".2"));
    store.remove(name);
    EXPECT_FALSE(store.has(name));
    EXPECT_EQ(store.get(name), std::nullopt);

    std::filesystem::remove_all(folder);
    std::ofstream(folder) << "a file";
    EXPECT_TRUE(store.put(name, "abc")) << "the error is reported";
    std::filesystem::remove(folder);
}

// Two clients may send the same chunk at the same time.
TEST(ChunkStore, KeepsAChunkThatCannotBeWrittenAgain) {
    const std::string folder = testing::TempDir() + "/chunk_store_again_test";
    std::filesystem::remove_all(folder);
    const std::string name = name_of_chunk("abc");
    ChunkStore store(folder);
    ASSERT_FALSE(store.put(name, "abc"));
    std::ofstream(folder + "/" + name + ".2") << "in the way of the next draft";
    EXPECT_FALSE(store.put(name, "abc"));
    EXPECT_EQ(store.get(name), "abc");
    std::filesystem::remove_all(folder);
}

TEST(ChunkStore, DoesNotCreateAMissingDataFolderAgain) {
    namespace fs = std::filesystem;
    const fs::path top = testing::TempDir() + "/chunk_store_link_test";
    fs::remove_all(top);
    fs::create_directories(top / "real");
    fs::create_symlink("real", top / "link");
    ChunkStore store(top / "link/chunks");
    fs::remove(top / "link");
    EXPECT_FALSE(store.put(name_of_chunk("a"), "a"));
    EXPECT_TRUE(fs::exists(top / "real/chunks" / name_of_chunk("a")));
    fs::rename(top / "real", top / "away");
    EXPECT_TRUE(store.put(name_of_chunk("b"), "b"));
    EXPECT_FALSE(fs::exists(top / "real"));
    fs::remove_all(top);
}

TEST(ChunkStore, AFolderThatCannotBeSyncedIsAnError) {
    EXPECT_TRUE(sync_chunks("/proc"));
    EXPECT_FALSE(sync_chunks(testing::TempDir()));
    EXPECT_FALSE(sync_chunks(testing::TempDir() + "/not_yet_made"));
}

}  // namespace
}  // namespace wavetank
