// The general help, and the version.
#include "tools/wavetank/base/dispatch.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <optional>

#include "core/base/streams/inert_output.h"
#include "core/config/suggest.h"
#include "core/process/installation.h"
#include "tools/wavetank/base/build_info.h"
#include "tools/wavetank/base/completion.h"
#include "tools/wavetank/base/option_names.h"

namespace wavetank {
namespace {

// For a first project, scenario files in CI, bugs from seeds, and throughput tables.
constexpr std::array<std::string_view, 9> kMainCommands = {
    "new", "run", "check", "hunt", "replay", "shrink", "explain", "measure", "bench"};
// These commands share a line of the general help, so that it fits on a screen.
constexpr std::array<std::string_view, 3> kCopyCommands = {"backup", "restore", "recover"};

std::string command_lines(const std::vector<const Subcommand*>& commands) {
    const auto shared = std::search(
        commands.begin(), commands.end(), kCopyCommands.begin(), kCopyCommands.end(),
        [](const Subcommand* command, std::string_view name) { return command->name == name; });
    std::string out;
    for (auto command = commands.begin(); command != commands.end(); ++command) {
        if (command == shared) {
            out +=
                "  backup, restore, recover   save a cluster's state, or start a new one from it\n";
        } else if (command < shared || command - shared >= std::ssize(kCopyCommands)) {
            out += fmt::format("  {:<13}  {}\n", (*command)->name, (*command)->summary);
        }
    }
    return out;
}

std::string general_help(const Program& program) {
    std::string out =
        "usage: wavetank COMMAND [OPTIONS] | COMMAND --help | --help=all | --version\n";
    std::vector<const Subcommand*> first, rest = program.commands;
    for (const std::string_view name : kMainCommands) {
        const auto found = std::ranges::find(rest, name, &Subcommand::name);
        if (found == rest.end()) continue;
        first.push_back(*found);
        rest.erase(found);
    }
    // An application's own commands precede `run`, and keep their place.
    if (std::ranges::count(first, program.commands.front()) > 0) {
        out += "Test and measure Raft (example: wavetank run --swarm --seeds 1..1000):\n";
        out += command_lines(first);
        return rest.empty() ? out : out + "More commands:\n" + command_lines(rest);
    }
    out +=
        program.examples.empty() && program.engine == nullptr
            ? "Runs a replicated key-value store on real servers.\n"
            : "Tests a replicated application under random faults, and runs it on real servers.\n";
    return out + command_lines(program.commands) + "example: wavetank cluster start --dir here\n";
}

std::string whole_help(const Subcommand& command) {
    return command.help + (command.more_help == nullptr ? "" : command.more_help());
}

std::string help_of_all_commands(const Program& program) {
    std::string out = general_help(program);
    for (const Subcommand* command : program.commands) out += "\n\n" + whole_help(*command);
    return out;
}

// "-j 4" and "-j4" become "--jobs 4" and "--jobs=4", if the command has that option.
std::vector<std::string> with_long_options(const Subcommand& command,
                                           std::vector<std::string> words) {
    const std::string options = fmt::format(" {}", command.options);
    const auto takes_value = [&](const std::string& name) {
        return options.find(" " + name + "=") != std::string::npos;
    };
    for (std::size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
        std::string& word = words[i];
        for (const auto& [letter, named] : option::kLetters) {
            const char* name = named->name;
            if (!word.starts_with(std::string{'-', letter}) || !takes_value(name)) continue;
            const bool needs_sign = word.size() > 2 && word[2] != '=';
            word = fmt::format("--{}{}{}", name, needs_sign ? "=" : "", word.substr(2));
        }
        if (word.starts_with("--") && takes_value(word.substr(2))) ++i;
    }
    return words;
}

// The program of an application has another name, and so has wavetank_server.
std::string with_name_of(const Program& program, std::string help) {
    const std::string name = shown_name(program) + " ";
    const std::string usual = "wavetank ";
    if (name == usual) return help;
    for (auto at = help.find(usual); at != std::string::npos; at = help.find(usual, at)) {
        help.replace(at, usual.size(), name);
        at += name.size();
    }
    return help;
}

// The help that the arguments ask for; nothing if they do not.
std::optional<std::string> wanted_help(const Subcommand& command,
                                       const std::vector<std::string>& arguments) {
    const auto end = std::find(arguments.begin(), arguments.end(), "--");
    const auto has = [&](const char* word) {
        return std::find(arguments.begin(), end, word) != end;
    };
    const std::string help = command.help;
    if (has("--help=all")) return whole_help(command);
    if (!has("--help") && !has("-h")) return std::nullopt;
    if (command.more_help == nullptr) return help;
    return help + fmt::format("\n'wavetank {} --help=all' shows everything.\n", command.name);
}

// The help names files by their paths in the sources. An installation has them under the same
// paths.
std::string place_of_named_files(const std::string& help) {
    const auto names = [&](const char* word) { return help.find(word) != std::string::npos; };
    if (!names(".proto") && !names(".md") && !names("tools/") && !names("scenarios/")) return "";
    const std::optional<std::string> folder = installed_path("share/doc/wavetank");
    return folder ? fmt::format("Wavetank's files that are named here are in {}\n", *folder) : "";
}

int print_completion_script(const Program& program, const std::vector<std::string>& words) {
    if (words != std::vector<std::string>{"bash"}) {
        return usage_error(program, "", "--completion needs a shell, and knows only bash");
    }
    InertOutput::as(OutputFormat::Raw, program.out)
        << bash_completion(program.name.substr(program.name.rfind('/') + 1));
    return kExitPassed;
}

int unknown_command(const Program& program, const std::string& word) {
    std::vector<std::string> names;
    for (const Subcommand* command : program.commands) names.emplace_back(command->name);
    const std::string suggestion = nearest(word, names);
    std::string message = fmt::format("there is no command '{}'", word);
    if (!suggestion.empty()) message += fmt::format("; did you mean '{}'?", suggestion);
    return usage_error(program, "", message);
}

// If the reader of a pipe has closed it, as `head` does, this is not an error.
bool reader_has_left() {
    pollfd out{.fd = STDOUT_FILENO, .events = 0, .revents = 0};
    return ::poll(&out, 1, 0) == 1 && (out.revents & POLLERR) != 0;
}

}  // namespace

int dispatch(const Program& program, const std::vector<std::string>& arguments) {
    if (arguments.empty()) {
        program.err << with_name_of(program, general_help(program));
        return kExitUsage;
    }
    const std::string& word = arguments.front();
    const std::vector<std::string> rest(arguments.begin() + 1, arguments.end());
    const auto is_named = [&](const Subcommand* command) { return word == command->name; };
    if (word == "--version" ||
        (word == "version" && std::ranges::none_of(program.commands, is_named))) {
        program.out << to_string(build_info()) << "\n";
        return kExitPassed;
    }
    if (word == "--completion") return print_completion_script(program, rest);
    if (word == "--complete") {
        for (const std::string& each : completions(program.commands, rest)) {
            program.out << each << "\n";
        }
        return kExitPassed;
    }
    if (word == "--help=all") {
        const std::string help = help_of_all_commands(program);
        program.out << with_name_of(program, help) << place_of_named_files(help);
        return kExitPassed;
    }
    if (word == "--help" || word == "-h" || word == "help") {
        if (word != "help" || rest.empty()) {
            program.out << with_name_of(program, general_help(program));
            return kExitPassed;
        }
        return dispatch(program, {rest.front(), "--help"});
    }
    for (const Subcommand* command : program.commands) {
        if (word != command->name) continue;
        const std::optional<std::string> help = wanted_help(*command, rest);
        // What the own command of an application prints may be any data.
        if (command->table == nullptr) InertOutput::as(OutputFormat::Raw, program.out);
        if (!help) return run_command(*command, program, with_long_options(*command, rest));
        program.out << with_name_of(program, *help) << place_of_named_files(*help);
        return kExitPassed;
    }
    return unknown_command(program, word);
}

int run_program(const Program& program, const std::vector<std::string>& arguments) {
    const InertOutput out(program.out);
    const InertOutput err(program.err);
    const int code = dispatch(program, arguments);
    program.out.flush();
    if ((program.out && std::ferror(stdout) == 0) || reader_has_left()) return code;
    program.err << "wavetank: the output could not be written; is the disk full?\n";
    return code == kExitPassed ? kExitNotWritten : code;
}

}  // namespace wavetank
