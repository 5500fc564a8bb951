// Commands and options come from the table of commands. Operations, such as `start` of `cluster`,
// are only declared in the help, so they are read from there.
#include "tools/wavetank/base/completion.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "core/base/text.h"

namespace wavetank {
namespace {

using Words = std::vector<std::string>;

Words split_at_blanks(std::string_view text) {
    std::istringstream stream{std::string(text)};
    Words words;
    for (std::string word; stream >> word;) words.push_back(word);
    return words;
}

bool is_keyword(std::string_view word) {
    return !word.empty() && word.front() != '-' &&
           word.find_first_not_of("abcdefghijklmnopqrstuvwxyz-") == std::string_view::npos;
}

// Adds the operations at the start of `text`: one for "member add ID", two for "stop, kill".
void add_operations(std::string_view text, std::vector<Words>* operations) {
    operations->emplace_back();
    for (std::string word : split_at_blanks(text.substr(0, text.find("  ")))) {
        const bool another_follows = word.ends_with(',');
        if (another_follows) word.pop_back();
        if (!is_keyword(word)) return;
        operations->back().push_back(word);
        if (another_follows) operations->emplace_back();
    }
}

// The keywords after the command in its usage lines. If these have the word OPERATION or VERB, also
// the rows of the table below them, which begin in the third column.
std::vector<Words> operations_of(const Subcommand& command) {
    const std::string_view help = command.help;
    const std::string_view usage = help.substr(0, help.find("\n\n"));
    const std::string called = fmt::format("wavetank {} ", command.name);
    std::vector<Words> operations;
    for (const std::string_view line : lines_of(usage)) {
        const std::size_t at = line.find(called);
        if (at != std::string_view::npos) {
            add_operations(line.substr(at + called.size()), &operations);
        }
    }
    const auto names = [&](const char* word) { return usage.find(word) != std::string_view::npos; };
    if (!names(" OPERATION") && !names(" VERB")) return operations;
    for (const std::string_view line : lines_of(help.substr(0, help.find("\nexample")))) {
        if (line.starts_with("  ")) add_operations(line.substr(2), &operations);
    }
    return operations;
}

// `before` are the words between the command and the word at the cursor.
std::set<std::string> candidates_after(const Subcommand& command, const Words& before,
                                       bool is_option) {
    std::set<std::string> options = {"--help"};
    std::set<std::string> with_value;
    for (const std::string& option : split_at_blanks(command.options)) {
        const std::string name = "--" + option.substr(0, option.find('='));
        options.insert(name);
        if (option.find('=') != std::string::npos) with_value.insert(name);
    }
    if (with_value.contains("--jobs")) with_value.insert("-j");
    if (with_value.contains("--filter")) with_value.insert("-k");
    Words given;
    bool value_follows = false;
    for (const std::string& word : before) {
        if (word == "--") return {};
        if (!value_follows && !word.starts_with('-')) given.push_back(word);
        value_follows = !value_follows && with_value.contains(word);
    }
    if (value_follows) return {};
    if (is_option) return options;
    std::set<std::string> next;
    for (const Words& operation : operations_of(command)) {
        if (operation.size() <= given.size()) continue;
        if (std::equal(given.begin(), given.end(), operation.begin())) {
            next.insert(operation[given.size()]);
        }
    }
    return next;
}

std::set<std::string> candidates(const std::vector<const Subcommand*>& commands,
                                 const Words& words) {
    const bool is_option = words.back().starts_with('-');
    if (words.size() == 1 && is_option) return {"--completion", "--help", "--version"};
    if (words.size() == 2 && words.front() == "--completion") return {"bash"};
    const bool is_command = words.size() == 1 || (words.size() == 2 && words.front() == "help");
    std::set<std::string> names;
    for (const Subcommand* command : commands) {
        if (is_command) {
            names.insert(command->name);
        } else if (words.front() == command->name) {
            return candidates_after(*command, {words.begin() + 1, words.end() - 1}, is_option);
        }
    }
    return names;
}

}  // namespace

std::string bash_completion(const std::string& name) {
    std::string quoted;
    for (const char letter : name) quoted += letter == '\'' ? "'\\''" : std::string(1, letter);
    // COMP_WORDS is split at ':' and '=' too, so the words are taken from the line.
    return fmt::format(R"(_wavetank_complete() {{
    local line=${{COMP_LINE:0:COMP_POINT}} words
    read -ra words <<<"$line"
    [[ $line == *[[:space:]] ]] && words+=("")
    mapfile -t COMPREPLY < <("${{1/#\~/$HOME}}" --complete "${{words[@]:1}}" 2>/dev/null)
}}
complete -o default -F _wavetank_complete '{}'
)",
                       quoted);
}

std::vector<std::string> completions(const std::vector<const Subcommand*>& commands,
                                     const std::vector<std::string>& words) {
    Words found;
    if (words.empty()) return found;
    for (const std::string& candidate : candidates(commands, words)) {
        if (candidate.starts_with(words.back())) found.push_back(candidate);
    }
    return found;
}

}  // namespace wavetank
