// Boost decodes UTF-8.
#include "core/base/text.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/locale/utf.hpp>
#include <charconv>
#include <fstream>
#include <iterator>
#include <sstream>

#include "core/base/output_file.h"

namespace wavetank {

std::string printable(std::string_view text) {
    namespace utf = boost::locale::utf;
    std::string out;
    out.reserve(text.size());
    while (!text.empty()) {
        const char* next = text.data();
        const utf::code_point code = utf::utf_traits<char>::decode(next, text.data() + text.size());
        const bool is_valid = code != utf::illegal && code != utf::incomplete;
        const std::size_t size = is_valid ? static_cast<std::size_t>(next - text.data()) : 1;
        const bool is_control =
            (code < ' ' && code != '\t' && code != '\n') || (code >= 0x7f && code < 0xa0);
        const bool is_in_xml = code != 0xfffe && code != 0xffff;
        out += is_valid && !is_control && is_in_xml ? text.substr(0, size) : "\ufffd";
        text.remove_prefix(size);
    }
    return out;
}

std::string without_colours(std::string_view line) {
    std::string plain;
    for (std::size_t at = line.find("\x1b["); at != std::string_view::npos;
         at = line.find("\x1b[")) {
        plain += line.substr(0, at);
        const std::size_t letter =
            std::min(line.find_first_not_of("0123456789;", at + 2), line.size() - 1);
        line.remove_prefix(letter + 1);
    }
    return plain.append(line);
}

std::vector<std::string_view> lines_of(std::string_view text) {
    std::vector<std::string_view> lines;
    while (!text.empty()) {
        const std::size_t end = text.find('\n');
        lines.push_back(text.substr(0, end));
        text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
    }
    return lines;
}

std::string indented(std::string_view text, std::string_view indent) {
    std::string out;
    for (const std::string_view line : lines_of(text)) {
        out += fmt::format("{}{}\n", line.empty() ? "" : indent, line);
    }
    return out;
}

std::vector<std::string> wrapped(std::string_view text, std::size_t width) {
    std::vector<std::string> lines;
    while (text.size() > width) {
        std::size_t cut = text.rfind(' ', width);
        if (cut == std::string_view::npos || cut == 0) cut = std::min(text.find(' '), text.size());
        lines.emplace_back(text.substr(0, cut));
        text.remove_prefix(std::min(cut + 1, text.size()));
    }
    if (!text.empty()) lines.emplace_back(text);
    return lines;
}

std::vector<std::string> table_lines(const std::vector<std::vector<std::string>>& rows) {
    std::vector<std::size_t> widths(rows.empty() ? 0 : rows[0].size());
    std::vector<bool> numbers(widths.size(), true);
    for (std::size_t row = 0; row < rows.size(); ++row) {
        for (std::size_t i = 0; i < widths.size(); ++i) {
            const std::string& word = rows[row][i];
            widths[i] = std::max(widths[i], word.size());
            const bool number = !word.empty() && word[0] >= '0' && word[0] <= '9';
            if (row > 0 && !word.empty() && !number) numbers[i] = false;
        }
    }
    std::vector<std::string> lines;
    for (const std::vector<std::string>& row : rows) {
        std::string line;
        for (std::size_t i = 0; i < widths.size(); ++i) {
            line += numbers[i] ? fmt::format("  {:>{}}", row[i], widths[i])
                               : fmt::format("  {:<{}}", row[i], widths[i]);
        }
        line.erase(line.find_last_not_of(' ') + 1);
        lines.push_back(line.substr(std::min<std::size_t>(2, line.size())));
    }
    return lines;
}

std::string counted(uint64_t count, std::string_view one, std::string_view many) {
    return fmt::format("{} {}", count, count == 1 ? one : many);
}

std::string rounded(Duration span) {
    const double value = static_cast<double>(span.nanos) / 1e9;  // tidy: allow-float only printed
    const bool is_long = span >= milliseconds(99'950);
    if (span.nanos > 0 && span.nanos < 1000) return fmt::format("{} ns", span.nanos);
    if (span.nanos < 999'500'000) return fmt::format("{:.3g} ms", value * 1e3);
    return is_long ? fmt::format("{:.0f} s", value) : fmt::format("{:.3g} s", value);
}

std::string digest_text(uint64_t digest) {
    return fmt::format("{:016x}", digest);
}

std::optional<uint64_t> parse_digest(std::string_view text) {
    if (text.starts_with("0x") || text.starts_with("0X")) text.remove_prefix(2);
    if (text.empty() || text.size() > 16) return std::nullopt;
    uint64_t value = 0;
    const char* end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, value, 16);
    if (error != std::errc() || rest != end) return std::nullopt;
    return value;
}

std::string shell_quoted(std::string_view word) {
    const auto is_plain = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
               std::string_view("_-./=:,+@%").find(c) != std::string_view::npos;
    };
    bool plain = !word.empty();
    for (const char c : word) plain = plain && is_plain(c);
    if (plain) return std::string(word);
    std::string out = "'";
    for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
    out += '\'';
    return out;
}

std::optional<std::string> read_file(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    file.peek();  // a folder can be opened, but not read
    std::ostringstream content;
    if (!file || !(file.eof() || content << file.rdbuf())) return std::nullopt;
    return std::move(content).str();
}

std::optional<std::string> write_file(const std::string& path, std::string_view content) {
    return write_whole(path, content);
}

}  // namespace wavetank
