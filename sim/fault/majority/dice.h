// The random choices of the rounds (rounds.h), in the order in which they are made.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <set>

#include "core/base/check.h"
#include "core/base/time.h"
#include "sim/kernel/chance.h"

namespace wavetank {

using ServerGroup = std::set<uint32_t>;  // positions

class RoundDice {
 public:
    // `chance` must outlive this object.
    explicit RoundDice(const Chance& chance) : chance_(chance) {}

    uint64_t below(uint64_t limit) {
        return wavetank::below(chance_.draw(ChanceKind::MajorityRound, 0, draws_++), limit);
    }
    bool happens(uint64_t percent) { return below(100) < percent; }
    uint64_t one_of(std::initializer_list<uint64_t> values) {
        return values.begin()[below(values.size())];
    }
    uint32_t any_of(const ServerGroup& group) {
        CHECK(!group.empty());
        return *std::next(group.begin(), static_cast<std::ptrdiff_t>(below(group.size())));
    }
    Duration up_to(Duration most) {
        return Duration{static_cast<int64_t>(below(static_cast<uint64_t>(most.nanos) + 1))};
    }

 private:
    const Chance& chance_;
    uint64_t draws_ = 0;
};

}  // namespace wavetank
