// `--json FILE` for a command that prints its result. The JSON goes to the file in addition to the
// text, or, if FILE is "-", to standard output in place of the text.
#pragma once

#include <functional>
#include <string>

#include "tools/wavetank/base/command_table.h"

namespace wavetank {

// The value of "version" in the JSON of `list`, `check`, `hunt`, `inspect`, `client`, `cluster`.
inline constexpr int kCommandJsonVersion = 1;

// A FileGuard. A user who takes --json for a flag would otherwise lose the input that follows it.
const char* unless_json(const std::string& path);
inline constexpr CommandRow kJsonRow =
    row::output(option::kJson, "also write the result as JSON; - prints only that", unless_json);

// Runs `command`, and writes the text that it has left in `json`, or else its exit code. `json` is
// null without --json.
using JsonCommand = std::function<Result<int>(const Program& program, std::string* json)>;
Result<int> run_with_json(const Program& program, const Arguments& given,
                          const JsonCommand& command);

// For `run`, whose --json was released with "-" as an ordinary file name.
void warn_of_json_named_dash(const Program& program, const Arguments& given);

}  // namespace wavetank
