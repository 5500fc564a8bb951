// A command as one table. Its rows are the command's help from top to bottom, and each option and
// verb is a row. Parsing, the checks of values, the help and the shell's completion all come from
// it, so they cannot disagree. Programs outside the project use Subcommand directly.
#pragma once

#include <array>
#include <span>
#include <string>
#include <vector>

#include "tools/wavetank/base/option_names.h"

namespace wavetank {

struct CommandTable;

// A word that was taken for an output by mistake must not lose its file. So an output has a guard,
// which says why it does not replace this existing file: "is a scenario". Null: it does.
using FileGuard = const char* (*)(const std::string& path);

struct CommandRow {
    enum class Kind : uint8_t {
        Text,       // `words`, or what `make` returns, as it is
        Option,     // with the placeholder `value`, explained by `words`
        AsForRun,   // an option; neighbours share a line
        Unlisted,   // an option that the text explains
        Verb,       // `verbs` with the arguments `value`; without `words`, the text explains it
        More,       // the rows after it are only for --help=all
        Required,   // `option` must be given
        Conflict,   // `option` and `other` exclude each other
        Needs,      // `option` needs `other`; `words` say why
        Like,       // all rows of `table`
        OptionsOf,  // the same; its help adds only the options that earlier rows lack
    };
    Kind kind;
    const char* words = nullptr;
    const Option* option = nullptr;
    const char* value = "";
    std::optional<NumberRange> range = {};  // replaces that of the option
    const Option* other = nullptr;
    std::array<const char*, 2> verbs = {};  // a verb may have several words: "member add"
    std::string (*make)() = nullptr;
    const CommandTable* table = nullptr;
    bool is_output = false;  // `option` names a file that the command writes (output_options.h)
    FileGuard guard = nullptr;
};

namespace row {
using Kind = CommandRow::Kind;
constexpr CommandRow text(const char* words) {
    return {Kind::Text, words};
}
constexpr CommandRow text(std::string (*make)()) {
    return {.kind = Kind::Text, .make = make};
}
constexpr CommandRow option(const Option& option, const char* value, const char* words,
                            std::optional<NumberRange> range = {}) {
    return {Kind::Option, words, &option, value, range};
}
constexpr CommandRow output(const Option& file, const char* words, FileGuard guard = nullptr) {
    CommandRow row = option(file, "FILE", words);
    row.is_output = true;
    row.guard = guard;
    return row;
}
constexpr CommandRow as_for_run(const Option& option) {
    return {.kind = Kind::AsForRun, .option = &option};
}
constexpr CommandRow unlisted(const Option& option) {
    return {.kind = Kind::Unlisted, .option = &option};
}
constexpr CommandRow verb(std::array<const char*, 2> verbs, const char* arguments = "",
                          const char* words = nullptr) {
    return {.kind = Kind::Verb, .words = words, .value = arguments, .verbs = verbs};
}
constexpr CommandRow more() {
    return {Kind::More};
}
constexpr CommandRow required(const Option& option) {
    return {.kind = Kind::Required, .option = &option};
}
constexpr CommandRow conflict(const Option& one, const Option& other) {
    return {.kind = Kind::Conflict, .option = &one, .other = &other};
}
constexpr CommandRow needs(const Option& one, const Option& other, const char* why = "") {
    return {.kind = Kind::Needs, .words = why, .option = &one, .other = &other};
}
constexpr CommandRow like(const CommandTable& table) {
    return {.kind = Kind::Like, .table = &table};
}
constexpr CommandRow options_of(const CommandTable& table) {
    return {.kind = Kind::OptionsOf, .table = &table};
}
}  // namespace row

struct CommandTable {
    const char* name;
    const char* summary;  // for the general help; null: that of the table that it is like
    std::span<const CommandRow> rows;
    // Requires arguments that run_table has checked.
    Result<int> (*run)(const Program& program, const Arguments& arguments);
};

// Runs the command. An error if a value does not fit its type, or if a rule of the table is broken.
Result<int> run_table(const CommandTable& table, const Program& program, const Arguments& given);
// The rows that `row::output` has made.
std::vector<CommandRow> outputs_of(const CommandTable& table);
// The words of each verb.
std::vector<std::vector<std::string>> verbs_of(const CommandTable& table);

// The texts of a Subcommand.
struct CommandTexts {
    explicit CommandTexts(const CommandTable& table);
    std::string summary;
    std::string options;
    std::string help;
    std::string more_help;
};

template <const CommandTable& kTable>
const Subcommand* subcommand_of() {
    static const CommandTexts kTexts(kTable);
    static const Subcommand kCommand{
        .name = kTable.name,
        .summary = kTexts.summary.c_str(),
        .options = kTexts.options.c_str(),
        .run = [](const Program& program,
                  const Arguments& given) { return run_table(kTable, program, given); },
        .help = kTexts.help.c_str(),
        .more_help = kTexts.more_help.empty() ? nullptr : +[] { return kTexts.more_help; },
        .table = &kTable};
    return &kCommand;
}

}  // namespace wavetank
