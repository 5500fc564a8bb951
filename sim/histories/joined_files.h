// Histories that were joined from several files, with `cat` for example. Without stamps, nobody
// knows how such parts lay in time, so a verdict must hold however they overlap.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/histories/read_history.h"

namespace wavetank {

struct JoinedFiles {
    std::string sign;                  // the first one, with its line
    std::vector<std::size_t> part_of;  // by operation; the initial ones are in part 0
};

// There are two signs: a byte order mark at the beginning of a later line, and a place that no
// process and no operation spans. Stamps on both sides refute them. Requires that `history` was
// read from `text`, and has the order of its lines.
std::optional<JoinedFiles> find_joined_files(const RecordedHistory& history, std::string_view text);

// False if the order of the parts cannot matter: each key has only one part, or nobody changes it,
// or nobody looks at it.
bool have_a_common_value(const RecordedHistory& history, const JoinedFiles& joined);

// The operations with the key of `operation`. Its part keeps its order, and all others overlap
// everything. If these are not linearizable, no order of the parts is.
std::vector<KvOperation> with_other_parts_overlapping(const RecordedHistory& history,
                                                      const JoinedFiles& joined,
                                                      std::size_t operation);

}  // namespace wavetank
