// Reads a file in Protobuf text format, for any schema. TextFormat::Parser stops at the first
// mistake. This code finds all of them, each with its line and column, and suggests what was
// probably meant. Beyond that format, it accepts a comma at the end of a list, and sizes with a
// unit.
#pragma once

#include <google/protobuf/descriptor.h>

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"
#include "core/config/block.h"
#include "core/text/text_file.h"

namespace wavetank {

struct TextFile {
    std::string_view text;       // in any form that make_plain accepts
    std::string_view file_name;  // for messages
    const google::protobuf::Descriptor& type;
    const char* name;  // what the whole file is called in messages: "the scenario"
    TextKind kind;
};

// Calls `read` with everything in the file that fits its type. Returns all mistakes in the order of
// the file, with those that `read` reports, each on a line as compilers print errors. If there are
// many, prints the first ones and the number of the others. A file of another kind is one mistake.
// After a mistake, `read` is called again for each correction that is tried.
std::optional<Error> find_mistakes(const TextFile& file,
                                   const std::function<void(const Block&)>& read);

// The file in the form that Protobuf's own parser reads. Requires that its fields fit its type.
std::string standard_text_format(const TextFile& file);

// The notices about the blocks that were read so far, each as a line with its place.
std::vector<std::string> notices_of(const Block& file, std::string_view file_name);

// What `read` makes of the file, or all its mistakes.
template <class Value>
Result<Value> read_text_format(const TextFile& file,
                               const std::function<Value(const Block&)>& read) {
    std::optional<Value> value;
    const auto mistakes = find_mistakes(file, [&](const Block& block) { value = read(block); });
    if (mistakes) return *mistakes;
    return std::move(*value);
}

}  // namespace wavetank
