// The reader of all text files that people write. A file is in UTF-8, UTF-16 or UTF-32, and may be
// compressed with gzip. The parsers get *plain text*: UTF-8 without byte order marks and zero
// bytes, with "\n" as its line end. Bytes that are no UTF-8 stay, because they do no harm in a
// comment. A parser must refuse them in all that it reads (`is_utf8` in characters.h).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "core/base/result.h"

namespace wavetank {

// The path that means standard input.
inline constexpr std::string_view kStandardInput = "-";

struct TextKind {
    const char* name;    // for messages: "a scenario"
    uint64_t bytes_max;  // of the file, and of its unpacked content; whole MiB
    // False for a file that a command reads more than once.
    bool may_be_standard_input = true;
    // Byte order marks after the first line stay. They show where files were joined.
    bool keeps_inner_marks = false;
};

// Returns plain text. Reads no more than the limit, also from a pipe or a device. The error names
// the path.
Result<std::string> read_text_file(const std::string& path, const TextKind& kind);

struct TextProblem {
    uint64_t line = 1;
    std::string what;
};
// Changes the content of a file to plain text. After a problem, `bytes` has no meaning.
std::optional<TextProblem> make_plain(std::string& bytes, const TextKind& kind);

}  // namespace wavetank
