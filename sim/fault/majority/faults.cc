#include "sim/fault/majority/faults.h"

#include <ranges>
#include <utility>

namespace wavetank {

void RoundFaults::in_turn(std::function<bool()> act) {
    waiting_.push_back(std::move(act));
    if (!std::exchange(is_planned_, true))
        agenda_.at(world_.now() + nanoseconds(1), [this] { do_next(); });
}

void RoundFaults::do_next() {
    for (bool has_acted = false; !has_acted && !waiting_.empty();) {
        const std::function<bool()> act = std::move(waiting_.front());
        waiting_.pop_front();
        has_acted = act();
    }
    is_planned_ = !waiting_.empty();
    if (is_planned_) agenda_.at(world_.now() + nanoseconds(1), [this] { do_next(); });
}

void RoundFaults::begin(Place place, Action action) {
    in_turn([this, place, action = std::move(action)] {
        const auto [kind, position, other] = place;
        const bool needs_process = kind == Kind::Pause || kind == Kind::Crash;
        if (in_force_.contains(place) || (needs_process && !world_.node(position).running()))
            return false;
        in_force_[place] = drawn_.inject(action);
        return true;
    });
}

bool RoundFaults::end_now(Place place) {
    const auto fault = in_force_.extract(place);
    if (fault) fault.mapped()();
    return !fault.empty();
}

void RoundFaults::end(Place place) {
    in_turn([this, place] { return end_now(place); });
}

// It looks at the faults only in its turn, because earlier calls may still wait.
void RoundFaults::end_each(Kind kind) {
    in_turn([this, kind] {
        for (const auto& [place, end] : in_force_ | std::views::reverse) {
            if (std::get<Kind>(place) == kind)
                waiting_.emplace_front([this, place] { return end_now(place); });
        }
        return false;
    });
}

void RoundFaults::block(Network::Direction link, LinkChange change) {
    begin({Kind::Block, link.from, link.to},
          ChangeLinks{change, target_of({link.from}), target_of({link.to}), {}});
}

void RoundFaults::change_quality(Network::Direction link, const LinkQuality& quality) {
    begin({Kind::Quality, link.from, link.to},
          ChangeLinks{LinkChange::Quality, target_of({link.from}), target_of({link.to}), quality});
}

void RoundFaults::pause(uint32_t position) {
    begin({Kind::Pause, position, 0}, Pause{target_of({position})});
}

void RoundFaults::crash(uint32_t position, std::optional<CrashCause> cause) {
    begin({Kind::Crash, position, 0}, Crash{.target = target_of({position}), .cause = cause});
    resume(position);
}

void RoundFaults::restart(uint32_t position) {
    end({Kind::Crash, position, 0});
    in_turn([this, position] {
        if (world_.node(position).running()) return false;
        drawn_.inject(Restart{target_of({position})});
        return true;
    });
}

void RoundFaults::fail_next_sync(uint32_t position) {
    const DiskChange change{.kind = DiskChangeKind::Fail, .errors = {.sync = true, .only_call = 1}};
    begin({Kind::Disk, position, 0}, ChangeDisk{change, target_of({position})});
}

void RoundFaults::end_all() {
    for (const Kind kind : {Kind::Disk, Kind::Quality, Kind::Block, Kind::Pause}) end_each(kind);
    for (uint32_t position = 0; position < world_.servers(); ++position) restart(position);
}

}  // namespace wavetank
