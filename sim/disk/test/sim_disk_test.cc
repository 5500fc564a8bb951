// Each hazard of a disk happens if it is asked for, and never otherwise.
#include "sim/disk/sim_disk.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <set>
#include <string>

#include "core/base/hash.h"

namespace wavetank {
namespace {

constexpr std::size_t kSynced = 5'000;

// The contents that a file with kSynced durable bytes can have after `act`.
std::set<std::string> outcomes(DiskHazards hazards,
                               const std::function<void(SimDisk&, SimDisk::File&)>& act) {
    std::set<std::string> contents;
    for (uint64_t seed = 1; seed <= 100; ++seed) {
        SimDisk disk(seed, hazards);
        disk.replace({{{"file", std::string(kSynced, 'o')}, {"other", std::string(9'000, 'd')}}});
        SimDisk::File* const file = disk.open("file", false).get();
        act(disk, *file);
        contents.insert(disk.cached_image().files.at("file"));
    }
    return contents;
}

std::set<std::size_t> sizes_of(const std::set<std::string>& contents) {
    std::set<std::size_t> sizes;
    for (const std::string& content : contents) sizes.insert(content.size());
    return sizes;
}

void append_and_crash(SimDisk& disk, SimDisk::File& file) {
    disk.remove("other");
    disk.sync_directory();
    disk.write(file, kSynced, std::string(100, 'n'));
    disk.crash();
}

TEST(SimDisk, AFailedWriteMayHaveWrittenItsFirstSectors) {
    const auto fail = [](SimDisk& disk, SimDisk::File& file) {
        disk.fail({.write = true});
        EXPECT_EQ(disk.write(file, kSynced, std::string(1'000, 'n')), SimDisk::Status::Failed);
    };
    EXPECT_THAT(sizes_of(outcomes({}, fail)), testing::ElementsAre(kSynced));
    EXPECT_THAT(sizes_of(outcomes({.short_writes = true}, fail)),
                testing::ElementsAre(kSynced, 5'120, 5'632, 6'000));
}

TEST(SimDisk, AShortWriteStaysWithinTheRoom) {
    const auto fill = [](SimDisk& disk, SimDisk::File& file) {
        disk.limit(disk.bytes_used() + 300);
        EXPECT_EQ(disk.write(file, kSynced, std::string(1'000, 'n')), SimDisk::Status::Full);
    };
    EXPECT_THAT(sizes_of(outcomes({.short_writes = true}, fill)),
                testing::ElementsAre(kSynced, 5'120));
}

TEST(SimDisk, AFileThatGrewMayEndWithGarbage) {
    const std::string old(kSynced, 'o');
    EXPECT_THAT(outcomes({}, append_and_crash),
                testing::ElementsAre(old, old + std::string(100, 'n')));
    const std::set<std::string> contents = outcomes({.garbage = true}, append_and_crash);
    EXPECT_THAT(contents, testing::Each(testing::StartsWith(old)));
    EXPECT_THAT(contents, testing::Contains(old + std::string(100, 'd'))) << "of the deleted file";
    EXPECT_GT(contents.size(), 5U) << "random bytes";
}

TEST(SimDisk, OnlyTheSectorThatIsWrittenMayBeDestroyed) {
    const std::set<std::string> contents = outcomes({.destroyed_sectors = true}, append_and_crash);
    const std::string first_sector(SimDisk::kPhysicalSectorBytes, 'o');
    EXPECT_THAT(contents, testing::Each(testing::StartsWith(first_sector)));
    EXPECT_THAT(contents,
                testing::Contains(testing::Not(testing::StartsWith(std::string(kSynced, 'o')))));
}

TEST(FileContent, BehavesLikeAString) {
    uint64_t draws = 0;
    const auto near_a_border = [&] {
        const uint64_t border = below(mix(++draws, 1), 4) * FileContent::kBlockBytes;
        return std::max<uint64_t>(border + below(mix(draws, 2), 7), 3) - 3;
    };
    FileContent content;
    std::string model;
    for (uint64_t step = 0; step < 600; ++step) {
        const FileContent before = content;
        const std::string model_before = model;
        const uint64_t place = near_a_border();
        if (below(mix(step, 3), 3) == 0) {
            content.resize(place);
            model.resize(place);
        } else {
            const std::string bytes(near_a_border() / (1 + step % 2 * 50'000), "\0ab"[step % 3]);
            content.write(place, bytes);
            model.resize(std::max(model.size(), place + bytes.size()));
            model.replace(place, bytes.size(), bytes);
        }
        const uint64_t from = std::min(near_a_border(), model.size());
        ASSERT_TRUE(content.text(from, place) == model.substr(from, place)) << step;
        ASSERT_TRUE(content == FileContent(model)) << step;
        ASSERT_EQ(content == before, model == model_before) << step;
    }
}

}  // namespace
}  // namespace wavetank
