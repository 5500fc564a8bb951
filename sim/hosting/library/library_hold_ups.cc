// The goroutines that a library's kit holds up, and what their server does meanwhile.
#include <fmt/format.h>

#include "core/base/text.h"
#include "sim/hosting/library/library_server.h"
#include "sim/world/world.h"

namespace wavetank {

void LibraryServer::offer_hold_ups() {
    if (library_->hold_ups == nullptr) return;
    if (const std::optional<HoldUps>& asked = world_.hold_ups()) {
        entry_of_hold_ups();
        cluster_->hold_ups = {
            .places = 0,
            .longest = asked->longest.nanos,
            .begin =
                [](wt_host* host, uint64_t number, const char* where, int is_gap) {
                    static_cast<Host*>(host)->server->begin_hold_up(number, where, is_gap != 0);
                },
            .end = [](wt_host* host,
                      uint64_t number) { static_cast<Host*>(host)->server->end_hold_up(number); },
            .places_max = asked->places_max,
            .after_unlocks = asked->after_unlocks ? 1 : 0};
    }
    update_hold_ups();
    library_->hold_ups(&cluster_->hold_ups);
}

void LibraryServer::update_hold_ups() {
    const std::optional<HoldUps>& asked = world_.hold_ups();
    cluster_->hold_ups.places = asked && !asked->after_first_write ? asked->places.parts() : 0;
    if (!asked) cluster_->hold_ups.places_max = 0;
}

Requirements::Entry& LibraryServer::entry_of_hold_ups() {
    return world_.requirements().enter({RequirementKind::OfSetting, 0}, "hold_ups", [] {
        return "no goroutine was held up; name the Raft's packages in wavetank.HoldUpPackages";
    });
}

void LibraryServer::begin_hold_up(uint64_t number, const char* where, bool is_gap) {
    if (has_ended_) return;
    entry_of_hold_ups().meet();
    const HoldUp& held = held_[number] = {world_.tracing() ? printable(where) : "", is_gap,
                                          world_.now(), std::nullopt, received_};
    if (world_.tracing()) trace(TraceKind::Wake, "a goroutine is held up " + held.where);
}

void LibraryServer::end_hold_up(uint64_t number) {
    const auto ended = held_.extract(number);
    if (ended.empty() || !world_.tracing()) return;
    const HoldUp& held = ended.mapped();
    const wt_state before = held.before.value_or(latest_);
    std::string meanwhile = changes_between(before, latest_);
    if (const uint64_t messages = received_ - held.received; meanwhile.empty() && messages > 0)
        meanwhile = fmt::format("it receives {}", counted(messages, "message", "messages"));
    World::TraceLine line{TraceKind::Wake, node_.id(), {}};
    line.topic = held.is_gap ? TraceTopic::HeldUpInGap : TraceTopic::HeldUp;
    if (!meanwhile.empty() || held.is_gap) line.gist = held.where;
    if (latest_.term != before.term || latest_.role != before.role) line.fault = FaultKind::Stall;
    world_.trace(std::move(line),
                 fmt::format("continues a goroutine that was held up for {} {}{}{}",
                             rounded(world_.now() - held.since), held.where,
                             meanwhile.empty() ? "" : "; meanwhile: ", meanwhile));
}

}  // namespace wavetank
