// The commands `backup`, `restore` and `recover`, for an application that keeps data beside its
// replicated state.
#pragma once

#include <string>

#include "core/service/backups/cluster_backup.h"
#include "tools/wavetank/base/subcommand.h"

namespace wavetank {

Result<int> backup_with(const Program& program, const Arguments& given, const DataBeside& beside);
Result<int> restore_with(const Program& program, const Arguments& given, const DataBeside& beside);
Result<int> recover_with(const Program& program, const Arguments& given, const DataBeside& beside);

// Verifies and describes a backup, and returns the exit code.
int inspect_backup(const Program& program, const std::string& path, std::string* json);

}  // namespace wavetank
