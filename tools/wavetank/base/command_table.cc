// Neighbouring options and verbs form a block with two columns.
#include "tools/wavetank/base/command_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <sstream>
#include <utility>

#include "core/base/text.h"
#include "tools/wavetank/base/output_options.h"

namespace wavetank {
namespace {

using RowKind = CommandRow::Kind;

constexpr std::size_t kHelpColumns = 80;
// A longer name has its explanation on the next line.
constexpr std::size_t kLeftColumnMax = 22;

bool declares_option(const CommandRow& row) {
    return row.kind == RowKind::Option || row.kind == RowKind::AsForRun ||
           row.kind == RowKind::Unlisted;
}

bool has_option(const std::vector<CommandRow>& rows, std::string_view name) {
    return std::ranges::any_of(rows, [&](const CommandRow& row) {
        return declares_option(row) && row.option->name == name;
    });
}

// Those of other tables stand in the place of the rows that name them.
std::vector<CommandRow> rows_of(const CommandTable& table, bool only_help) {
    std::vector<CommandRow> rows;
    for (const CommandRow& row : table.rows) {
        if (row.table == nullptr) {
            rows.push_back(row);
            continue;
        }
        std::vector<CommandRow> others = rows_of(*row.table, only_help);
        if (row.kind == RowKind::OptionsOf && only_help) {
            std::erase_if(others, [&](const CommandRow& other) {
                return !declares_option(other) || has_option(rows, other.option->name);
            });
        }
        rows.insert(rows.end(), others.begin(), others.end());
    }
    return rows;
}

// See read_arguments.
const char* sign_of(Option::Kind kind) {
    if (kind == Option::Kind::Flag) return "";
    if (kind == Option::Kind::OptionalText) return "=?";
    return kind == Option::Kind::List ? "=+" : "=";
}

std::string names_of(const Option& option) {
    for (const auto& [letter, named] : option::kLetters) {
        if (std::string_view(named->name) == option.name)
            return fmt::format("-{}, --{}", letter, option.name);
    }
    return fmt::format("--{}", option.name);
}

class HelpBlock {
 public:
    void add(const CommandRow& row) {
        if (row.kind == RowKind::AsForRun) {
            as_for_run_ += (as_for_run_.empty() ? "" : ", ") + names_of(*row.option);
            return;
        }
        if (row.words == nullptr || (row.kind != RowKind::Option && row.kind != RowKind::Verb))
            return;
        std::string left = row.option != nullptr ? names_of(*row.option) : row.verbs[0];
        if (row.verbs[1] != nullptr) left += fmt::format(", {}", row.verbs[1]);
        if (*row.value != '\0') left += fmt::format(" {}", row.value);
        if (left.size() <= kLeftColumnMax) width_ = std::max(width_, left.size());
        lines_.emplace_back(std::move(left), row.words);
    }

    // Returns the text, and begins a new block.
    std::string take() {
        std::string out;
        for (auto& [left, words] : lines_) {
            if (left.size() > width_) out += fmt::format("  {}\n", std::exchange(left, ""));
            for (const std::string& line : wrapped(words, kHelpColumns - width_ - 4)) {
                out += fmt::format("  {:<{}}  {}\n", std::exchange(left, ""), width_, line);
            }
        }
        if (!as_for_run_.empty()) {
            for (const std::string& line :
                 wrapped("as for 'run': " + as_for_run_, kHelpColumns - 2)) {
                out += fmt::format("  {}\n", line);
            }
        }
        *this = {};
        return out;
    }

 private:
    std::vector<std::pair<std::string, const char*>> lines_;
    std::size_t width_ = 0;
    std::string as_for_run_;
};

template <class Value>
std::optional<Error> error_in(const Result<Value>& result) {
    return result.ok() ? std::nullopt : std::optional(result.error());
}

std::optional<Error> check_value(const CommandRow& row, const std::string& text) {
    const std::string what = fmt::format("--{}", row.option->name);
    const NumberRange range = row.range.value_or(row.option->range);
    if (row.option->kind == Option::Kind::Number) return error_in(read_number(what, text, range));
    if (row.option->kind == Option::Kind::Size) return error_in(read_size(what, text, range));
    if (row.option->kind == Option::Kind::Time) return error_in(read_time(what, text));
    return std::nullopt;
}

std::optional<Error> check_rule(const CommandRow& row, const Arguments& given) {
    if (row.kind == RowKind::Conflict) return exclusive(given, *row.option, *row.other);
    if (row.kind == RowKind::Required && !row.option->in(given)) {
        return Error{fmt::format("--{} is missing", row.option->name)};
    }
    if (row.kind != RowKind::Needs || !row.option->in(given) || row.other->in(given))
        return std::nullopt;
    return Error{fmt::format("--{} needs --{}{}", row.option->name, row.other->name, row.words)};
}

std::optional<Error> check_arguments(const CommandTable& table, const Arguments& given) {
    const std::vector<CommandRow> rows = rows_of(table, false);
    for (const CommandRow& row : rows) {
        if (auto error = check_rule(row, given)) return error;
    }
    for (const CommandRow& row : rows) {
        if (!declares_option(row) || !row.option->in(given)) continue;
        if (auto error = check_value(row, row.option->text(given))) return error;
    }
    return std::nullopt;
}

}  // namespace

Result<int> run_table(const CommandTable& table, const Program& program, const Arguments& given) {
    if (auto error = check_arguments(table, given)) return *error;
    if (auto error = check_outputs(table, given)) return *error;
    return table.run(program, given);
}

std::vector<CommandRow> outputs_of(const CommandTable& table) {
    std::vector<CommandRow> rows = rows_of(table, false);
    std::erase_if(rows, [](const CommandRow& row) { return !row.is_output; });
    return rows;
}

std::vector<std::vector<std::string>> verbs_of(const CommandTable& table) {
    std::vector<std::vector<std::string>> verbs;
    for (const CommandRow& row : rows_of(table, true)) {
        for (const char* verb : row.verbs) {
            if (verb == nullptr) continue;
            std::istringstream words(verb);
            verbs.emplace_back(std::istream_iterator<std::string>(words),
                               std::istream_iterator<std::string>());
        }
    }
    return verbs;
}

CommandTexts::CommandTexts(const CommandTable& table)
    : summary(table.summary != nullptr ? table.summary : table.rows.front().table->summary) {
    std::set<std::string_view> named;
    for (const CommandRow& row : rows_of(table, false)) {
        if (!declares_option(row) || !named.insert(row.option->name).second) continue;
        options += fmt::format("{}{}{}", options.empty() ? "" : " ", row.option->name,
                               sign_of(row.option->kind));
    }
    std::string* part = &help;
    HelpBlock block;
    for (const CommandRow& row : rows_of(table, true)) {
        if (row.kind != RowKind::Text && row.kind != RowKind::More) {
            block.add(row);
            continue;
        }
        *part += block.take();
        if (row.kind == RowKind::More) part = &more_help;
        if (row.kind == RowKind::Text) *part += row.make != nullptr ? row.make() : row.words;
    }
    *part += block.take();
}

}  // namespace wavetank
