// Compares the state that a storage has found with the state that was written to it.
#pragma once

#include <optional>
#include <string>

#include "core/raft/durable.h"

namespace wavetank {

bool same(const Recovered& a, const Recovered& b);

struct FoundAndWritten {
    const Recovered& found;
    const Recovered& written;
};
// The first entry that differs from the written one with the same index and term (paper 5.3: there
// is only one). A disk may be older than before, but no entry on it may have changed unnoticed.
std::optional<LogIndex> changed_entry(const FoundAndWritten& states);
// The parts that differ, for example "term or vote, log". Empty if the states are the same.
std::string differing_parts(const FoundAndWritten& states);
// For example "term 3, vote for server 2, entries 5 to 9, the last of term 3, snapshot at 4".
std::string words_of_state(const Recovered& state);

}  // namespace wavetank
