// Typed access to fields.
#include "core/config/block.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "core/base/check.h"
#include "core/base/units.h"
#include "rules.pb.h"

namespace wavetank {
namespace {

// A longer duration is certainly a mistake. With this limit, sums of durations do not overflow.
constexpr Duration kDurationMax = seconds(3600) * 1000;

template <class Number>
Number number_of(const std::string& written) {
    Number number = 0;
    std::from_chars(written.data(), written.data() + written.size(), number);
    return number;
}

}  // namespace

bool is_required(const google::protobuf::FieldDescriptor& field) {
    return field.options().HasExtension(config::required);
}

std::string example_of(const google::protobuf::FieldDescriptor& field) {
    return std::string(field.options().GetExtension(config::required));
}

bool Block::knows(const char* field) const {
    return source_.type->FindFieldByName(field) != nullptr;
}

const TextTree::Field* Block::find(const char* field) const {
    const std::string_view name = field;
    for (const TextTree::Field& given : source_.tree->fields) {
        if (given.name.size() == name.size() && given.name == name) return &given;
    }
    CHECK(knows(field));
    return nullptr;
}

bool Block::has(const char* field) const {
    return find(field) != nullptr;
}

Block Block::child(const char* field) const {
    CHECK(has(field));
    return children(field)[0];
}

std::vector<Block> Block::children(const char* field) const {
    CHECK(knows(field));
    const auto* type = source_.type->FindFieldByName(field)->message_type();
    std::vector<Block> blocks;
    for (const TextTree::Field& given : source_.tree->fields) {
        if (given.name != field) continue;
        blocks.emplace_back(Source{&given.blocks[0], type, given.place}, field, notes_);
    }
    return blocks;
}

std::string Block::chosen(const char* oneof) const {
    const auto* choice = source_.type->FindOneofByName(oneof);
    CHECK(choice != nullptr);
    for (const TextTree::Field& given : source_.tree->fields) {
        if (source_.type->FindFieldByName(given.name)->containing_oneof() == choice) {
            return given.name;
        }
    }
    return "";
}

// --- Mistakes ---

void Block::error(const char* field, std::string message) const {
    const TextTree::Field* given = find(field);
    notes_->mistakes.push_back({given == nullptr ? source_.place : given->place, message});
}

void Block::error(std::string message) const {
    notes_->mistakes.push_back({source_.place, std::move(message)});
}

void Block::notice(const char* field, std::string message) const {
    for (const Mistake& known : notes_->notices) {
        if (known.message == message) return;
    }
    const TextTree::Field* given = find(field);
    notes_->notices.push_back(
        {given == nullptr ? source_.place : given->place, std::move(message)});
}

void Block::missing(std::string message) const {
    if (!damaged()) error(std::move(message));
}

bool Block::given(const char* field) const {
    if (has(field)) return true;
    const auto& known = *source_.type->FindFieldByName(field);
    if (is_required(known) && !damaged()) {
        const Place inside = source_.tree->inside;
        notes_->mistakes.push_back({source_.place,
                                    fmt::format("{} needs \"{}\"", name_, field),
                                    {inside, inside, {{example_of(known), true}}}});
    }
    return false;
}

bool Block::refuse(const TextTree::Field& given, const std::string& why) const {
    notes_->mistakes.push_back({given.place, given.name + " " + why});
    return false;
}

// --- Values ---

const google::protobuf::FieldOptions& Block::rules_of(const TextTree::Field& given) const {
    return source_.type->FindFieldByName(given.name)->options();
}

bool Block::convert(const TextTree::Field& given, uint64_t* value) const {
    const auto& rules = rules_of(given);
    Range range{.min = static_cast<uint64_t>(rules.GetExtension(config::min))};
    if (rules.HasExtension(config::max)) {
        range.max = static_cast<uint64_t>(rules.GetExtension(config::max));
    }
    if (rules.GetExtension(config::capped) && number_of<uint64_t>(given.value) > range.max) {
        notice(given.name.c_str(), fmt::format("{} is {}; it counts as {}, the largest that works",
                                               given.name, given.value, range.max));
        *value = range.max;
        return true;
    }
    return convert(given, value, range);
}

bool Block::convert(const TextTree::Field& given, uint64_t* value, Range range) const {
    const auto number = number_of<uint64_t>(given.value);
    if (number >= range.min && number <= range.max) {
        *value = number;
        return true;
    }
    const std::string limits = range.max == UINT64_MAX
                                   ? fmt::format("at least {}", range.min)
                                   : fmt::format("from {} to {}", range.min, range.max);
    return refuse(given, fmt::format("is {}; it must be {}", number, limits));
}

bool Block::convert(const TextTree::Field& given, int64_t* value) const {
    const auto number = number_of<int64_t>(given.value);
    const auto& rules = rules_of(given);
    const int64_t min =
        rules.HasExtension(config::min) ? rules.GetExtension(config::min) : INT64_MIN;
    const int64_t max =
        rules.HasExtension(config::max) ? rules.GetExtension(config::max) : INT64_MAX;
    if (number < min || number > max) {
        return refuse(given, fmt::format("is {}; it must be from {} to {}", number, min, max));
    }
    *value = number;
    return true;
}

bool Block::convert(const TextTree::Field& given, bool* value) const {
    *value = given.value == "true";
    return true;
}

bool Block::convert(const TextTree::Field& given, std::string* value) const {
    *value = without_quotes(given.value);
    return true;
}

bool Block::convert(const TextTree::Field& given, Duration* value) const {
    const std::string text = without_quotes(given.value);
    const bool negative = text.starts_with('-');
    const auto span = nanoseconds_in(std::string_view(text).substr(negative ? 1 : 0));
    const char* wrong = nullptr;
    if (!span) {
        wrong =
            "which is no duration; write it as \"20ns\", \"100us\", \"250ms\", \"1.5s\", \"2m\" or "
            "\"1h\"";
    } else if (negative && !rules_of(given).GetExtension(config::may_be_negative)) {
        wrong = "it must not be negative";
    } else if (*span == 0 && rules_of(given).GetExtension(config::above_zero)) {
        wrong = "it must be longer than that";
    } else if (*span > static_cast<uint64_t>(kDurationMax.nanos)) {
        wrong = "it must be at most \"1000h\"";
    }
    if (wrong != nullptr) {
        return refuse(given, fmt::format("is \"{}\"{} {}", text, span ? ";" : ",", wrong));
    }
    *value = Duration{static_cast<int64_t>(*span) * (negative ? -1 : 1)};
    return true;
}

bool Block::convert(const TextTree::Field& given, ServerId* value) const {
    uint32_t number = 0;
    if (rules_of(given).HasExtension(config::min)) {
        if (!convert(given, &number)) return false;
    } else if (number = number_of<uint32_t>(given.value); number < 1 || number > notes_->servers) {
        notes_->mistakes.push_back(
            {given.place, fmt::format("there is no server {}; servers are numbered 1 to {}", number,
                                      notes_->servers)});
        return false;
    }
    *value = ServerId(number);
    return true;
}

bool Block::all_different(const char* field, std::vector<ServerId> servers) const {
    std::sort(servers.begin(), servers.end());
    const auto twice = std::adjacent_find(servers.begin(), servers.end());
    if (twice == servers.end()) return true;
    error(field, fmt::format("server {} is listed twice; once is enough", twice->value()));
    return false;
}

std::string Block::enumerator(const char* field) const {
    CHECK(has(field));
    return find(field)->value;
}

}  // namespace wavetank
