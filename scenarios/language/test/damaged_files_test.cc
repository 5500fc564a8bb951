// Files of the library that were truncated or changed: each is either refused or parsed. The fuzzer
// starts with the same files.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "core/base/hash.h"
#include "core/text/test/saved_forms.h"
#include "scenarios/language/files.h"
#include "scenarios/language/test/scenario_properties.h"

namespace wavetank {
namespace {

TEST(DamagedFiles, AreRefusedOrUnderstood) {
    const auto files = find_scenarios({WAVETANK_SOURCE_DIR "/scenarios/library"});
    ASSERT_TRUE(files.ok());
    std::size_t understood = 0;
    std::size_t tried = 0;
    for (std::size_t i = 0; i < files.value().size(); i += 10) {
        std::ifstream file(files.value()[i], std::ios::binary);
        const std::string text{std::istreambuf_iterator<char>(file), {}};
        ASSERT_TRUE(try_as_scenario(text)) << files.value()[i];
        for (uint64_t n = 0; n < 40; ++n) {
            const uint64_t bits = mix(i, n);
            std::string damaged = text;
            const std::size_t at = below(bits, text.size());
            if (n % 2 == 0) {
                damaged.resize(at);
            } else {
                damaged[at] = static_cast<char>(mix(bits, 1));
            }
            if (try_as_scenario(damaged)) ++understood;
            ++tried;
        }
    }
    EXPECT_GT(understood, 0U);
    EXPECT_LT(understood, tried);
}

TEST(SavedFiles, GiveTheSameScenario) {
    const auto files = find_scenarios({WAVETANK_SOURCE_DIR "/scenarios/library"}).value();
    for (std::size_t i = 0; i < files.size(); i += 7) {
        const std::string text = read_scenario_file(files[i]).value();
        const auto saved = parse_scenario(saved_form(text, i), "f");
        ASSERT_TRUE(saved.ok()) << files[i] << ", seed " << i << ": " << saved.error().message;
        EXPECT_EQ(print_scenario(saved.value()), print_scenario(parse_scenario(text, "f").value()))
            << files[i] << ", seed " << i;
    }
}

TEST(SavedFiles, TheCorpusOfTheFuzzerHasGoodAndBadOnes) {
    int files = 0;
    for (const auto& file : std::filesystem::directory_iterator(
             WAVETANK_SOURCE_DIR "/scenarios/language/fuzz/corpus")) {
        EXPECT_EQ(try_as_scenario(read_file(file.path()).value_or("")),
                  file.path().filename().string().starts_with("good_"))
            << file.path();
        ++files;
    }
    EXPECT_GE(files, 7);
}

}  // namespace
}  // namespace wavetank
