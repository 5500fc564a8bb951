// A subcommand: its options, the output streams that it uses, and exit codes. An error says what
// was tried, with which values, and what to do next. This header is also for programs outside the
// project, so it includes little.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <vector>

#include "core/application/machine.h"
#include "core/base/result.h"
#include "core/base/time.h"

namespace wavetank {

class Engine;  // tools/runner/engine.h

// The exit codes of the program. 64 is EX_USAGE of sysexits.h, 74 is EX_IOERR. For a signal, 128 is
// added to its number, as shells do.
inline constexpr int kExitPassed = 0;
inline constexpr int kExitFailed = 1;
inline constexpr int kExitUnknown = 2;
inline constexpr int kExitUsage = 64;
inline constexpr int kExitNotWritten =
    74;  // everything succeeded, except that some output is incomplete
inline constexpr int kExitSignal = 128;

// What a command uses from outside. Tests pass their own engine and streams.
struct Program {
    std::string name;                // the name under which it was called
    const Engine* engine = nullptr;  // the simulator; null if the program has none
    std::ostream& out;
    std::ostream& err;
    bool err_is_terminal = false;
    bool out_has_colour = false;
    std::size_t out_width = 0;      // columns of the terminal; zero: no terminal
    MakeMachine machine = nullptr;  // makes the application that its servers replicate
    // What clients may send to it, as text; empty for the key-value store, which has its own
    // commands.
    std::vector<std::string> examples = {};
    std::vector<const struct Subcommand*> commands = {};  // in the order of the general help
};

// The options that were given, with their values, and the other words.
struct Arguments {
    std::map<std::string, std::vector<std::string>> options;
    std::vector<std::string> words;

    bool has(const std::string& option) const { return options.contains(option); }
    // The value of an option; empty if it was not given.
    std::string text(const std::string& option) const;
};
// `known` names all options, separated by spaces: "flag", "value=", "optional=?", or "list=+",
// which may be given several times. For an unknown option, the error suggests the most similar
// known one.
Result<Arguments> read_arguments(const std::string& known, const std::vector<std::string>& words);

// A subcommand. Its help has two parts: a first screen of at most 80 x 24 characters with the
// usage, the purpose, the most important options and an example; and everything else, for
// `--help=all`.
struct Subcommand {
    const char* name;
    const char* summary;  // for the general help
    const char* options;  // see read_arguments
    // Returns the exit code, or an error if the arguments are wrong.
    Result<int> (*run)(const Program& program, const Arguments& arguments);
    const char* help;
    std::string (*more_help)() = nullptr;
    const struct CommandTable* table =
        nullptr;  // from which it was made; only for our own commands
};

// True for a terminal, unless the user has disabled colours (https://no-color.org).
bool wants_colour(int descriptor);
// The columns of a terminal; zero for other files.
std::size_t terminal_width(int descriptor);
// The width for wrapped text: that of the terminal, or a fixed one if the output is no terminal.
std::size_t text_columns(const Program& program);

// The name in help and errors: "wavetank", or that of another program.
std::string shown_name(const Program& program);

// Prints "wavetank run: message" and how to get help. Returns kExitUsage.
int usage_error(const Program& program, const std::string& command, const std::string& message);
// An error if both options were given.
std::optional<Error> exclusive(const Arguments& given, const std::string& one,
                               const std::string& other);
// Runs the command with the words after its name, and returns the exit code.
int run_command(const Subcommand& command, const Program& program,
                const std::vector<std::string>& words);

// Parses a whole number in [min, max]. The error names the option.
struct NumberRange {
    uint64_t min = 0;
    uint64_t max = UINT64_MAX;
};
Result<uint64_t> read_number(const std::string& what, const std::string& text,
                             const NumberRange& range = {});

// The same for a number of bytes, which may have a unit: 4096, 4k or "4 KiB".
Result<uint64_t> read_size(const std::string& what, const std::string& text,
                           const NumberRange& range = {});

// Parses a time longer than zero, such as 10s, 500ms or 1m30s. A number without a unit has this
// `unit`.
Result<Duration> read_time(const std::string& what, const std::string& text,
                           const char* unit = "s");

// These read the value of the option into `value`, if it was given.
template <class Number>
std::optional<Error> read_option(const Arguments& given, const std::string& name, Number* value,
                                 const NumberRange& range = {}) {
    if (!given.has(name)) return std::nullopt;
    const Result<uint64_t> read = read_number("--" + name, given.text(name), range);
    if (!read.ok()) return read.error();
    *value = static_cast<Number>(read.value());
    return std::nullopt;
}
std::optional<Error> read_option(const Arguments& given, const std::string& name, Duration* value);

// "A..B" with A <= B; both are included.
struct SeedRange {
    uint64_t first = 1;
    uint64_t last = 1;
};
Result<SeedRange> read_range(const std::string& what, const std::string& text);
std::optional<Error> read_option(const Arguments& given, const std::string& name, SeedRange* value);

}  // namespace wavetank
