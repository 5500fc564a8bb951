// Makes text from other sources (such as the captured stderr of a crashed process, or the message
// of an oracle) safe for XML, JSON and terminals.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace wavetank {

// The width of the smallest terminal. Commands print at most this many columns where they can.
inline constexpr std::size_t kScreenColumns = 80;

// Returns valid UTF-8 without control characters other than tab and newline. Everything else
// becomes U+FFFD, the replacement character. XML 1.0 forbids control characters even as references.
std::string printable(std::string_view text);
// Without the codes that set the colours of a terminal.
std::string without_colours(std::string_view text);

// The lines without their newlines. A last line without a newline counts. An empty text has no
// lines.
std::vector<std::string_view> lines_of(std::string_view text);

// Aligns the columns of a table, whose first row is the header. Columns of numbers are aligned to
// the right, so that sizes are easy to compare. Each row becomes one line without a newline.
std::vector<std::string> table_lines(const std::vector<std::vector<std::string>>& rows);

// Puts `indent` before every line that is not empty, and a newline after each line.
std::string indented(std::string_view text, std::string_view indent);

// Splits the text at spaces into lines of at most `width` bytes. Longer words are kept whole.
std::vector<std::string> wrapped(std::string_view text, std::size_t width);

// "1 run", "3 runs".
std::string counted(uint64_t count, std::string_view one, std::string_view many);

// A time with three digits, for example "301 ms", "2.71 s" or "134 s".
std::string rounded(Duration span);

// Writes 16 hexadecimal digits, and reads 1 to 16 digits, with or without "0x". Returns nothing for
// any other text.
std::string digest_text(uint64_t digest);
std::optional<uint64_t> parse_digest(std::string_view text);

// Quotes a word for a POSIX shell, if it has special characters.
std::string shell_quoted(std::string_view word);

// The content of a file; nothing if it cannot be read, or if it is a folder.
std::optional<std::string> read_file(const std::string& path);
// Replaces the whole file by `content`. Returns an error message, or nothing on success.
std::optional<std::string> write_file(const std::string& path, std::string_view content);

}  // namespace wavetank
