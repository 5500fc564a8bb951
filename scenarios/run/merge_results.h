// Reads what several machines have found, each with its part of the seeds (`run --shard`,
// `--json`).
#pragma once

#include <string>

#include "core/base/result.h"
#include "reports/session.h"

namespace wavetank {

// The runs of all files FOLDER/*.json. A run that is in several files counts once, because a part
// may have been made twice. The real time is that of the slowest part.
// An error if a part is the result of another build, system or scenario text than `wanted`,
// or has checked less.
Result<Session> merge_results(const std::string& folder, const Session& wanted);

}  // namespace wavetank
