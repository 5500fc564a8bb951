// Clock faults: jumps, drift, stopped clocks, and repeated jumps back and forth.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/text.h"
#include "sim/fault/faults.h"

namespace wavetank {

void Faults::act(const ChangeClock& change) {
    const auto targets = resolve(change.target);
    trace_step({FaultEvent::ChangeClock}, "clock change of", targets);
    for (const uint32_t position : targets) {
        if (change.step) world_.change_clock(position, *change.step, nullptr);
        if (change.drift_ppm) {
            end_after(change.drift_for, Ongoing{ongoing_.drift_clock(position, *change.drift_ppm)});
        }
        if (change.freeze_for)
            end_after(change.freeze_for, Ongoing{ongoing_.freeze_clock(position)});
        if (change.strobe) {
            CHECK(change.strobe->every > Duration{});
            const std::size_t number = strobes_.size();
            strobes_.push_back({position, *change.strobe});
            jump(number);
            end_after(change.strobe->lasts, [this, number] { return end_strobe(number); });
        }
    }
}

void Faults::act(const StartCampaign& campaign) {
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

void Faults::jump(std::size_t number) {
    Strobe& strobe = strobes_[number];
    if (strobe.over) return;
    strobe.forth = !strobe.forth;
    const Duration by = strobe.forth ? strobe.jumps.by : strobe.jumps.by * -1;
    world_.change_clock(strobe.position, by, nullptr);
    agenda_.at(world_.now() + strobe.jumps.every, [this, number] { jump(number); });
}

bool Faults::end_strobe(std::size_t number) {
    Strobe& strobe = strobes_[number];
    if (!strobe.over && strobe.forth) {
        world_.change_clock(strobe.position, strobe.jumps.by * -1, nullptr);
    }
    return !std::exchange(strobe.over, true);
}

// All clocks run at normal speed from now on. Our own core must work with any offsets, so they
// stay. Another Raft may need the right date, for example for certificates.
void Faults::end_clock_faults() {
    for (std::size_t number = 0; number < strobes_.size(); ++number) end_strobe(number);
    ongoing_.end_clock_faults();
    for (const uint32_t position : all()) {
        Node& node = world_.node(position);
        const Duration behind = world_.now() - node.clock().local(world_.now());
        if (behind == Duration() || node.capabilities().shows_core) continue;
        if (world_.tracing()) {
            world_.trace({.kind = TraceKind::Fault,
                          .server = node.id(),
                          .fault = FaultKind::Clock,
                          .topic = TraceTopic::Device},
                         fmt::format("its wall clock is set right: {} {}",
                                     rounded(std::max(behind, behind * -1)),
                                     behind > Duration() ? "forward" : "back"));
        }
        world_.change_clock(position, behind, nullptr);
        node.rearm(true);  // for its timers on the wall clock
    }
}

}  // namespace wavetank
