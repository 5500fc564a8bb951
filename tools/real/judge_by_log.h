// Judges the clients of any application, without a model of it. The log of a server has all
// commands in their order. The application alone, fed with this log, is the specification:
//
//   - It comes to the state that the servers have.
//   - Each acknowledged command was carried out once, and no command twice.
//   - Its replies are those that the clients got, in an order that respects real time
//     (sim/check/clients/replies.h).
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/application/machine.h"
#include "core/base/result.h"
#include "core/raft/entry.h"
#include "sim/observe/findings.h"
#include "sim/record/history.h"

namespace wavetank {

// The entries 1 to `upto` of a server, which may be running. `data` is its folder. An error if some
// are missing, because a snapshot has replaced them.
Result<std::vector<Entry>> read_log(const std::string& data, LogIndex upto);

// `digest` is that of the server after these entries.
void judge_by_log(MakeMachine machine, const std::vector<Entry>& log, uint64_t digest,
                  const std::vector<Operation>& history, Findings& findings);

}  // namespace wavetank
