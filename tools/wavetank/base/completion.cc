// Options come from Subcommand::options, and verbs from the table of the command, if it has one.
#include "tools/wavetank/base/completion.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>

#include "tools/wavetank/base/command_table.h"

namespace wavetank {
namespace {

using Words = std::vector<std::string>;

Words split_at_blanks(std::string_view text) {
    std::istringstream stream{std::string(text)};
    Words words;
    for (std::string word; stream >> word;) words.push_back(word);
    return words;
}

// `before` are the words between the command and the word at the cursor.
std::set<std::string> candidates_after(const Subcommand& command, const Words& before,
                                       bool is_option) {
    std::set<std::string> options = {"--help"};
    std::set<std::string> with_value;
    for (const std::string& option : split_at_blanks(command.options)) {
        const std::string name = "--" + option.substr(0, option.find('='));
        options.insert(name);
        if (option.contains('=')) with_value.insert(name);
    }
    for (const auto& [letter, named] : option::kLetters) {
        if (with_value.contains(fmt::format("--{}", named->name)))
            with_value.insert(std::string{'-', letter});
    }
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
    if (command.table == nullptr) return next;
    for (const Words& operation : verbs_of(*command.table)) {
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
