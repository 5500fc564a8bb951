#include "core/backup/saved_state.h"

#include <fmt/format.h>

namespace wavetank {
namespace {

Error cannot_load() {
    return Error{
        "this program cannot load the state: use the application, and the release, that wrote it"};
}

}  // namespace

std::optional<Error> load_saved(const SavedState& saved, ReplicatedState& state) {
    if (const auto other = other_application(state.machine(), saved.application, saved.origin)) {
        return Error{fmt::format(
            "the state belongs to the application {0}, and this program is {1}: use the program of "
            "{0}",
            *other, state.machine().application_name())};
    }
    if (!state.load(saved.data)) return cannot_load();
    return std::nullopt;
}

Result<SavedState> replay(const Recovered& disk, std::string_view snapshot, ReplicatedState& state,
                          const Replayed& replayed) {
    if (!disk.snapshot && disk.entries.empty()) {
        return Error{"the server has no data: its log is empty, and it has no snapshot"};
    }
    if (disk.snapshot && !state.load(snapshot)) return cannot_load();
    const LogIndex contained = disk.snapshot ? disk.snapshot->index() : LogIndex();
    SavedState saved{.application = state.machine().chosen_name(), .last = disk.base};
    for (const Entry& entry : disk.entries) {
        saved.last = {saved.last.index.next(), entry.term, chain_entry(saved.last.chain, entry),
                      entry.clock()};
        if (saved.last.index <= contained) continue;
        const bool executed = state.apply(saved.last.index, entry);
        if (replayed) replayed(saved.last.index, entry, executed);
    }
    state.freeze();
    while (!state.save_some(saved.data, std::size_t{1} << 20)) continue;
    return saved;
}

}  // namespace wavetank
