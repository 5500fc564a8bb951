// The commands `backup`, `restore` and `recover`, for an application that keeps data beside its
// replicated state.
#pragma once

#include <string>

#include "tools/wavetank/base/subcommand.h"
#include "tools/wavetank/cluster/cluster_backup.h"

namespace wavetank {

Result<int> backup_with(const Program& program, const Arguments& given, const DataBeside& beside);
Result<int> restore_with(const Program& program, const Arguments& given, const DataBeside& beside);
Result<int> recover_with(const Program& program, const Arguments& given, const DataBeside& beside);

// Verifies and describes a backup, and returns the exit code.
int inspect_backup(const Program& program, const std::string& path);

}  // namespace wavetank
