// Reads what several machines have found, each with its part of the seeds (`run --shard`,
// `--json`).
#pragma once

#include <functional>
#include <string>

#include "core/base/result.h"
#include "reports/session.h"

namespace wavetank {

// Passes the runs of all files FOLDER/*.json to `take`, one by one. A run that is in several files
// counts once, because a part may have been made twice. The result has the coverage probes, and the
// real time of the slowest part; its program_digest is 0 unless all have the wanted one. An error
// if a part is the result of another build, system or scenario text than `wanted`, or has checked
// less.
Result<Session> merge_results(const std::string& folder, const Session& wanted,
                              const std::function<void(RunEntry)>& take);

}  // namespace wavetank
