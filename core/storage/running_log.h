// Reads and verifies the files of a log while their server may write to them.
//
// A plain read can see damage where there is none, in two ways:
// - It passes the end of the log, and then finds a batch that was written in the meantime. So each
//   further read ends at the newest batch that an earlier one has seen. All batches before that one
//   are complete.
// - The server frees a file and uses it again before it is read. This needs a new snapshot. So a
//   read proves nothing if the snapshot has changed.
#pragma once

#include <functional>

#include "core/base/result.h"
#include "core/storage/file_directory.h"
#include "core/storage/log_recovery.h"
#include "core/storage/stored_state.h"

namespace wavetank {

// Returns the log as it was at some time during the call, or its damage. `present_state` must read
// the newest state record from the database each time. Returns an error if the files cannot be
// read, or if new snapshots come so often that there is no verdict.
Result<LogContent> read_running_log(FileDirectory& directory,
                                    const std::function<Result<StoredState>()>& present_state);

}  // namespace wavetank
