// What must hold for any text in place of a scenario file, for tests and fuzzers. The text is
// either refused with errors at positions inside it, or gives a setup that can be printed and
// parsed again.
#pragma once

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/base/text.h"
#include "core/text/text_file.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/print.h"
#include "scenarios/language/schema.h"

namespace wavetank {

// True if the text gives a setup.
inline bool try_as_scenario(std::string_view text) {
    const auto read = parse_scenario(text, "fuzz");
    if (!read.ok()) {
        std::string plain(text);
        const auto problem = make_plain(plain, {.name = "a scenario", .bytes_max = 8 << 20});
        const auto lines = problem ? static_cast<int64_t>(problem->line)
                                   : 1 + std::count(plain.begin(), plain.end(), '\n');
        int line = 0;
        CHECK(std::sscanf(read.error().message.c_str(), "fuzz:%d:", &line) == 1);
        CHECK(line >= 1);
        CHECK(line <= lines);
        CHECK(printable(read.error().message) == read.error().message);
        return false;
    }
    message_of(standard_scenario_text(text));
    const std::string printed = print_scenario(read.value());
    message_of(printed);  // Protobuf's own parser reads it, too
    const auto again = parse_scenario(printed, "fuzz.textproto");
    CHECK(again.ok());
    CHECK(print_scenario(again.value()) == printed);
    return true;
}

}  // namespace wavetank
