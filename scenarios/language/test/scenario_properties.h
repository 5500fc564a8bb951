// What must hold for any text in place of a scenario file, for tests and fuzzers. The text is
// either refused with errors at positions inside it, or gives a setup that can be printed and
// parsed again.
#pragma once

#include <algorithm>
#include <cstdio>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/print.h"
#include "scenarios/language/schema.h"

namespace wavetank {

// True if the text gives a setup.
inline bool try_as_scenario(std::string_view text) {
    const auto read = parse_scenario(text, "fuzz");
    if (!read.ok()) {
        const auto lines = 1 + std::count(text.begin(), text.end(), '\n');
        int line = 0;
        CHECK(std::sscanf(read.error().message.c_str(), "fuzz:%d:", &line) == 1);
        CHECK(line >= 1);
        CHECK(line <= lines);
        return false;
    }
    const std::string printed = print_scenario(read.value());
    message_of(printed);  // Protobuf's own parser reads it, too
    const auto again = parse_scenario(printed, "fuzz.textproto");
    CHECK(again.ok());
    CHECK(print_scenario(again.value()) == printed);
    return true;
}

}  // namespace wavetank
