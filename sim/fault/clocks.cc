// Clock faults: jumps, drift, stopped clocks, and repeated jumps back and forth.
#include <algorithm>

#include "core/base/check.h"
#include "sim/fault/fault_log.h"
#include "sim/fault/faults.h"

namespace wavetank {
namespace {

// Different from the numbers of ongoing faults.
uint64_t logged_strobe(std::size_t number) {
    return ~uint64_t{number};
}

}  // namespace

void Faults::carry_out(const ChangeClock& change) {
    const auto targets = resolve(change.target);
    trace({FaultEvent::ChangeClock}, "clock change of", targets);
    for (const uint32_t position : targets) {
        if (change.step) world_.change_clock(position, *change.step, nullptr);
        if (change.drift_ppm) {
            end_after(change.drift_for, {ongoing_.drift_clock(position, *change.drift_ppm)});
        }
        if (change.freeze_for) end_after(change.freeze_for, {ongoing_.freeze_clock(position)});
        if (change.strobe) {
            agenda_.at(world_.now() + change.strobe->lasts,
                       strobe_clock(position, {change.strobe->by, change.strobe->every}));
        }
    }
}

void Faults::carry_out(const StartCampaign& campaign) {
    std::vector<uint32_t> targets = resolve(campaign.target);
    trace({FaultEvent::Campaign}, "the election timer fires on", targets);
    std::erase_if(targets, [&](uint32_t position) {
        const char* why_not = campaigns_.why_not(position);
        if (why_not != nullptr)
            report(campaign.target, server_words({position}) + " cannot campaign: " + why_not);
        return why_not != nullptr;
    });
    if (!targets.empty()) campaigns_.begin(targets);
}

std::function<void()> Faults::strobe_clock(uint32_t position, Jumps jumps) {
    CHECK(jumps.every > Duration{});
    const std::size_t number = strobes_.size();
    strobes_.push_back({position, jumps});
    if (ongoing_.log() != nullptr) {
        const ChangeClock::Strobe strobe{jumps.by, jumps.every, {}};
        ongoing_.log()->begin(world_.now(),
                              ChangeClock{.target = target_of({position}), .strobe = strobe},
                              logged_strobe(number));
    }
    jump(number);
    return [this, number] { end_strobe(number); };
}

void Faults::jump(std::size_t number) {
    Strobe& strobe = strobes_[number];
    if (strobe.over) return;
    strobe.forth = !strobe.forth;
    const Duration by = strobe.forth ? strobe.jumps.by : strobe.jumps.by * -1;
    world_.change_clock(strobe.position, by, nullptr);
    agenda_.at(world_.now() + strobe.jumps.every, [this, number] { jump(number); });
}

void Faults::end_strobe(std::size_t number) {
    Strobe& strobe = strobes_[number];
    if (!strobe.over && strobe.forth) {
        world_.change_clock(strobe.position, strobe.jumps.by * -1, nullptr);
    }
    strobe.over = true;
    if (ongoing_.log() != nullptr) ongoing_.log()->end(world_.now(), logged_strobe(number));
}

// All clocks run at normal speed from now on. Their present offset stays.
void Faults::end_clock_faults() {
    for (std::size_t number = 0; number < strobes_.size(); ++number) end_strobe(number);
    ongoing_.end_clock_faults();
}

}  // namespace wavetank
