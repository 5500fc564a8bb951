// Starts and ends faults, and applies the remaining ones.
#include "sim/fault/ongoing_faults.h"

#include <algorithm>

namespace wavetank {
namespace {

void trace_link(World& world, Network::Direction link) {
    TraceSink* sink = world.trace_sink();
    if (sink == nullptr) return;
    const auto id = [&](uint32_t end) { return ServerId(end < world.servers() ? end + 1 : 0); };
    LinkState state = world.network().is_clogged(link) ? LinkState::Clogged : LinkState::Open;
    if (world.network().is_cut(link)) state = LinkState::Cut;
    sink->on_link(id(link.from), id(link.to), state);
}

}  // namespace

OngoingFaults::Fault OngoingFaults::begin(Place place, Effect effect) {
    std::vector<Ongoing>& here = ongoing_[place];
    if (last_number_ == 0) first_began_ = world_.now();
    here.push_back({++last_number_, std::move(effect)});
    settle(place, here);
    return {place, last_number_};
}

std::vector<OngoingFaults::Fault> OngoingFaults::begun_after(uint64_t number) const {
    std::vector<Fault> faults;
    for (const auto& [place, here] : ongoing_) {
        if (here.back().number > number) faults.push_back({place, here.back().number});
    }
    return faults;
}

bool OngoingFaults::is_ongoing(const Fault& fault) const {
    const auto found = ongoing_.find(fault.place);
    return found != ongoing_.end() &&
           std::ranges::binary_search(found->second, fault.number, {}, &Ongoing::number);
}

const OngoingFaults::Effect& OngoingFaults::effect_of(const Fault& fault) const {
    return std::ranges::find(ongoing_.at(fault.place), fault.number, &Ongoing::number)->effect;
}

bool OngoingFaults::end(const Fault& fault) {
    const auto found = ongoing_.find(fault.place);
    if (found == ongoing_.end()) return false;
    std::vector<Ongoing>& here = found->second;
    const auto same = [&](const Ongoing& ongoing) { return ongoing.number == fault.number; };
    if (std::erase_if(here, same) == 0) return false;
    const std::vector<Ongoing> left = here;
    if (left.empty()) ongoing_.erase(found);
    settle(fault.place, left);
    return true;
}

bool OngoingFaults::end_all(const Place& place) {
    if (ongoing_.erase(place) == 0) return false;
    settle(place, {});
    return true;
}

void OngoingFaults::settle(const Place& place, const std::vector<Ongoing>& left) {
    const bool any = !left.empty();
    const Network::Direction link{place.from, place.to};
    const uint32_t position = place.from;
    switch (place.kind) {
        case Kind::Down:
            if (!any && place == down(position)) world_.start(position);
            return;
        case Kind::Paused:
            if (place != paused(position)) return;
            any ? world_.pause(position) : world_.resume(position);
            return;
        case Kind::DiskStalled:
            any ? world_.stall_disk(position) : world_.release_disk(position);
            return;
        case Kind::DiskDisturbed:
            (void)world_.change_disk(position, {.kind = DiskChangeKind::Mend});
            for (const Ongoing& each : left)
                (void)world_.change_disk(position, std::get<DiskChange>(each.effect));
            return;
        case Kind::ClockFrozen:
            if (any == world_.node(position).clock().frozen()) return;
            any ? world_.freeze_clock(position) : world_.unfreeze_clock(position);
            return;
        case Kind::ClockDrifts: {
            const int64_t drift = any ? std::get<int64_t>(left.back().effect)
                                      : world_.node(position).standing_drift_ppm();
            world_.change_clock(position, Duration{}, &drift);
            return;
        }
        case Kind::LinkCut:
            if (any == world_.network().is_cut(link)) return;
            any ? world_.network().cut(link) : world_.network().restore(link);
            return trace_link(world_, link);
        case Kind::LinkClogged:
            any ? world_.network().clog(link) : world_.release(link);
            return trace_link(world_, link);
        case Kind::LinkQuality:
            if (any) {
                world_.network().override_quality(link, std::get<LinkQuality>(left.back().effect));
            } else {
                world_.network().reset_quality(link);
            }
            return;
    }
}

OngoingFaults::Fault OngoingFaults::crash(uint32_t position, CrashMoment moment) {
    const Place place = down(position);
    if (!world_.node(position).running()) {
        return ongoing_.contains(place) ? begin(place, moment) : Fault{};
    }
    if (moment == CrashMoment::Now) {
        world_.crash(position);
    } else {
        world_.node(position).mark_for_crash();
    }
    return begin(place, moment);
}

bool OngoingFaults::restart(uint32_t position) {
    const bool was_down = !world_.node(position).running() || keep_down(position);
    ongoing_.erase(down(position));
    world_.start(position);
    return was_down;
}

void OngoingFaults::forget_crashes(uint32_t position) {
    ongoing_.erase(down(position));
    if (world_.node(position).marked_for_crash()) world_.crash(position);
}

OngoingFaults::Fault OngoingFaults::pause(uint32_t position) {
    return world_.node(position).running() ? begin(paused(position), {}) : Fault{};
}

bool OngoingFaults::resume(uint32_t position) {
    return end_all(paused(position));
}

OngoingFaults::Fault OngoingFaults::stall_disk(uint32_t position) {
    return begin({Kind::DiskStalled, position}, {});
}

bool OngoingFaults::release_disk(uint32_t position) {
    return end_all({Kind::DiskStalled, position});
}

OngoingFaults::Fault OngoingFaults::disturb_disk(uint32_t position, const DiskChange& change) {
    DiskChange named = change;
    named.errors.fault = last_number_ + 1;  // `settle` may apply it several times
    return begin({Kind::DiskDisturbed, position}, named);
}

bool OngoingFaults::mend_disk(uint32_t position) {
    return end_all({Kind::DiskDisturbed, position});
}

OngoingFaults::Fault OngoingFaults::freeze_clock(uint32_t position) {
    return begin({Kind::ClockFrozen, position}, {});
}

OngoingFaults::Fault OngoingFaults::drift_clock(uint32_t position, int64_t drift_ppm) {
    return begin({Kind::ClockDrifts, position}, drift_ppm);
}

void OngoingFaults::end_clock_faults() {
    const int64_t no_drift = 0;
    for (uint32_t position = 0; position < world_.servers(); ++position) {
        end_all({Kind::ClockFrozen, position});
        ongoing_.erase({Kind::ClockDrifts, position});
        world_.change_clock(position, Duration{}, &no_drift);
    }
}

void OngoingFaults::heal_links() {
    const auto first = ongoing_.lower_bound({Kind::LinkCut});
    std::vector<Place> links;
    for (auto each = first; each != ongoing_.end(); ++each) links.push_back(each->first);
    for (const Place& link : links) end_all(link);
}

}  // namespace wavetank
