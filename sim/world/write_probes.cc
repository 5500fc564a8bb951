// Looks at the writes that are left when one ends, and at those that a crash meets.
#include "sim/world/write_probes.h"

#include <algorithm>

#include "core/base/sometimes.h"

namespace wavetank {

std::ptrdiff_t WriteProbes::waiting_with(bool Parts::*part) const {
    return std::count_if(waiting_.begin(), waiting_.end(),
                         [part](const Parts& write) { return write.*part; });
}

const WriteProbes::Parts& WriteProbes::on_write(const Write& write) {
    Parts& parts = waiting_.emplace_back();
    parts.hard_state = write.hard_state.has_value();
    parts.truncation = write.truncate_from.has_value();
    parts.snapshot = write.snapshot.has_value();
    parts.entries = !write.append.empty();
    for (const EntryRange& range : write.append) {
        for (uint32_t i = 0; i < range.size(); ++i) {
            parts.configuration |= range[i].kind == EntryKind::Configuration;
        }
    }
    if (write.hard_state) {
        const HardState& state = *write.hard_state;
        if (state.voted_for) SOMETIMES("a server writes a vote");
        if (!state.voted_for) SOMETIMES("a server writes a term without a vote");
        if (state.joined) SOMETIMES("a server writes that it has joined");
        if (state.put_back) SOMETIMES("a server writes that its disk was put back");
    }
    if (parts.configuration) SOMETIMES("a server writes a configuration");
    if (parts.snapshot) SOMETIMES("a server writes a snapshot");
    if (!parts.snapshot && !write.pieces.empty()) SOMETIMES("a server writes a part of a snapshot");
    return parts;
}

void WriteProbes::on_durable(std::size_t count) {
    waiting_.erase(waiting_.begin(), waiting_.begin() + static_cast<std::ptrdiff_t>(count));
    const auto is_rare = [](const Parts& write) {
        return write.hard_state || write.truncation || write.configuration;
    };
    if (std::ranges::none_of(waiting_, is_rare)) return;
    if (waiting_with(&Parts::hard_state) > 1)
        SOMETIMES("a write ends while two later terms or votes wait");
    if (waiting_with(&Parts::truncation) > 0)
        SOMETIMES("a write ends while a later truncation waits");
    if (waiting_with(&Parts::configuration) > 1)
        SOMETIMES("a write ends while two later configurations wait");
}

void WriteProbes::on_crash() {
    for (const Parts& write : waiting_) {
        if (write.truncation && write.hard_state)
            SOMETIMES("a crash meets a write of a term and a truncation");
        if (write.snapshot && write.entries)
            SOMETIMES("a crash meets a write of a snapshot and entries");
    }
    waiting_.clear();
}

}  // namespace wavetank
