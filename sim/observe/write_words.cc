// In the order in which a storage applies the parts.
#include "sim/observe/write_words.h"

#include <fmt/ranges.h>

#include "sim/observe/findings.h"

namespace wavetank {
namespace {

std::string entries_in_words(LogIndex first, LogIndex last) {
    return first == last ? phrase("entry {}", first) : phrase("entries {} to {}", first, last);
}

}  // namespace

std::string parts_of(const Write& write) {
    std::vector<std::string> parts;
    if (write.hard_state) {
        const ServerId vote = write.hard_state->voted_for;
        parts.push_back(phrase("term {}", write.hard_state->current_term));
        if (vote) parts.push_back(phrase("its vote for server {}", vote));
    }
    for (const SnapshotPiece& piece : write.pieces) {
        parts.push_back(phrase("a piece of the snapshot up to entry {}", piece.meta.index()));
    }
    if (write.snapshot) parts.push_back("the end of a snapshot");
    if (write.compaction) {
        parts.push_back(
            phrase("the removal of its log up to entry {}", write.compaction->base.index));
    }
    if (write.truncate_from) {
        parts.push_back(phrase("the removal of its entries from {} on", *write.truncate_from));
    }
    for (const EntryRange& range : write.append) {
        if (!range.empty())
            parts.push_back(entries_in_words(range.first_index(), range.last_index()));
    }
    return fmt::format("{}", fmt::join(parts, ", "));
}

}  // namespace wavetank
