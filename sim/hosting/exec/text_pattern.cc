#include "sim/hosting/exec/text_pattern.h"

#include <fmt/format.h>

#include <algorithm>

namespace wavetank {
namespace {

Error unknown_field(std::string_view name, std::span<const TextPattern::Field> fields) {
    std::string known;
    for (const TextPattern::Field& field : fields) known += fmt::format(" {{{}}}", field.name);
    return Error{fmt::format("{{{}}} is not known here; {}", name,
                             known.empty() ? "this pattern has no fields" : "there are" + known)};
}

}  // namespace

std::string_view placeholder_at(std::string_view text) {
    const std::size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_=", 1);
    if (!text.starts_with('{') || end == text.npos || text[end] != '}') return {};
    return text.substr(1, end - 1);
}

Result<TextPattern> TextPattern::compile(std::string_view text, std::span<const Field> fields,
                                         Extent extent) {
    constexpr std::string_view kSpecial = ".[\\()+?{|^$";
    TextPattern pattern;
    std::string expression;
    std::string plain;
    for (; !text.empty(); text.remove_prefix(1)) {
        const std::string_view name = placeholder_at(text);
        if (!name.empty()) {
            const auto field = std::ranges::find(fields, name, &Field::name);
            if (field == fields.end()) return unknown_field(name, fields);
            if (pattern.has(name)) return Error{fmt::format("{{{}}} is there twice", name)};
            pattern.names_.emplace_back(name);
            expression += fmt::format("({})", field->expression);
            pattern.example_ += field->expression == "[0-9]+" ? "907185" : "Zq~07";
            text.remove_prefix(name.size() + 1);
            plain.clear();
        } else if (text[0] == '*') {
            // It must not take the first digits or letters of a field.
            expression += placeholder_at(text.substr(1)).empty() ? ".*" : ".*\\b";
            pattern.example_ += '\1';
            plain.clear();
        } else {
            if (kSpecial.find(text[0]) != kSpecial.npos) expression += '\\';
            expression += text[0];
            plain += text[0];
            pattern.example_ += text[0];
            if (plain.size() > pattern.longest_text_.size()) pattern.longest_text_ = plain;
        }
    }
    if (extent == Extent::Whole) expression = "^" + expression + "$";
    auto compiled = std::make_unique<regex_t>();
    if (::regcomp(compiled.get(), expression.c_str(), REG_EXTENDED) != 0)
        return Error{"it is too long"};
    pattern.expression_.reset(compiled.release(), [](regex_t* own) {
        ::regfree(own);
        delete own;
    });
    return pattern;
}

bool TextPattern::has(std::string_view field) const {
    return std::ranges::find(names_, field) != names_.end();
}

std::optional<TextPattern::Values> TextPattern::match(std::string_view text) const {
    if (text.find(longest_text_) == text.npos || text.find('\0') != text.npos) return std::nullopt;
    const std::string line(text);
    std::vector<regmatch_t> groups(names_.size() + 1);
    if (::regexec(expression_.get(), line.c_str(), groups.size(), groups.data(), 0) != 0)
        return std::nullopt;
    Values values;
    for (std::size_t i = 0; i < names_.size(); ++i) {
        const regmatch_t& group = groups[i + 1];
        values[names_[i]].assign(line.begin() + group.rm_so, line.begin() + group.rm_eo);
    }
    return values;
}

}  // namespace wavetank
