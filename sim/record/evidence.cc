#include "sim/record/evidence.h"

#include <tuple>

namespace wavetank {

void CheckEvidence::add(const CheckEvidence& other) {
    if (other.rounds == 0) return;
    const bool is_first = rounds == 0;
    const auto join = [&](ValueRange& own, ValueRange others) {
        if (is_first) own = others;
        own.add(others);
    };
    for (const auto range : kEvidenceRanges) join(this->*range, other.*range);
    for (std::size_t kind = 0; kind < kCauseKinds; ++kind) join(causes[kind], other.causes[kind]);
    for (std::size_t kind = 0; kind < kInForceKinds; ++kind)
        join(time_in_force[kind], other.time_in_force[kind]);
    in_force = is_first ? other.in_force : in_force & other.in_force;
    ever_in_force |= other.ever_in_force;
    if (is_first) remark = other.remark;
    if (remark != other.remark) remark.clear();
    if (other.margin &&
        (!margin || std::tie(other.margin, other.nearest_seed) < std::tie(margin, nearest_seed))) {
        margin = other.margin;
        nearest_seed = other.nearest_seed;
    }
    rounds += other.rounds;
}

CheckEvidence& TimelineEvidence::check(uint64_t number) {
    const auto place = std::ranges::lower_bound(checks, number, {}, &CheckEvidence::number);
    const bool is_there = place != checks.end() && place->number == number;
    return is_there ? *place : *checks.insert(place, {.number = number});
}

void TimelineEvidence::add(const TimelineEvidence& other) {
    for (const CheckEvidence& each : other.checks) {
        CheckEvidence& own = check(each.number);
        if (own.rounds > 0) {
            own.add(each);
        } else {
            own = each;
            own.idle_rounds.clear();
        }
    }
}

std::string remark_key_of(const CheckEvidence& check) {
    return "check." + std::to_string(check.number);
}

}  // namespace wavetank
