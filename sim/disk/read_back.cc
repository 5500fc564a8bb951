#include "sim/disk/read_back.h"

#include <algorithm>

#include "core/base/hash.h"
#include "sim/observe/differences.h"
#include "sim/observe/findings.h"

namespace wavetank {
namespace {

std::string read_back(Store& store, const MemoryStorage& model, LogIndex first, LogIndex last) {
    while (first <= last) {
        const auto count = static_cast<uint32_t>(
            std::min<uint64_t>(last.value() - first.value() + 1,
                               LogChunk::kEntries - (first.value() - 1) % LogChunk::kEntries));
        const std::optional<EntryRange> read = store.read_entries(first, count);
        if (!read || read->size() != count || read->first_index() != first) {
            return phrase(
                "cannot read back the entries {} to {} while it runs; its log has {} to {}{}",
                first, first.plus(count - 1), model.base().index.next(), model.last_index(),
                store.damage() ? ": " + store.damage().value().message : "");
        }
        for (uint32_t i = 0; i < count; ++i, first = first.next()) {
            const Entry& found = (*read)[i];
            const Entry& written = model.entry_at(first);
            if (found.term != written.term || found.kind != written.kind ||
                found.time != written.time || found.payload.digest() != written.payload.digest()) {
                return phrase(
                           "reads back another entry {} (t{}) than it has written (t{}), while it "
                           "runs",
                           first, found.term, written.term) +
                       differences(found, written);
            }
        }
    }
    return "";
}

}  // namespace

std::string read_back_some(Store& store, const MemoryStorage& model, uint64_t bits) {
    const uint64_t size = model.last_index().value() - model.base().index.value();
    const uint64_t count = std::min(size, 1 + below(mix(bits, 1), 6));
    const uint64_t places[] = {0, size - count, below(mix(bits, 2), size - count + 1)};
    const LogIndex before = model.base().index.plus(places[below(mix(bits, 3), 3)]);
    return read_back(store, model, before.next(), before.plus(count));
}

std::string read_back_all(Store& store, const MemoryStorage& model) {
    return read_back(store, model, model.base().index.next(), model.last_index());
}

}  // namespace wavetank
