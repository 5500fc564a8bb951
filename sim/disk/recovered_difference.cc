// Comparisons part by part, and the words for a state.
#include "sim/disk/recovered_difference.h"

#include <fmt/format.h>

namespace wavetank {

bool same(const Recovered& a, const Recovered& b) {
    return differing_parts({.found = a, .written = b}).empty();
}

std::optional<LogIndex> changed_entry(const FoundAndWritten& states) {
    const Recovered& found = states.found;
    const Recovered& written = states.written;
    for (std::size_t i = 0; i < found.entries.size(); ++i) {
        const LogIndex index = found.base.index.plus(i + 1);
        if (index <= written.base.index) continue;
        const uint64_t place = index.value() - written.base.index.value() - 1;
        if (place >= written.entries.size()) break;
        const Entry& was = written.entries[place];
        const Entry& now = found.entries[i];
        if (now.term != was.term) continue;
        // Compares digests, which are computed from the data that was read.
        if (now.kind != was.kind || now.payload.digest() != was.payload.digest()) return index;
    }
    return std::nullopt;
}

std::string differing_parts(const FoundAndWritten& states) {
    const Recovered& a = states.found;
    const Recovered& b = states.written;
    std::string parts;
    const auto compare = [&parts](bool equal, const char* name) {
        if (!equal) parts.append(parts.empty() ? "" : ", ").append(name);
    };
    compare(a.configuration == b.configuration, "initial configuration");
    compare(a.hard_state == b.hard_state, "term or vote");
    compare(a.base == b.base && a.entries == b.entries, "log");
    compare(a.snapshot == b.snapshot, "snapshot");
    compare(a.partial == b.partial, "unfinished snapshot");
    return parts;
}

std::string words_of_state(const Recovered& state) {
    const HardState& hard = state.hard_state;
    std::string words = fmt::format("term {}, ", hard.current_term.value());
    words += hard.voted_for ? fmt::format("vote for server {}", hard.voted_for.value()) : "no vote";
    const uint64_t base = state.base.index.value();
    if (state.entries.empty()) {
        words += fmt::format(", no entries after {}", base);
    } else {
        words += fmt::format(", entries {} to {}, the last of term {}", base + 1,
                             base + state.entries.size(), state.entries.back().term.value());
    }
    if (state.snapshot) words += fmt::format(", snapshot at {}", state.snapshot->index().value());
    if (state.partial) {
        words += fmt::format(", {} bytes of the snapshot at {}", state.partial->bytes,
                             state.partial->meta.index().value());
    }
    return words;
}

}  // namespace wavetank
