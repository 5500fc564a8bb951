// Writes a user's text so that another program shows it as it is, and does not take it for markup
// or a formula. Text without such characters stays unchanged, and so stays easy to read.
#pragma once

#include <string>
#include <string_view>

namespace wavetank {

// One line without tabs and control characters, for a table.
std::string single_line(std::string_view text);

// For a heading, a paragraph or a cell of GitHub's Markdown.
std::string markdown_word(std::string_view text);

// A field of RFC 4180. A spreadsheet would compute "=1+1", so such a field begins with an
// apostrophe. Negative numbers and durations do not.
std::string csv_word(std::string_view text);

}  // namespace wavetank
