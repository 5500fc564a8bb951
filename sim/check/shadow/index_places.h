// IndexPlaces: maps log indexes to positions in an array. A cluster may begin with a snapshot of
// entries that were never observed. The entries before the last one of them have no position, so
// they take no memory.
#pragma once

#include <cstdint>

#include "core/base/ids.h"

namespace wavetank {

class IndexPlaces {
 public:
    static constexpr uint64_t kNone = UINT64_MAX;

    IndexPlaces() = default;
    // `first` is the index of the first known entry. Requires first >= 1.
    explicit IndexPlaces(LogIndex first) : unknown_(first.value() - 1) {}

    // 0 for index 0, 1 for the first known entry, and so on; kNone for an entry before that.
    uint64_t of(LogIndex index) const {
        if (has(index)) return index.value() - unknown_;
        return index ? kNone : 0;
    }
    // The same if `has(index)`. Otherwise it is 0, or beyond the end of any array.
    uint64_t of_known(LogIndex index) const { return index.value() - unknown_; }
    // True for the indexes of entries that have a position.
    bool has(LogIndex index) const { return index.value() > unknown_; }
    // The inverse of `of`.
    LogIndex index_at(uint64_t place) const { return LogIndex(place == 0 ? 0 : place + unknown_); }

 private:
    uint64_t unknown_ = 0;  // number of entries without a position
};

}  // namespace wavetank
