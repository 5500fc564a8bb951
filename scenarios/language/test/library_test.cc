// Every scenario of the library can be parsed and has a story.
#include <gtest/gtest.h>

#include "core/base/text.h"
#include "scenarios/language/files.h"
#include "scenarios/language/parse.h"

namespace wavetank {
namespace {

std::vector<std::string> library() {
    const auto files = find_scenarios({WAVETANK_SOURCE_DIR "/scenarios/library"});
    EXPECT_TRUE(files.ok()) << (files.ok() ? "" : files.error().message);
    return files.ok() ? files.value() : std::vector<std::string>();
}

TEST(Library, EveryFileParsesAndHasAStory) {
    for (const std::string& file : library()) {
        const auto setup = parse_scenario(read_file(file).value(), file);
        ASSERT_TRUE(setup.ok()) << setup.error().message;
        EXPECT_FALSE(setup.value().story.empty()) << file;
        EXPECT_LE(setup.value().story.size(), 110u) << file << ": a story is one line";
    }
}

}  // namespace
}  // namespace wavetank
