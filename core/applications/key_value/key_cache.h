// KeyCache: remembers where the pairs of a map are, by the hashes of their keys. A search in the
// map compares ten keys or more; this compares one. It may forget any pair, so it is no part of the
// state, and keys with equal hashes cost no more than a search in the map.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

namespace wavetank {

template <class Pair>
class KeyCache {
 public:
    KeyCache() = default;
    ~KeyCache() = default;
    // The pairs of a copied map are elsewhere, and those of a moved one stay where they are.
    KeyCache(const KeyCache& /*other*/) {}
    KeyCache& operator=(const KeyCache& other) {
        if (&other != this) slots_.clear();
        return *this;
    }
    KeyCache(KeyCache&&) noexcept = default;
    KeyCache& operator=(KeyCache&&) noexcept = default;

    // Null if it is not known here.
    Pair* find(uint64_t hash, std::string_view key) const {
        if (slots_.empty()) return nullptr;
        for (const std::size_t at : {place_of(hash), place_of(hash) ^ 1}) {
            const Slot& slot = slots_[at];
            if (slot.hash == hash && slot.pair != nullptr && slot.pair->first == key)
                return slot.pair;
        }
        return nullptr;
    }
    void prefetch(uint64_t hash) const {
        if (!slots_.empty()) __builtin_prefetch(&slots_[place_of(hash)]);
    }
    // Requires that `find` does not know it. `pairs`: the size of the map.
    void remember(uint64_t hash, Pair* pair, std::size_t pairs) {
        const std::size_t wanted = std::min(std::bit_ceil(pairs) * kSlotsPerPair, kSlotsMax);
        if (slots_.size() < wanted) slots_.assign(wanted, Slot{});
        const std::size_t at = place_of(hash);
        slots_[slots_[at].pair == nullptr ? at : at ^ 1] = {hash, pair};
    }
    // Call this before the pair is erased.
    void forget(uint64_t hash, const Pair* pair) {
        if (slots_.empty()) return;
        for (const std::size_t at : {place_of(hash), place_of(hash) ^ 1}) {
            if (slots_[at].pair == pair) slots_[at] = {};
        }
    }

 private:
    static constexpr std::size_t kSlotsPerPair = 4;
    static constexpr std::size_t kSlotsMax = std::size_t{1} << 19;
    struct Slot {
        uint64_t hash = 0;
        Pair* pair = nullptr;
    };
    std::size_t place_of(uint64_t hash) const { return hash & (slots_.size() - 1); }

    std::vector<Slot> slots_;  // a power of two, or none
};

}  // namespace wavetank
