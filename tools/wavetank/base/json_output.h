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
    row::option(option::kJson, "FILE", "also write the result as JSON; - prints only that");

// Runs `command`, and writes the text that it has left in `json`, or else its exit code. `json` is
// null without --json. An error if the option names a file that has something other than JSON.
using JsonCommand = std::function<Result<int>(const Program& program, std::string* json)>;
Result<int> run_with_json(const Program& program, const Arguments& given,
                          const JsonCommand& command);

// For `run` and `check-history`, whose --json was released with "-" as an ordinary file name.
void warn_of_json_named_dash(const Program& program, const Arguments& given);

}  // namespace wavetank
