// The options that describe an executable under test (docs/executables.md): --exec and its kin.
#pragma once

#include "sim/hosting/executable.h"
#include "tools/wavetank/base/command_table.h"

namespace wavetank {

// Without --exec, it has only what is added to the executables of scenario files.
Result<Executable> read_executable(const Arguments& given);

// For the commands other than `run`, which explains them.
inline constexpr CommandRow kExecutableRows[] = {
    row::as_for_run(option::kExec),       row::as_for_run(option::kClient),
    row::as_for_run(option::kClientExec), row::as_for_run(option::kHttp),
    row::as_for_run(option::kStatus),     row::as_for_run(option::kRead),
    row::as_for_run(option::kSetup),      row::as_for_run(option::kWorkload),
    row::as_for_run(option::kFault),      row::as_for_run(option::kCheck)};
inline constexpr CommandTable kExecutableOptions{.rows = kExecutableRows};

}  // namespace wavetank
