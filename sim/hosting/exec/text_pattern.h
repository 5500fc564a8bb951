// A pattern for a line of a log or for an answer. It is plain text, except that `*` is any text and
// `{name}` is a field. It is translated to a regular expression of POSIX.
#pragma once

#include <regex.h>

#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace wavetank {

// The `{name}` with which `text` begins, without its braces; empty if there is none. A name has
// small letters, '_' and '=', so the braces of JSON stay text.
std::string_view placeholder_at(std::string_view text);

class TextPattern {
 public:
    struct Field {
        std::string_view name;
        std::string_view expression;  // without groups
    };
    enum class Extent : uint8_t { Part, Whole };
    // The error names the fields if the text has another one.
    static Result<TextPattern> compile(std::string_view text, std::span<const Field> fields,
                                       Extent extent);

    bool has(std::string_view field) const;
    // A text that fits it, and that is so odd in the place of each `*` and field that no narrower
    // pattern fits it.
    const std::string& example() const { return example_; }
    // What each field has matched; nothing if the text does not fit.
    using Values = std::map<std::string, std::string, std::less<>>;
    std::optional<Values> match(std::string_view text) const;

 private:
    std::shared_ptr<regex_t> expression_;
    std::vector<std::string> names_;  // of its groups
    std::string example_;
    std::string longest_text_;  // most lines lack it, and a search for it is much faster
};

}  // namespace wavetank
