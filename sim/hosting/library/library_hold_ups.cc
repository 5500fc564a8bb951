#include "sim/hosting/library/library_hold_ups.h"

#include <fmt/format.h>

#include "core/base/text.h"
#include "sim/hosting/library/library_words.h"

namespace wavetank {

void LibraryHoldUps::offer(decltype(wt_hold_ups::begin) to_begin,
                           decltype(wt_hold_ups::end) to_end) {
    if (start_.library->hold_ups == nullptr) return;
    if (const std::optional<HoldUps>& asked = world_.hold_ups()) {
        requirement();
        offer_ = {.places = 0,
                  .longest = asked->longest.nanos,
                  .begin = to_begin,
                  .end = to_end,
                  .places_max = asked->places_max,
                  .after_unlocks = asked->after_unlocks ? 1 : 0};
    }
    update_offer();
    start_.library->hold_ups(&offer_);
}

void LibraryHoldUps::update_offer() {
    const std::optional<HoldUps>& asked = world_.hold_ups();
    offer_.places = asked && !asked->after_first_write ? asked->places.parts() : 0;
    if (!asked) offer_.places_max = 0;
}

Requirements::Entry& LibraryHoldUps::requirement() {
    return world_.requirements().enter({RequirementKind::OfSetting, 0}, "hold_ups", [] {
        return "no goroutine was held up; name the Raft's packages in wavetank.HoldUpPackages";
    });
}

void LibraryHoldUps::begin(uint64_t number, const char* where, bool is_gap) {
    if (start_.has_ended) return;
    requirement().meet();
    const HoldUp& held = held_[number] = {world_.tracing() ? printable(where) : "", is_gap,
                                          world_.now(), std::nullopt, received_};
    if (world_.tracing())
        world_.trace({TraceKind::Wake, ServerId(start_.id), {}},
                     "a goroutine is held up " + held.where);
}

void LibraryHoldUps::end(uint64_t number, const wt_state& now) {
    const auto ended = held_.extract(number);
    if (ended.empty() || !world_.tracing()) return;
    const HoldUp& held = ended.mapped();
    const wt_state before = held.before.value_or(now);
    std::string meanwhile = changes_between(before, now, can_);
    if (const uint64_t messages = received_ - held.received; meanwhile.empty() && messages > 0)
        meanwhile = fmt::format("it receives {}", counted(messages, "message", "messages"));
    World::TraceLine line{TraceKind::Wake, ServerId(start_.id), {}};
    line.topic = held.is_gap ? TraceTopic::HeldUpInGap : TraceTopic::HeldUp;
    if (!meanwhile.empty() || held.is_gap) line.gist = held.where;
    if (now.term != before.term || now.role != before.role) line.fault = FaultKind::Stall;
    world_.trace(std::move(line),
                 fmt::format("continues a goroutine that was held up for {} {}{}{}",
                             rounded(world_.now() - held.since), held.where,
                             meanwhile.empty() ? "" : "; meanwhile: ", meanwhile));
}

}  // namespace wavetank
