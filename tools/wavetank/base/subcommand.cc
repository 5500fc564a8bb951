// Boost.Program_options separates the options. Numbers are parsed here, for better error messages.
#include "tools/wavetank/base/subcommand.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <boost/program_options.hpp>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <sstream>

#include "core/base/text.h"
#include "core/base/units.h"
#include "core/config/suggest.h"
#include "tools/wavetank/base/report_stand_ins.h"

namespace wavetank {
namespace {

namespace options = boost::program_options;

std::string unknown_option(const std::string& known, const std::string& option) {
    std::vector<std::string> names = {"--help"};
    std::istringstream words(known);
    for (std::string name; words >> name;) names.push_back("--" + name.substr(0, name.find('=')));
    std::string suggestion = nearest(option, names);
    // The most similar names of these have another purpose.
    for (const auto& [typed, meant] : {std::pair{"--as", "--role"}, {"--record", "--compare"}}) {
        if (option == typed && std::ranges::contains(names, meant)) suggestion = meant;
    }
    if (suggestion.empty()) return fmt::format("there is no option '{}'", option);
    return fmt::format("there is no option '{}'; did you mean '{}'?", option, suggestion);
}

// Boost takes the next option for a missing value. --name=--other is meant so.
std::optional<Error> missing_value(const Subcommand& command, const Arguments& given,
                                   const std::vector<std::string>& words) {
    const std::string known = fmt::format(" {} ", command.options);
    const auto is_option = [&](const std::string& word) {
        const auto has = [&](char end) {
            return known.find(" " + word.substr(2) + end) != std::string::npos;
        };
        return word.size() > 2 && word.starts_with("--") && (has(' ') || has('='));
    };
    for (std::size_t i = 0; i + 1 < words.size() && words[i] != "--"; ++i) {
        if (!is_option(words[i]) || !is_option(words[i + 1])) continue;
        const auto values = given.options.find(words[i].substr(2));
        if (values == given.options.end() || std::ranges::count(values->second, words[i + 1]) == 0)
            continue;
        return Error{
            fmt::format("{} needs a value, but the option {} follows", words[i], words[i + 1])};
    }
    return std::nullopt;
}

}  // namespace

bool wants_colour(int descriptor) {
    const char* unwanted = std::getenv("NO_COLOR");
    return ::isatty(descriptor) == 1 && (unwanted == nullptr || *unwanted == '\0');
}

std::size_t terminal_width(int descriptor) {
    winsize size{};
    return ::ioctl(descriptor, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

std::size_t text_columns(const Program& program) {
    constexpr std::size_t kColumnsMin = 60;
    return program.out_width == 0 ? kScreenColumns : std::max(program.out_width, kColumnsMin);
}

std::string shown_name(const Program& program) {
    const bool is_wavetank = program.examples.empty() && program.engine != nullptr;
    return is_wavetank ? "wavetank" : program.name.substr(program.name.rfind('/') + 1);
}

int usage_error(const Program& program, const std::string& command, const std::string& message) {
    const std::string called = shown_name(program) + (command.empty() ? "" : " " + command);
    program.err << fmt::format("{}: {}\n'{} --help' shows how to use it.\n", called, message,
                               called);
    return kExitUsage;
}

// Each use of std::filesystem throws if the system refuses a call, even one that only asks.
static Result<int> run_with_files(const Subcommand& command, const Program& program,
                                  const Arguments& arguments) {
    try {
        return command.run(program, arguments);
    } catch (const std::filesystem::filesystem_error& failure) {
        return Error{fmt::format("cannot use '{}': {}",
                                 failure.path1().empty() ? "." : failure.path1().string(),
                                 failure.code().message())};
    }
}

int run_command(const Subcommand& command, const Program& program,
                const std::vector<std::string>& words) {
    // An application's own command may take any text as a value, and has its own files.
    const bool is_ours = command.table != nullptr;
    if (is_ours) replace_earlier_reports(command, words);
    Result<Arguments> arguments = read_arguments(command.options, words);
    if (arguments.ok() && is_ours) {
        if (auto error = missing_value(command, arguments.value(), words)) arguments = *error;
    }
    const Result<int> code =
        arguments.ok() ? run_with_files(command, program, arguments.value()) : arguments.error();
    if (is_ours) end_stand_ins(command, words, code.ok() ? code.value() : kExitUsage);
    return code.ok() ? code.value() : usage_error(program, command.name, code.error().message);
}

std::string Arguments::text(const std::string& option) const {
    const auto found = options.find(option);
    return found == options.end() ? std::string() : found->second.front();
}

Result<Arguments> read_arguments(const std::string& known, const std::vector<std::string>& words) {
    using List = std::vector<std::string>;
    using Style = options::command_line_style::style_t;
    const int style = Style::unix_style & ~Style::allow_guessing;
    options::options_description all;
    std::istringstream names(known);
    for (std::string name; names >> name;) {
        const std::size_t end = name.find('=');
        const std::string_view kind = std::string_view(name).substr(std::min(end, name.size()));
        const std::string option = name.substr(0, end);
        if (kind.empty()) all.add_options()(option.c_str(), "");
        if (kind == "=") all.add_options()(option.c_str(), options::value<std::string>());
        if (kind == "=?") {
            all.add_options()(option.c_str(), options::value<std::string>()->implicit_value(""));
        }
        if (kind == "=+") all.add_options()(option.c_str(), options::value<List>());
    }
    options::options_description all_and_words;
    all_and_words.add(all).add_options()("words", options::value<List>());
    options::positional_options_description positional;
    positional.add("words", -1);
    options::variables_map found;
    try {
        options::store(options::command_line_parser(words)
                           .options(all_and_words)
                           .positional(positional)
                           .style(style)
                           .run(),
                       found);
    } catch (const options::unknown_option& error) {
        return Error{unknown_option(known, error.get_option_name())};
    } catch (const options::error& error) {
        return Error{error.what()};
    }
    Arguments out;
    for (const auto& [name, value] : found) {
        const auto* list = boost::any_cast<List>(&value.value());
        out.options[name] = list == nullptr ? List{value.as<std::string>()} : *list;
    }
    if (const auto node = out.options.extract("words")) out.words = node.mapped();
    return out;
}

std::optional<Error> exclusive(const Arguments& given, const std::string& one,
                               const std::string& other) {
    if (!given.has(one) || !given.has(other)) return std::nullopt;
    return Error{fmt::format("--{} and --{} exclude each other; give one of them", one, other)};
}

Result<uint64_t> read_number(const std::string& what, const std::string& text,
                             const NumberRange& range) {
    uint64_t value = 0;
    const char* end = text.data() + text.size();
    const auto [rest, error] = std::from_chars(text.data(), end, value);
    const bool is_number = error == std::errc() && rest == end;
    if (!is_number || value < range.min || value > range.max) {
        return Error{fmt::format("{} must be a whole number from {} to {}, but it is '{}'", what,
                                 range.min, range.max, text)};
    }
    return value;
}

Result<uint64_t> read_size(const std::string& what, const std::string& text,
                           const NumberRange& range) {
    const std::optional<uint64_t> bytes = bytes_in(text);
    const bool has_unit = bytes && *bytes != kAmountTooLarge;
    Result<uint64_t> size = read_number(what, has_unit ? std::to_string(*bytes) : text, range);
    if (size.ok()) return size;
    return Error{
        fmt::format("{} must be a size from {} to {} bytes, such as 4096 or 4KiB, but it is '{}'",
                    what, range.min, range.max, text)};
}

Result<Duration> read_time(const std::string& what, const std::string& text, const char* unit) {
    // A process that runs for longer needs no limit.
    constexpr Duration kLongest = seconds(1'000'000'000);
    const bool has_unit = text.find_first_not_of("0123456789.") != std::string::npos;
    const std::optional<uint64_t> nanos = nanoseconds_in(has_unit ? text : text + unit);
    if (nanos > static_cast<uint64_t>(kLongest.nanos)) {
        return Error{fmt::format("{} is '{}', which is too long; it must be at most {} (31 years)",
                                 what, text, to_string(kLongest))};
    }
    if (nanos && *nanos > 0) return nanoseconds(static_cast<int64_t>(*nanos));
    return Error{
        fmt::format("{} must be a time such as 500ms, 10s or 2m, but it is '{}'", what, text)};
}

Result<SeedRange> read_range(const std::string& what, const std::string& text) {
    const std::size_t dots = text.find("..");
    if (dots == std::string::npos) {
        const Result<uint64_t> only = read_number(what, text);
        if (only.ok()) return SeedRange{.first = only.value(), .last = only.value()};
        return Error{fmt::format("{} must be a range such as 1..100, but it is '{}'", what, text)};
    }
    const Result<uint64_t> first = read_number("the start of " + what, text.substr(0, dots));
    if (!first.ok()) return first.error();
    const Result<uint64_t> last = read_number("the end of " + what, text.substr(dots + 2));
    if (!last.ok()) return last.error();
    if (first.value() > last.value()) {
        return Error{
            fmt::format("{} must begin with the smaller number, but it is '{}'", what, text)};
    }
    return SeedRange{.first = first.value(), .last = last.value()};
}

std::optional<Error> read_option(const Arguments& given, const std::string& name, Duration* value) {
    if (!given.has(name)) return std::nullopt;
    const Result<Duration> read = read_time("--" + name, given.text(name));
    if (!read.ok()) return read.error();
    *value = read.value();
    return std::nullopt;
}

std::optional<Error> read_option(const Arguments& given, const std::string& name,
                                 SeedRange* value) {
    if (!given.has(name)) return std::nullopt;
    const Result<SeedRange> read = read_range("--" + name, given.text(name));
    if (!read.ok()) return read.error();
    *value = read.value();
    return std::nullopt;
}

}  // namespace wavetank
