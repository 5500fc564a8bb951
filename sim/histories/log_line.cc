// An event is recognized by the words next to its type.
#include "sim/histories/log_line.h"

#include <algorithm>
#include <array>
#include <vector>

#include "core/base/letters.h"

namespace wavetank {
namespace {

constexpr std::array<std::string_view, 4> kTypeNames = {"invoke", "ok", "fail", "info"};
constexpr std::array<std::string_view, 7> kFunctionNames = {"read", "write",  "cas",   "get",
                                                            "put",  "append", "delete"};

struct LogWord {
    std::string_view name;
    bool is_keyword = false;  // a colon stands before it

    bool is_number() const {
        return !is_keyword && name.find_first_not_of("0123456789") == std::string_view::npos;
    }
    bool is_type() const { return std::ranges::count(kTypeNames, name) > 0; }
    bool is_function() const { return std::ranges::count(kFunctionNames, name) > 0; }
};

// Requires lower case. All other characters separate words, also those outside of ASCII.
std::vector<LogWord> log_words(std::string_view text) {
    constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz0123456789-_";
    std::vector<LogWord> words;
    for (std::size_t at = text.find_first_of(kLetters); at != std::string_view::npos;) {
        const std::size_t end = text.find_first_not_of(kLetters, at);
        words.push_back(
            {.name = text.substr(at, end - at), .is_keyword = at > 0 && text[at - 1] == ':'});
        at = text.find_first_of(kLetters, end);
    }
    return words;
}

bool is_event_as_map(std::string_view text, const std::vector<LogWord>& words) {
    const auto has = [&](std::string_view name) {
        return std::ranges::count(words, name, &LogWord::name) > 0;
    };
    return text.find_first_of("{[(#") == 0 && has("process") && has("type") && !has("nemesis");
}

// True if the word at this position stands where an event has its type.
bool is_in_place_of_type(const std::vector<LogWord>& words, std::size_t at) {
    const LogWord& word = words[at];
    if (at > 0 && words[at - 1].name == "nemesis") return false;
    const bool after_process = at > 0 && words[at - 1].is_number();
    if (at + 1 == words.size()) {
        return after_process && word.is_keyword &&
               std::ranges::any_of(
                   kTypeNames, [&](std::string_view type) { return type.starts_with(word.name); });
    }
    const LogWord& next = words[at + 1];
    if (!next.is_function()) return false;
    // INFO is also the level of a message, and :f the key of a map.
    if (word.is_type())
        return word.is_keyword || next.is_keyword || (after_process && word.name != "info");
    return after_process && next.is_keyword && word.name != "f";
}

}  // namespace

bool looks_like_event(std::string_view text) {
    const std::string lower = lower_case(text);
    const std::vector<LogWord> words = log_words(lower);
    for (std::size_t at = 0; at < words.size(); ++at) {
        if (is_in_place_of_type(words, at)) return true;
    }
    return is_event_as_map(text, words);
}

Stamp time_of_log_line(std::string_view before_event) {
    for (; !before_event.empty(); before_event.remove_prefix(1)) {
        if (const auto time = time_of_date(before_event)) return {.value = time};
    }
    return {};
}

}  // namespace wavetank
