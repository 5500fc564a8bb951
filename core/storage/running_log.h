// Reads and verifies the files of a log while their server may write to them.
//
// A plain read can see damage where there is none, in two ways:
// - It passes the end of the log, and then finds a batch that was written in the meantime. So each
//   further read ends at the newest batch that an earlier one has seen. All batches before that one
//   are complete.
// - The server frees a file and uses it again before it is read. Files are freed after a snapshot.
//   So damage is only certain if it is found again and the snapshot is still the same.
#pragma once

#include <functional>

#include "core/base/result.h"
#include "core/storage/files/file_directory.h"
#include "core/storage/log_recovery.h"
#include "core/storage/stored_state.h"

namespace wavetank {

struct RunningLog {
    LogContent content;  // as it was at some time during the call, or its damage
    StoredState state;   // the database's record that belongs to this content
};
// `present_state` must read the newest state record from the database each time. Returns an error
// if the files cannot be read, if the log is no longer in files, or if snapshots come so often that
// damage is never certain.
Result<RunningLog> read_running_log(FileDirectory& directory,
                                    const std::function<Result<StoredState>()>& present_state);

}  // namespace wavetank
