// Detects the format of a file, and reads its events.
#include "sim/histories/history_events.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>
#include <vector>

#include "core/base/letters.h"
#include "core/base/text.h"
#include "core/text/characters.h"
#include "sim/histories/json_event.h"
#include "sim/histories/log_line.h"

namespace wavetank {
namespace {

constexpr std::string_view kNemesis = ":nemesis";
constexpr std::string_view kLogBlanks = " \t\r";
constexpr std::array<std::string_view, 8> kEventFields = {":process", ":type",  ":f",    ":key",
                                                          ":value",   ":error", ":time", ":index"};

std::optional<HistoryEventType> type_of(std::string_view name) {
    if (name == ":invoke") return HistoryEventType::Invoke;
    if (name == ":ok") return HistoryEventType::Ok;
    if (name == ":fail") return HistoryEventType::Fail;
    if (name == ":info") return HistoryEventType::Info;
    return std::nullopt;
}

std::optional<int64_t> number_of(std::string_view text) {
    int64_t number = 0;
    const char* const end = text.data() + text.size();
    const auto [rest, problem] = std::from_chars(text.data(), end, number);
    if (problem != std::errc() || rest != end) return std::nullopt;
    return number;
}

// A log begins with a word or a date. EDN begins with a bracket or a tag.
bool looks_like_edn(std::string_view text) {
    while (true) {
        text.remove_prefix(std::min(text.find_first_not_of(" ,\t\r\n"), text.size()));
        if (text.empty() || text.front() != ';') break;
        text.remove_prefix(std::min(text.find_first_of("\r\n"), text.size()));
    }
    if (text.starts_with('[') && time_of_date(text.substr(1))) return false;
    return !text.empty() && std::string_view("[({#").find(text.front()) != std::string_view::npos;
}

// For an event that lacks a field. Python prints its dictionaries with single quotes.
std::string form_of_event(const Edn& map, bool is_json) {
    if (!is_json && (map.items.empty() || !map.items[0].text.starts_with('\''))) return "";
    return R"(; in JSON an event is {"process": 0, "type": "invoke", "f": "read"})";
}

std::vector<std::string_view> words_of(std::string_view line) {
    std::vector<std::string_view> words;
    while (true) {
        line.remove_prefix(std::min(line.find_first_not_of(kLogBlanks), line.size()));
        if (line.empty()) return words;
        words.push_back(line.substr(0, line.find_first_of(kLogBlanks)));
        line.remove_prefix(words.back().size());
    }
}

// Jepsen writes -1 if it has no time or index.
Stamp stamp_in(const Edn* field) {
    if (field == nullptr || field->is_nil() || field->text == "-1") return {};
    if (const auto whole = number_of(field->text)) return {.value = StampValue{.whole = *whole}};
    return stamp_of(field->text);
}

// A nemesis that completes an operation of the model has changed or seen the value.
bool acts_as_client(const Edn& map) {
    const Edn* type = map.find(":type");
    const Edn* function = map.find(":f");
    return type != nullptr && type->text == ":ok" && function != nullptr &&
           (function->text == ":read" || function->text == ":write" || function->text == ":cas" ||
            function->text == ":get" || function->text == ":put" || function->text == ":append");
}

// The position of the type in "PROCESS TYPE FUNCTION". Other messages may contain such a word, too,
// but not after a number or "- PROCESS".
std::optional<std::size_t> place_of_type(const std::vector<std::string_view>& words) {
    for (std::size_t at = 1; at + 1 < words.size(); ++at) {
        if (!type_of(words[at])) continue;
        const bool is_event = number_of(words[at - 1]) || words[at - 1] == kNemesis ||
                              (at > 1 && words[at - 2] == "-");
        return is_event ? std::optional(at) : std::nullopt;
    }
    return std::nullopt;
}

// Jepsen writes an error after the value: after a tab, or as a keyword. If other text follows a
// value that counts, the value may be only a part.
bool is_only_remark(std::string_view rest, HistoryEventType type) {
    const std::size_t first = rest.find_first_not_of(kLogBlanks);
    if (first == std::string_view::npos) return true;
    if (looks_like_event(rest)) return false;
    return type == HistoryEventType::Fail || type == HistoryEventType::Info ||
           rest.front() == '\t' || rest[first] == ':';
}

}  // namespace

std::string to_string(const UnreadParts& unread) {
    return fmt::format("{} {}{}: not read in full, but {} like {} of a client",
                       unread.events == 1 ? "line" : "lines", fmt::join(unread.lines, ", "),
                       unread.events > unread.lines.size()
                           ? fmt::format(" and {} more", unread.events - unread.lines.size())
                           : "",
                       unread.events == 1 ? "it looks" : "they look",
                       unread.events == 1 ? "an event" : "events");
}

HistoryEvents::HistoryEvents(std::string_view text)
    : is_json_(looks_like_json(text)),
      is_edn_(looks_like_edn(text)),
      edn_(text, is_json_ ? EdnReader::Syntax::Json : EdnReader::Syntax::Edn),
      log_(text) {
    edn_.enter();
}

Result<std::optional<HistoryEvent>> HistoryEvents::next() {
    return is_edn_ ? next_of_edn() : next_of_log();
}

void HistoryEvents::skip_event(uint64_t line) {
    if (++unread_.events <= UnreadParts::kNamedMax) unread_.lines.push_back(line);
}

std::optional<std::string> HistoryEvents::check_fields(const Edn& map, HistoryEventType type) {
    std::array<bool, kEventFields.size()> seen{};
    for (std::size_t i = 0; i < map.items.size(); i += 2) {
        const std::string name = to_string(map.items[i]);
        const auto* known = std::find(kEventFields.begin(), kEventFields.end(), name);
        if (known != kEventFields.end()) {
            if (std::exchange(seen[static_cast<std::size_t>(known - kEventFields.begin())], true)) {
                return fmt::format("an event has {} twice", name);
            }
            continue;
        }
        const std::string meant = ":" + lower_case(without_type(map.items[i]));
        if (std::find(kEventFields.begin(), kEventFields.end(), meant) != kEventFields.end()) {
            if (!is_json_) return fmt::format("write {} instead of {}", meant, name);
            return fmt::format(R"(write "{}" instead of "{}")", meant.substr(1), name.substr(1));
        }
        const bool counts = type == HistoryEventType::Invoke || type == HistoryEventType::Ok;
        if (counts && unread_.fields.size() < UnreadParts::kNamedMax) {
            unread_.fields.insert(name);
        }
    }
    return std::nullopt;
}

Result<std::optional<HistoryEvent>> HistoryEvents::next_of_edn() {
    while (true) {
        Result<std::optional<Edn>> read = edn_.next();
        if (!read.ok()) return read.error();
        if (!read.value()) return std::optional<HistoryEvent>();
        Edn& map = *read.value();
        const auto wrong = [&](const std::string& what) {
            return Error{fmt::format("line {}: {}", edn_.line(), what)};
        };
        const auto lacks = [&](const char* what) {
            return wrong(what + form_of_event(map, is_json_));
        };
        if (map.type != Edn::Type::Map) return lacks("an event of a history is a map { ... }");
        if (is_json_) add_keywords(map);
        const Edn* process = map.find(":process");
        if (process == nullptr) return lacks("an event has a :process");
        HistoryEvent event;
        event.line = edn_.line();
        event.process = to_string(*process);
        if (event.process == kNemesis) {
            if (acts_as_client(map)) skip_event(event.line);
            continue;
        }
        const Edn* type = map.find(":type");
        const auto known = type_of(type == nullptr ? "" : type->text);
        if (!known) return lacks("an event has a :type, which is :invoke, :ok, :fail or :info");
        event.type = *known;
        const Edn* function = map.find(":f");
        if (function == nullptr) return lacks("an event has an :f, such as :read");
        event.function = function->text;
        if (const auto problem = check_fields(map, event.type)) return wrong(*problem);
        if (const Edn* key = map.find(":key")) event.key = *key;
        if (const Edn* value = map.find(":value")) event.value = *value;
        if (const Edn* error = map.find(":error"); error != nullptr && !error->is_nil()) {
            event.error = error->items.empty() ? error->text : to_string(*error);
        }
        event.time = stamp_in(map.find(":time"));
        event.index = stamp_in(map.find(":index"));
        return std::optional(std::move(event));
    }
}

// Skips lines that are not events, such as messages of the tested program.
Result<std::optional<HistoryEvent>> HistoryEvents::next_of_log() {
    while (!log_.empty()) {
        while (log_.starts_with(kByteOrderMark)) log_.remove_prefix(kByteOrderMark.size());
        const std::size_t length = std::min(log_.find('\n'), log_.size());
        const std::string line = without_colours(log_.substr(0, length));
        const bool has_end = length < log_.size();
        log_.remove_prefix(length + (has_end ? 1 : 0));
        ++line_;
        const std::vector<std::string_view> words = words_of(line);
        const std::optional<std::size_t> at = place_of_type(words);
        if (!at) {
            if (looks_like_event(line)) skip_event(line_);
            continue;
        }
        any_ = true;
        const std::string_view before(line.data(), words[*at - 1].data());
        const std::string_view after(words[*at + 1].data() + words[*at + 1].size(),
                                     line.data() + line.size());
        if (words[*at - 1] == kNemesis) {
            if (looks_like_event(before) || looks_like_event(after)) skip_event(line_);
            continue;
        }
        HistoryEvent event;
        event.line = line_;
        event.process = words[*at - 1];
        event.type = *type_of(words[*at]);
        event.function = words[*at + 1];
        event.time = time_of_log_line(before);
        EdnReader reader(after);
        Result<std::optional<Edn>> value = reader.next();
        if (!value.ok()) return Error{fmt::format("line {}: the value cannot be read", line_)};
        event.value = std::move(value.value());
        if (const auto remark = words_of(reader.rest()); !remark.empty()) event.error = remark[0];
        event.may_be_cut = !has_end && reader.rest().empty();
        if (looks_like_event(before) || !is_only_remark(reader.rest(), event.type))
            skip_event(line_);
        return std::optional(std::move(event));
    }
    if (!any_ && unread_.events > 0) {
        return Error{
            fmt::format("line {}: this looks like an event, but not like one of a log, such as "
                        "'0 :invoke :read nil'. EDN and JSON have no text before the first event, "
                        "except in EDN after ';'",
                        unread_.lines.front())};
    }
    if (!any_ && line_ > 0) {
        return Error{
            "line 1: this is neither a history in EDN nor a log of Jepsen nor JSON: no line is an "
            "event such as '0 :invoke :read nil'. EDN and JSON begin with a bracket"};
    }
    return std::optional<HistoryEvent>();
}

}  // namespace wavetank
