// The reader of all text files that people write. However a file was saved, the parsers get *plain
// text*: UTF-8 without byte order marks and zero bytes, with "\n" as its line end. The first bytes
// tell the form, not the name of the file: gzip, and UTF-16 or UTF-32 with or without a mark. A
// line that is no UTF-8 is read as Windows-1252, which includes Latin-1.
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
// True if make_plain would accept the bytes and change nothing, so that no copy is needed.
bool is_plain(std::string_view bytes);

}  // namespace wavetank
