#include "sim/hosting/exec/printed_status.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>

#include "core/base/text.h"

namespace wavetank {
namespace {

constexpr std::string_view kOwnMark = "wavetank: ";
constexpr std::string_view kDigitsExpression = "[0-9]+";
constexpr TextPattern::Field kStatusFields[] = {
    {"term", kDigitsExpression},   {"role", "[A-Za-z_-]+"},  {"role=leader", ""},
    {"role=candidate", ""},        {"role=follower", ""},    {"vote", kDigitsExpression},
    {"commit", kDigitsExpression}, {"id", kDigitsExpression}};

std::optional<uint64_t> whole_number(std::string_view text) {
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
    return error == std::errc() && end == text.end() ? std::optional(number) : std::nullopt;
}

// Such as "Leader", "STATE_CANDIDATE" or "pre-candidate".
std::optional<uint32_t> role_named(std::string name) {
    std::erase_if(name, [](unsigned char c) { return std::isalpha(c) == 0; });
    for (char& c : name) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (name.starts_with("state")) name.erase(0, std::string_view("state").size());
    if (name == "leader") return WT_LEADER;
    if (name == "candidate") return WT_CANDIDATE;
    if (name == "follower" || name == "precandidate") return WT_FOLLOWER;
    return std::nullopt;
}

}  // namespace

Result<TextPattern> status_pattern(std::string_view text) {
    Result<TextPattern> compiled =
        TextPattern::compile(text, kStatusFields, TextPattern::Extent::Part);
    if (!compiled.ok()) return compiled;
    const auto has = [&](std::string_view field) { return compiled.value().has(field); };
    if (has("term")) return compiled;
    if (has("role") || has("role=candidate") || has("vote"))
        return Error{"a role or a vote needs {term} in the same line, because lines may be late"};
    if (has("commit") || has("role=follower") || has("role=leader")) return compiled;
    return Error{"it has neither {term} nor {commit}; for example: 'became {role} at term {term}'"};
}

std::set<std::string_view> kinds_of_facts(const TextPattern& pattern) {
    std::set<std::string_view> kinds;
    for (const TextPattern::Field& field : kStatusFields) {
        if (field.name != "id" && pattern.has(field.name))
            kinds.insert(field.name.substr(0, field.name.find('=')));
    }
    return kinds;
}

std::optional<Error> PrintedStatus::on_line(std::string_view line) {
    for (std::size_t at = 0; (at = line.find(kOwnMark, at)) != line.npos;) {
        const std::string_view fields = line.substr(at += kOwnMark.size());
        if (fields.starts_with("term=")) return on_report(fields);
        if (!fields.starts_with("entry=") && !fields.starts_with("snapshot=")) continue;
        kinds_.entry = true;
        return log_.on_line(fields);
    }
    if (patterns_.empty()) return std::nullopt;
    const std::string plain = without_colours(line);
    for (std::size_t place = 0; place < patterns_.size(); ++place) {
        if (const auto values = patterns_[place].match(plain)) on_match(place, *values);
    }
    return std::nullopt;
}

std::optional<Error> PrintedStatus::on_report(std::string_view fields) {
    std::optional<uint32_t> role;
    std::map<std::string_view, std::optional<uint64_t>> numbers = {
        {"term", 0}, {"vote", 0}, {"commit", 0}, {"applied", UINT64_MAX}};
    bool is_right = true;
    for (std::string_view rest = fields; !rest.empty();) {
        const std::string_view field = rest.substr(0, rest.find_first_of(" \r"));
        rest.remove_prefix(std::min(field.size() + 1, rest.size()));
        const std::string_view name = field.substr(0, field.find('='));
        const std::string_view value = field.substr(std::min(name.size() + 1, field.size()));
        if (name == "role") {
            role = role_named(std::string(value));
        } else if (!field.empty()) {
            is_right &= numbers.contains(name) && (numbers[name] = whole_number(value));
        }
    }
    if (!is_right || !role || *numbers["vote"] > servers_) {
        return Error{fmt::format(
            "prints the report line 'wavetank: {}', which is not like 'wavetank: term=7 "
            "role=leader vote=2 commit=41'; vote=0 means none",
            fields)};
    }
    const uint64_t index = std::min(*numbers["commit"], *numbers["applied"]);
    state_ = {
        .term = *numbers["term"], .role = *role, .commit = index, .applied = index, .last = index};
    state_.vote = static_cast<uint32_t>(*numbers["vote"]);
    has_state_ = is_reported_ = kinds_.report = true;
    log_.on_report();
    kinds_.vote |= state_.vote != 0;
    return std::nullopt;
}

void PrintedStatus::on_match(std::size_t place, const TextPattern::Values& values) {
    const auto number = [&](std::string_view name, uint64_t otherwise) {
        const auto found = values.find(name);
        return found == values.end() ? otherwise : whole_number(found->second).value_or(otherwise);
    };
    std::optional<uint32_t> role;
    for (const auto& [name, value] : values) {
        if (!name.starts_with("role")) continue;
        role = role_named(name == "role" ? value : name.substr(name.find('=') + 1));
        if (!role) return;
    }
    if (number("id", id_) != id_ || number("vote", 0) > servers_) return;
    kinds_.patterns.insert(place);
    kinds_.candidate |= role == WT_CANDIDATE;
    kinds_.follower |= role == WT_FOLLOWER;
    kinds_.vote |= values.contains("vote");
    has_state_ |= values.contains("term");
    if (is_reported_) return;
    if (role == WT_LEADER && !values.contains("term") && state_.role != WT_CANDIDATE) return;
    state_.commit = state_.applied = state_.last = std::max(state_.commit, number("commit", 0));
    const uint64_t term = number("term", state_.term);
    if (term < state_.term) return;
    if (term > state_.term) {
        state_.term = term;
        state_.role = WT_FOLLOWER;
        state_.vote = 0;
    }
    if (role && !(role == WT_CANDIDATE && state_.role == WT_LEADER)) state_.role = *role;
    const uint64_t vote = number("vote", 0);
    if (vote != 0) state_.vote = static_cast<uint32_t>(vote);
}

}  // namespace wavetank
