// `--json FILE` for a command that prints its result. The JSON goes to the file in addition to the
// text, or, if FILE is "-", to standard output in place of the text.
#pragma once

#include <functional>
#include <string>

#include "tools/wavetank/base/command_table.h"

namespace wavetank {

// The value of "version" in the JSON of `list`, `check`, `hunt`, `inspect`, `client`, `cluster`.
inline constexpr int kCommandJsonVersion = 1;

inline constexpr CommandRow kJsonRow =
    row::output(option::kJson, "also write the result as JSON; - prints only that");

// A table of `measure` or `bench` may be a baseline that cannot be measured again. So until a whole
// new table has taken its place, it has a copy with this ending, and perhaps a number.
inline constexpr const char* kKeptTableEnding = ".earlier";

// Runs `command`, and writes the text that it has left in `json`, or else its exit code. `json` is
// null without --json.
using JsonCommand = std::function<Result<int>(const Program& program, std::string* json)>;
Result<int> run_with_json(const Program& program, const Arguments& given,
                          const JsonCommand& command);

// Whether --json names standard output.
bool prints_only_json(const Arguments& given);
// For such a command whose JSON may be larger than the memory. It calls `json_out` for the stream
// to write it to. If it does not, its exit code is printed.
using JsonOut = std::function<std::ostream&()>;
using StreamingCommand =
    std::function<Result<int>(const Program& program, const JsonOut& json_out)>;
Result<int> run_without_text(const Program& program, const StreamingCommand& command);

}  // namespace wavetank
