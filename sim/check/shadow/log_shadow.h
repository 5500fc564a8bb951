// LogShadow: a log as an array of entry ids, from the first entry on. It stays complete when the
// server compacts its log: the removed entries are still known here.
#pragma once

#include <algorithm>
#include <vector>

#include "core/base/ids.h"
#include "sim/check/shadow/entry_tree.h"
#include "sim/check/shadow/index_places.h"

namespace wavetank {

class LogShadow {
 public:
    LogShadow() = default;
    // A log that ends with `id` at `index`. The entries before are not known.
    LogShadow(LogIndex index, EntryId id) : places_(index), ids_{EntryId(), id} { note_end(); }

    LogIndex last_index() const { return last_index_; }
    EntryId last() const { return last_; }
    // Zero at index 0, and for unknown entries. Requires index <= last_index().
    EntryId at(LogIndex index) const { return find(index); }
    // Zero after the end of the log.
    EntryId find(LogIndex index) const {
        const uint64_t place = places_.of_known(index);
        return knows(place) ? ids_[place] : EntryId();
    }
    // True if the log has `id` at `index`. Then all entries before it are equal, too.
    bool has(LogIndex index, EntryId id) const {
        const uint64_t place = places_.of_known(index);
        return knows(place) ? ids_[place] == id : !index && !id;
    }
    void push(EntryId id) {
        ids_.push_back(id);
        note_end();
    }
    // Does nothing if the log ends before `from`. Requires from >= 1.
    void truncate_from(LogIndex from) {
        const uint64_t place = places_.of(from);
        if (place < ids_.size()) ids_.resize(place);
        note_end();
    }

    // The last index up to which two logs agree. Both are paths in one tree, so they differ
    // everywhere after it.
    LogIndex agreement(const LogShadow& other) const {
        return places_.index_at(common_places(other));
    }
    // Becomes a copy of `other` up to `upto`. Requires upto <= other.last_index().
    void become(const LogShadow& other, LogIndex upto) {
        const uint64_t last = std::min(other.places_.of(upto), other.ids_.size() - 1);
        const uint64_t common = std::min(common_places(other), last);
        places_ = other.places_;
        ids_.resize(common + 1);
        ids_.insert(ids_.end(), other.ids_.begin() + static_cast<std::ptrdiff_t>(common + 1),
                    other.ids_.begin() + static_cast<std::ptrdiff_t>(last + 1));
        note_end();
    }

 private:
    // The first place has no entry.
    bool knows(uint64_t place) const { return place - 1 < entries_; }
    void note_end() {
        entries_ = ids_.size() - 1;
        last_index_ = places_.index_at(entries_);
        last_ = ids_.back();
    }
    uint64_t common_places(const LogShadow& other) const {
        uint64_t low = 0;
        uint64_t high = std::min(ids_.size(), other.ids_.size()) - 1;
        while (low < high) {
            const uint64_t middle = low + (high - low + 1) / 2;
            if (ids_[middle] == other.ids_[middle]) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    IndexPlaces places_;
    std::vector<EntryId> ids_ = {EntryId()};
    // They follow from `ids_`, but the oracles ask for them many times in each step.
    uint64_t entries_ = 0;
    LogIndex last_index_;
    EntryId last_;
};

}  // namespace wavetank
