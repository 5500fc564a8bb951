// Finds the place of a field by the tokens of the text, and replaces bytes there.
#include "scenarios/language/settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <span>

#include "core/base/format_version.h"
#include "core/base/letters.h"
#include "core/base/text.h"
#include "core/config/text_format.h"
#include "core/config/tokens.h"
#include "core/config/tree.h"
#include "core/text/characters.h"
#include "scenario.pb.h"

namespace wavetank {
namespace setting_text {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;

constexpr TextKind kSettingsFile{
    .name = "a file of settings", .bytes_max = 1 << 20, .may_be_standard_input = false};

// Splits at the separators that are outside of brackets and quotes.
std::vector<std::string_view> split(std::string_view text, char separator) {
    std::vector<std::string_view> parts;
    std::size_t begin = 0;
    int depth = 0;
    bool quoted = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (quoted && c == '\\') ++i;
        if (c == '"') quoted = !quoted;
        if (quoted) continue;
        if (c == '{' || c == '[') ++depth;
        if (c == '}' || c == ']') --depth;
        if (c != separator || depth != 0) continue;
        parts.push_back(text.substr(begin, i - begin));
        begin = i + 1;
    }
    parts.push_back(text.substr(begin));
    return parts;
}

// "step[3]".
struct PathPart {
    std::string name;
    std::string selector;
};
using Path = std::span<const PathPart>;

Result<std::vector<PathPart>> parse_path(std::string_view text) {
    std::vector<PathPart> path;
    for (const std::string_view part : split(text, '.')) {
        const std::size_t bracket = std::min(part.find('['), part.size());
        const std::string_view name = part.substr(0, bracket);
        const std::string_view rest = part.substr(bracket);
        const Token first = tokenize(name).front();
        if (first.kind != TokenKind::Name || first.text != name ||
            (!rest.empty() && (rest.size() < 3 || !rest.ends_with(']')))) {
            return Error{
                fmt::format("'{}' is no path; write one as servers, "
                            "options.heartbeat_interval or step[2].after",
                            text)};
        }
        path.push_back({std::string(name), std::string(rest.substr(rest.empty() ? 0 : 1))});
        if (!rest.empty()) path.back().selector.pop_back();
    }
    return path;
}

// The token after the value that begins with `first`. Requires that the brackets are in pairs.
const Token* after_value(const Token* first) {
    const Token* token = first->is('-') ? first + 1 : first;
    if (token->kind == TokenKind::End) return token;
    for (int depth = 0; token->opens() || depth > 0; ++token) {
        depth += token->opens() ? 1 : token->closes() ? -1 : 0;
        if (depth == 0) return token + 1;
    }
    while (token->kind == TokenKind::Text && token[1].kind == TokenKind::Text) ++token;
    return token + 1;
}

// Tokens from `first` to the one before `end`.
struct Tokens {
    const Token* first;
    const Token* end;
};
struct GivenField {
    Tokens all;                  // with its name, and a separator after it
    std::vector<Tokens> values;  // one, or those of a list
};

// The fields of the block whose first token inside is `token`. `end` gets the token that closes it.
std::vector<GivenField> fields_from(const Token* token, const Token** end) {
    std::vector<GivenField> fields;
    while (token->kind == TokenKind::Name) {
        const Token* value = token[1].is(':') ? token + 2 : token + 1;
        GivenField field{{token, after_value(value)}, {}};
        if (!value->is('[')) field.values.push_back({value, field.all.end});
        for (const Token* at = value + 1; value->is('[') && !at->closes();) {
            field.values.push_back({at, after_value(at)});
            at = field.values.back().end;
            if (at->is(',')) ++at;
        }
        if (field.all.end->is(',') || field.all.end->is(';')) ++field.all.end;
        token = field.all.end;
        fields.push_back(std::move(field));
    }
    *end = token;
    return fields;
}

bool is_called(const Tokens& block, const std::string& name) {
    const Token* end = nullptr;
    if (!block.first->opens()) return false;
    const std::vector<GivenField> fields = fields_from(block.first + 1, &end);
    return std::any_of(fields.begin(), fields.end(), [&](const GivenField& field) {
        const std::string_view kind = field.all.first->text;
        return (kind == "label" || kind == "name") && field.values.size() == 1 &&
               without_quotes(field.values[0].first->text) == name;
    });
}

// The value as a file has it. What is not exactly one value becomes a text, which the parser
// refuses unless the field takes one.
std::string in_file(const FieldDescriptor* field, std::string_view value) {
    const std::vector<Token> tokens = tokenize(value);
    const Token& first = tokens.front();
    const Token* last = tokens.size() > 1 ? &tokens[tokens.size() - 2] : nullptr;
    const bool is_one = last != nullptr && !find_bracket_mistake(tokens) &&
                        after_value(&first) == &tokens.back() && value.ends_with(last->text) &&
                        std::none_of(tokens.begin(), tokens.end(), [](const Token& token) {
                            return token.kind == TokenKind::OpenText;
                        });
    const bool is_latency =
        field != nullptr && field->message_type() == scenario::Latency::descriptor();
    if (is_latency && first.kind != TokenKind::Text && !first.opens()) {
        return fmt::format("{{ constant: {} }}", in_quotes(value));
    }
    if (!is_one) return in_quotes(value);
    if (field == nullptr || first.kind == TokenKind::Text) return std::string(value);
    const bool is_list = field->is_repeated() && first.is('[');
    const bool is_text = field->type() == FieldDescriptor::TYPE_STRING;
    return is_text && !is_list ? in_quotes(value) : std::string(value);
}

class Editor {
 public:
    Editor(const std::string& text, std::string_view value)
        : text_(text), tokens_(tokenize(text)), value_(value) {}

    Result<std::string> edited(Path path) {
        if (auto error = edit(tokens_.data(), scenario::Scenario::descriptor(), path))
            return *error;
        std::string text = text_;
        std::sort(changes_.begin(), changes_.end(),
                  [](const Change& a, const Change& b) { return a.begin > b.begin; });
        for (const auto& [begin, size, words] : changes_) text.replace(begin, size, words);
        return text;
    }

 private:
    struct Change {
        std::size_t begin;
        std::size_t size;
        std::string words;
    };

    std::size_t offset_of(const Token& token) const {
        if (token.kind == TokenKind::End) return text_.size();
        return static_cast<std::size_t>(token.text.data() - text_.data());
    }

    // Keeps the number of lines.
    void replace(const Tokens& tokens, std::string words) {
        const std::size_t begin = offset_of(*tokens.first);
        const std::string_view old = std::string_view(text_).substr(
            begin, offset_of(tokens.end[-1]) + tokens.end[-1].text.size() - begin);
        words.append(static_cast<std::size_t>(std::count(old.begin(), old.end(), '\n')), '\n');
        changes_.push_back({begin, old.size(), std::move(words)});
    }

    // The field at the beginning of `path`, with the blocks that lead to the value.
    std::string new_field(const Descriptor* type, Path path) const {
        const std::string& name = path[0].name;
        const FieldDescriptor* field = type == nullptr ? nullptr : type->FindFieldByName(name);
        if (path.size() == 1) return fmt::format("{}: {}", name, in_file(field, value_));
        return fmt::format(
            "{} {{ {} }}", name,
            new_field(field == nullptr ? nullptr : field->message_type(), path.subspan(1)));
    }

    static Result<Tokens> select(const std::vector<Tokens>& given, const PathPart& part) {
        const auto& [name, selector] = part;
        if (selector.empty() && given.size() == 1) return given[0];
        if (selector.empty()) {
            return Error{fmt::format("{0} is given {1} times; write {0}[1] to {0}[{1}]", name,
                                     given.size())};
        }
        std::size_t number = 0;
        const char* end = selector.data() + selector.size();
        if (std::from_chars(selector.data(), end, number).ptr == end) {
            if (number >= 1 && number <= given.size()) return given[number - 1];
            return Error{
                fmt::format("there is no {0}[{1}]: the scenario has {2} of them, counted "
                            "from 1; {0}[+] adds one",
                            name, selector, given.size())};
        }
        std::vector<Tokens> called = given;
        std::erase_if(called, [&](const Tokens& each) { return !is_called(each, part.selector); });
        if (called.size() == 1) return called[0];
        return Error{fmt::format("{} {} has the label or name \"{}\"",
                                 called.empty() ? "no" : "more than one", name, selector)};
    }

    static bool is_known(const Descriptor* type, Path path) {
        for (const PathPart& part : path) {
            const auto* field = type == nullptr ? nullptr : type->FindFieldByName(part.name);
            if (field == nullptr) return false;
            type = field->message_type();
        }
        return true;
    }

    // Removes the fields that exclude `field`, and with `itself` also that one.
    void remove(const std::vector<GivenField>& fields, const FieldDescriptor& field, bool itself) {
        for (const GivenField& given : fields) {
            const FieldDescriptor* other =
                field.containing_type()->FindFieldByName(std::string(given.all.first->text));
            const bool excludes = other != nullptr && !value_.empty() &&
                                  field.containing_oneof() != nullptr &&
                                  other->containing_oneof() == field.containing_oneof();
            if (other == &field ? itself : excludes) replace(given.all, "");
        }
    }

    // Replaces or removes one of the values of a field.
    void edit_element(const std::vector<GivenField>& fields, Tokens element,
                      const FieldDescriptor* field) {
        if (!value_.empty()) return replace(element, in_file(field, value_));
        for (const GivenField& given : fields) {
            if (given.values.size() != 1 || given.values[0].first != element.first) continue;
            return replace(given.all, "");
        }
        if (element.end->is(',')) {
            ++element.end;
        } else {
            --element.first;
        }
        replace(element, "");
    }

    std::optional<Error> edit(const Token* first, const Descriptor* type, Path path) {
        const Token* end = nullptr;
        const std::vector<GivenField> fields = fields_from(first, &end);
        const auto& [name, selector] = path[0];
        const FieldDescriptor* field = type == nullptr ? nullptr : type->FindFieldByName(name);
        std::vector<Tokens> given;
        for (const GivenField& each : fields) {
            if (each.all.first->text != name) continue;
            given.insert(given.end(), each.values.begin(), each.values.end());
        }
        const bool is_whole =
            selector.empty() && (path.size() == 1 || given.empty() || !given[0].first->opens());
        if (field == nullptr || is_whole || selector == "+") {
            if (field != nullptr) remove(fields, *field, is_whole);
            // The parser must see a wrong path, also if there is nothing to remove.
            if (value_.empty() && is_known(type, path)) return std::nullopt;
            const char* blank = end->kind == TokenKind::End ? "\n" : " ";
            changes_.push_back({offset_of(*end), 0, blank + new_field(type, path) + blank});
            return std::nullopt;
        }
        const Result<Tokens> chosen = select(given, path[0]);
        if (!chosen.ok()) return chosen.error();
        if (path.size() == 1) {
            edit_element(fields, chosen.value(), field);
            return std::nullopt;
        }
        if (!chosen.value().first->opens()) return Error{fmt::format("{} is not a block", name)};
        return edit(chosen.value().first + 1, field->message_type(), path.subspan(1));
    }

    const std::string& text_;
    const std::vector<Token> tokens_;
    const std::string_view value_;
    std::vector<Change> changes_;  // they do not overlap
};

}  // namespace
}  // namespace setting_text

Result<std::string> with_setting(const std::string& text, std::string_view setting) {
    using namespace setting_text;
    const std::size_t sign = setting.find('=');
    if (sign == std::string_view::npos) {
        return Error{"a setting is PATH=VALUE, such as options.heartbeat_interval=20ms"};
    }
    const Result<std::vector<PathPart>> path = parse_path(trimmed(setting.substr(0, sign)));
    if (!path.ok()) return path.error();
    return Editor(text, trimmed(setting.substr(sign + 1))).edited(path.value());
}

Result<std::vector<std::string>> read_settings_file(const std::string& path) {
    const Result<std::string> text = read_text_file(path, setting_text::kSettingsFile);
    if (!text.ok()) return text.error();
    std::vector<std::string> settings;
    std::size_t line_number = 0;
    for (const std::string_view line : lines_of(text.value())) {
        ++line_number;
        if (!trimmed(line).empty() && !trimmed(line).starts_with('#')) {
            if (!is_utf8(line))
                return Error{fmt::format("line {} is not UTF-8; {}", line_number, kUseUtf8)};
            settings.emplace_back(line);
        }
        if (!line.starts_with(kSettingsVersionMark)) continue;
        const std::string number(line.substr(kSettingsVersionMark.size()));
        const FormatVersion version{.found = std::strtoull(number.c_str(), nullptr, 10),
                                    .newest = kSettingsVersion};
        if (auto newer = refuse_newer("the file", version)) return *newer;
    }
    if (settings.empty()) return Error{"the file has no line PATH=VALUE"};
    return settings;
}

Result<Variation> parse_variation(std::string_view text) {
    using namespace setting_text;
    const std::size_t sign = text.find('=');
    if (sign == std::string_view::npos || trimmed(text.substr(sign + 1)).empty()) {
        return Error{"write PATH=VALUE,VALUE,..., such as servers=3,5,9"};
    }
    Variation variation{.name = std::string(trimmed(text.substr(0, sign))), .values = {}};
    const std::vector<std::string_view> paths = split(variation.name, ':');
    for (const std::string_view value : split(text.substr(sign + 1), ',')) {
        const std::string name(trimmed(value));
        const auto parts = paths.size() == 1 ? std::vector{value} : split(value, ':');
        if (name.empty()) return Error{"one of the values is empty"};
        if (parts.size() != paths.size()) {
            return Error{
                fmt::format("'{}' must have a value for each of the {} paths, joined by "
                            "colons",
                            name, paths.size())};
        }
        const auto is_same = [&](const Variation::Value& other) { return other.name == name; };
        if (std::any_of(variation.values.begin(), variation.values.end(), is_same)) {
            return Error{fmt::format("it has {} twice; once is enough", name)};
        }
        variation.values.push_back({.name = name, .settings = {}});
        for (std::size_t i = 0; i < paths.size(); ++i) {
            variation.values.back().settings.push_back(
                fmt::format("{}={}", trimmed(paths[i]), trimmed(parts[i])));
        }
    }
    return variation;
}

}  // namespace wavetank
