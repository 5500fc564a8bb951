// Writes grids and samples as lines of text.
#include "reports/throughput/throughput_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "core/base/text.h"
#include "core/text/quoting.h"
#include "reports/throughput/throughput_grid.h"

namespace wavetank {
namespace {

std::string with_commas(const std::string& digits) {
    std::string out;
    for (std::size_t i = 0; i < digits.size(); ++i) {
        if (i > 0 && (digits.size() - i) % 3 == 0) out += ',';
        out += digits[i];
    }
    return out;
}

// Removes the column of remarks, if there is one. Returns them for all rows.
std::vector<std::string> take_remarks(std::vector<std::vector<std::string>>& rows) {
    std::vector<std::string> remarks(rows.size());
    const auto found = std::find(rows[0].begin(), rows[0].end(), kRemarkColumn);
    if (found == rows[0].end()) return remarks;
    const auto column = found - rows[0].begin();
    for (std::size_t i = 0; i < rows.size(); ++i) {
        if (i > 0) remarks[i] = rows[i][static_cast<std::size_t>(column)];
        rows[i].erase(rows[i].begin() + column);
    }
    return remarks;
}

bool is_number(const std::string& word) {
    return word.front() >= '0' && word.front() <= '9';
}

}  // namespace

// Remarks are long, so they are below their lines. Columns that do not fit are left out, from the
// right. Their names are in the last line.
std::string text_grid(const ThroughputGrid& grid, std::size_t columns) {
    std::vector<std::vector<std::string>> rows = {grid.header};
    rows.insert(rows.end(), grid.lines.begin(), grid.lines.end());
    for (auto& row : rows) {
        for (std::string& word : row) word = single_line(word);
    }
    const std::vector<std::string> remarks = take_remarks(rows);
    std::string left_out;
    std::vector<std::string> lines = table_lines(rows);
    const auto too_wide = [&](const std::string& line) { return line.size() + 2 > columns; };
    while (rows[0].size() > 1 && std::any_of(lines.begin(), lines.end(), too_wide)) {
        left_out = rows[0].back() + (left_out.empty() ? "" : ", ") + left_out;
        for (auto& row : rows) row.pop_back();
        lines = table_lines(rows);
    }
    std::string out;
    if (!grid.title.empty()) out += single_line(grid.title) + "\n";
    if (!grid.caption.empty()) out += single_line(grid.caption) + "\n";
    for (std::size_t i = 0; i < lines.size(); ++i) {
        out += "  " + lines[i] + "\n";
        if (!remarks[i].empty()) out += "    " + remarks[i] + "\n";
    }
    if (!left_out.empty()) out += fmt::format("--format markdown also has: {}\n", left_out);
    return out;
}

std::string markdown_grid(const ThroughputGrid& grid) {
    const auto add = [](std::string& out, const std::vector<std::string>& words) {
        out += "|";
        for (const std::string& word : words) out += " " + markdown_word(word) + " |";
        out += "\n";
    };
    std::string out;
    if (!grid.title.empty()) out += "### " + markdown_word(grid.title) + "\n\n";
    if (!grid.caption.empty()) out += markdown_word(grid.caption) + "\n\n";
    add(out, grid.header);
    out += "|";
    for (std::size_t i = 0; i < grid.header.size(); ++i) {
        const bool right = std::all_of(grid.lines.begin(), grid.lines.end(), [&](const auto& line) {
            return line[i].empty() || is_number(line[i]);
        });
        out += right ? "---:|" : "---|";
    }
    out += "\n";
    for (const auto& line : grid.lines) add(out, line);
    return out;
}

std::string figure_text(double value) {
    if (value >= 99.95) return with_commas(fmt::format("{:.0f}", value));
    if (value == std::floor(value)) return fmt::format("{:.0f}", value);
    return value >= 9.995 ? fmt::format("{:.1f}", value) : fmt::format("{:.2f}", value);
}

std::string number_text(double value, int digits) {
    constexpr int kDecimalsMax = 6;
    double enough = 1;
    for (int i = 1; i < digits; ++i) enough *= 10;
    int decimals = 0;
    for (double scaled = value; scaled > 0 && scaled < enough - 0.05 && decimals < kDecimalsMax;
         scaled *= 10) {
        ++decimals;
    }
    if (decimals > 0 && value != std::floor(value)) return fmt::format("{:.{}f}", value, decimals);
    return whole_text(static_cast<uint64_t>(std::round(value)));
}

std::string whole_text(uint64_t number) {
    return with_commas(std::to_string(number));
}

std::string span_text(Duration span) {
    const auto nanos = static_cast<double>(span.nanos);
    if (nanos < 999.5e3) return figure_text(nanos / 1e3) + " us";
    if (nanos < 999.5e6) return figure_text(nanos / 1e6) + " ms";
    return figure_text(nanos / 1e9) + " s";
}

std::string throughput_text(const ThroughputSession& session) {
    return grids_as_text(session, grids_of(session), kScreenColumns);
}

std::string grids_as_text(const ThroughputSession& session,
                          const std::vector<ThroughputGrid>& grids, std::size_t columns) {
    std::string out;
    const auto add = [&](const std::string& name, const std::string& text) {
        const auto lines = wrapped(single_line(name) + ": " + single_line(text), columns - 2);
        for (std::size_t i = 0; i < lines.size(); ++i) out += (i > 0 ? "  " : "") + lines[i] + "\n";
    };
    for (const ThroughputGrid& grid : grids) out += text_grid(grid, columns) + "\n";
    for (const std::string& warning : warnings_of(session)) add("warning", warning);
    out += fmt::format("measured {}\n", single_line(session.started));
    for (const auto& [name, text] : conditions_of(session)) add(name, text);
    return out;
}

std::string throughput_markdown(const ThroughputSession& session) {
    return grids_as_markdown(session, grids_of(session));
}

std::string grids_as_markdown(const ThroughputSession& session,
                              const std::vector<ThroughputGrid>& grids) {
    std::string out;
    for (const ThroughputGrid& grid : grids) out += markdown_grid(grid) + "\n";
    for (const std::string& warning : warnings_of(session)) {
        out += fmt::format("**Warning: {}.**\n\n", markdown_word(warning));
    }
    out += fmt::format("Measured {}.\n\n", markdown_word(session.started));
    for (const auto& [name, text] : conditions_of(session)) {
        out += fmt::format("- {}: {}\n", markdown_word(name), markdown_word(text));
    }
    return out;
}

}  // namespace wavetank
