#include "sim/hosting/exec/command_line.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>

#include "core/base/time.h"
#include "sim/hosting/exec/text_pattern.h"
#include "sim/hosting/executable.h"
#include "sim/hosting/sealed/real_files.h"

namespace wavetank {
namespace {

// Of the network 10.0.0.0/8, as the simulated Linux numbers its hosts.
std::string address_of_server(uint32_t id) {
    return fmt::format("10.0.{}.{}", id >> 8, id & 255);
}

std::map<std::string_view, std::string> values_of_placeholders(const wt_host& host) {
    const auto [election, heartbeat] = placeholders_for(nanoseconds(host.election_timeout_min),
                                                        nanoseconds(host.heartbeat_interval));
    std::string peers;
    for (uint32_t id = 1; id <= host.servers; ++id)
        peers += (id > 1 ? "," : "") + address_of_server(id);
    return {{"id", std::to_string(host.id)},
            {"index", std::to_string(host.id - 1)},
            {"ip", address_of_server(host.id)},
            {"dir", std::string(kDiskFolder)},
            {"peers", peers},
            {"servers", std::to_string(host.servers)},
            {"heartbeat_ms", std::to_string(heartbeat)},
            {"election_ms", std::to_string(election)}};
}

// The length of the text up to the brace that closes its first one; nothing if there is none.
std::optional<std::size_t> length_in_braces(std::string_view text) {
    int depth = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        depth += static_cast<int>(text[i] == '{') - static_cast<int>(text[i] == '}');
        if (depth == 0) return i + 1;
    }
    return std::nullopt;
}

// "{each:TEXT}" or "{others:TEXT}", perhaps with a separator before the colon.
struct ServerList {
    bool has_own = false;
    char separator = ',';
    std::size_t head = 0;  // the length up to TEXT
};
std::optional<ServerList> server_list_at(std::string_view text) {
    for (const std::string_view name : {"{each", "{others"}) {
        if (!text.starts_with(name)) continue;
        const std::size_t colon = text.find(':');
        if (colon > name.size() + 1) break;
        return ServerList{name == "{each", colon > name.size() ? text[colon - 1] : ',', colon + 1};
    }
    return std::nullopt;
}

std::string text_of_list(const ServerList& list, std::string_view item, const wt_host& host) {
    std::string all;
    bool is_first = true;
    for (uint32_t id = 1; id <= host.servers; ++id) {
        if (id == host.id && !list.has_own) continue;
        if (!std::exchange(is_first, false)) all += list.separator;
        for (const char c : item) all += c == '%' ? std::to_string(id) : std::string(1, c);
    }
    return all;
}

bool is_assignment(std::string_view word) {
    const std::size_t end =
        word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_");
    return end != 0 && end != word.npos && word[end] == '=';
}

// A path may also follow "--option=", or be one of a list such as a class path.
std::string with_project_folder(std::string word) {
    for (std::size_t at = 0; (at = word.find("./", at)) != word.npos; ++at) {
        if (at == 0 || std::string_view("=:,").find(word[at - 1]) != word.npos)
            word.replace(at, 1, kProjectFolder);
    }
    return word;
}

// In a search path such as PYTHONPATH, "." is the project too. Elsewhere it may mean the disk.
std::string with_project_in_search_path(std::string setting) {
    setting += ':';
    for (std::size_t at = 0; (at = setting.find(".:", at)) != setting.npos; ++at) {
        if (setting[at - 1] == '=' || setting[at - 1] == ':')
            setting.replace(at, 1, kProjectFolder);
    }
    setting.pop_back();
    return setting;
}

// False if the word, which is an assignment, is for the environment.
Result<bool> read_setting(std::string_view word, CommandLine* line) {
    const std::string_view name = word.substr(0, word.find('='));
    const std::string_view value = word.substr(name.size() + 1);
    const auto refuse = [word](const char* why) {
        return Error{fmt::format("'{}': {}", word, why)};
    };
    if (name == "WAVETANK_FILE_SYSTEM") {
        if (value != "ext4") return refuse("the only value is ext4");
        line->relies_on_ext4 = true;
    } else if (name == "WAVETANK_ON") {
        if (value != "server" && value != "disk") return refuse("the values are server and disk");
        line->place = value == "disk" ? CommandPlace::Disk : CommandPlace::Server;
    } else if (name == "WAVETANK_SERVERS") {
        const std::size_t dots = value.find("..");
        const auto number = [](std::string_view text) {
            uint32_t count = 0;
            return std::from_chars(text.begin(), text.end(), count).ptr == text.end() ? count : 0;
        };
        const uint32_t least = number(value.substr(0, dots));
        const uint32_t most = dots == value.npos ? least : number(value.substr(dots + 2));
        if (least == 0 || least > 3 || most < 3)
            return refuse("give 3, or a range such as 1..3 or 3..5; the trial run has 3 servers");
        line->servers = {least, most};
    } else {
        return line->machine.read(word);
    }
    return true;
}

CommandLine settings_of(std::string_view command) {
    wt_host first{};
    first.id = first.servers = 1;
    const Result<CommandLine> line = command_line_of(command, first);
    return line.ok() ? line.value() : CommandLine{};
}

}  // namespace

Result<std::vector<std::string>> split_command(std::string_view command) {
    const auto is_among = [](char c, std::string_view all) { return all.find(c) != all.npos; };
    std::vector<std::string> words;
    bool is_in_word = false;
    char quote = 0;
    for (std::size_t i = 0; i < command.size(); ++i) {
        const char c = command[i];
        const char next = i + 1 < command.size() ? command[i + 1] : '\0';
        if (c == '\0') return Error{"it has a zero byte"};
        if (quote == 0 && (is_among(c, " \t\n") || (c == '\\' && next == '\n'))) {
            is_in_word = false;
            continue;
        }
        if (quote == 0 && !is_in_word && (is_among(c, "|&;<>") || (c == '2' && next == '>'))) {
            return Error{
                "no shell runs it, so it can have no |, &, ; or redirection; write a script, or "
                "use sh -c '...'"};
        }
        if (!std::exchange(is_in_word, true)) words.emplace_back();
        if (c == '\\' && next != '\0' &&
            (quote == 0 || (quote == '"' && is_among(next, "\"\\$")))) {
            words.back() += command[++i];
        } else if (quote == 0 ? is_among(c, "'\"") : c == quote) {
            quote = quote == 0 ? c : '\0';
        } else {
            words.back() += c;
        }
    }
    if (quote != 0) return Error{fmt::format("a {} is not closed", quote)};
    return words;
}

Result<std::string> with_placeholders(std::string_view text, const wt_host& host) {
    const auto values = values_of_placeholders(host);
    std::string out;
    while (!text.empty()) {
        // ${name} is a variable of a shell that the command starts.
        const std::string_view name = out.ends_with('$') ? "" : placeholder_at(text);
        if (const std::optional<ServerList> list = server_list_at(text)) {
            const std::optional<std::size_t> length = length_in_braces(text);
            if (!length) return Error{fmt::format("{} is not closed", text.substr(0, list->head))};
            const Result<std::string> item =
                with_placeholders(text.substr(list->head, *length - list->head - 1), host);
            if (!item.ok()) return item.error();
            out += text_of_list(*list, item.value(), host);
            text.remove_prefix(*length);
        } else if (name.empty()) {
            out += text[0];
            text.remove_prefix(1);
        } else if (values.contains(name)) {
            out += values.at(name);
            text.remove_prefix(name.size() + 2);
        } else {
            std::string known;
            for (const auto& each : values) known += fmt::format("{{{}}}, ", each.first);
            return Error{fmt::format(
                "{{{}}} is no placeholder; there are {}{{each:TEXT}} and {{others:TEXT}}", name,
                known)};
        }
    }
    return out;
}

Result<CommandLine> command_line_of(std::string_view command, const wt_host& host) {
    const Result<std::string> text = with_placeholders(command, host);
    if (!text.ok()) return text.error();
    const Result<std::vector<std::string>> words = split_command(text.value());
    if (!words.ok()) return words.error();
    CommandLine line{
        .words = {},
        .environment = {fmt::format("PATH=/usr/local/bin:/usr/bin:/bin:{}", kProjectFolder),
                        fmt::format("HOME={}", kDiskFolder), "LC_ALL=C.UTF-8", "TZ=UTC",
                        "PYTHONDONTWRITEBYTECODE=1"}};
    for (const std::string& word : words.value()) {
        if (!line.words.empty() || !is_assignment(word)) {
            line.words.push_back(with_project_folder(word));
            continue;
        }
        const Result<bool> is_setting = read_setting(word, &line);
        if (!is_setting.ok()) return is_setting.error();
        if (is_setting.value()) continue;
        const std::string name = word.substr(0, word.find('=') + 1);
        std::erase_if(line.environment, [&](const auto& each) { return each.starts_with(name); });
        line.environment.push_back(with_project_folder(
            name.ends_with("PATH=") ? with_project_in_search_path(word) : word));
    }
    if (line.words.empty()) return Error{"it names no program"};
    std::string& program = line.words[0];
    if (!program.starts_with('/') && program.find('/') != program.npos)
        program = fmt::format("{}/{}", kProjectFolder, program);
    return line;
}

std::optional<Duration> date_of_command(std::string_view command) {
    return settings_of(command).machine.date;
}

std::optional<std::pair<uint32_t, uint32_t>> servers_of_command(std::string_view command) {
    return settings_of(command).servers;
}

}  // namespace wavetank
