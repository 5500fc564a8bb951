#include "sim/fault/drawn_faults.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/check.h"
#include "sim/fault/faults.h"
#include "sim/fault/targets.h"

namespace wavetank {
namespace {

// The counterpart of planned_span_of.
void set_span(Action& action, Duration span) {
    if (auto* crash = std::get_if<Crash>(&action)) crash->restart_after = span;
    if (auto* pause = std::get_if<Pause>(&action)) pause->resume_after = span;
    if (auto* partition = std::get_if<Partition>(&action)) partition->heal_after = span;
    if (auto* links = std::get_if<ChangeLinks>(&action)) links->lasts = span;
    if (auto* stall = std::get_if<StallDisk>(&action)) stall->release_after = span;
    if (auto* disk = std::get_if<ChangeDisk>(&action)) disk->mend_after = span;
    auto* clock = std::get_if<ChangeClock>(&action);
    if (clock == nullptr) return;
    if (clock->drift_ppm) clock->drift_for = span;
    if (clock->freeze_for) clock->freeze_for = span;
    if (clock->strobe) clock->strobe->lasts = span;
}

// The links from each of `from` to each other server of `to`.
struct LinkBlock {
    std::set<uint32_t> from;
    std::set<uint32_t> to;
    LinkQuality quality;

    std::size_t links() const {
        const auto is_receiver = [this](uint32_t end) { return to.contains(end); };
        return from.size() * to.size() -
               static_cast<std::size_t>(std::ranges::count_if(from, is_receiver));
    }
};

}  // namespace

EndOfFault end_of_all(std::vector<EndOfFault> ends) {
    return [ends = std::move(ends)] {
        bool any = false;
        for (const EndOfFault& end : ends) any |= end();
        return any;
    };
}

Target target_of(const std::vector<uint32_t>& positions) {
    Target target;
    target.may_be_nobody = true;
    for (const uint32_t position : positions) target.servers.emplace_back(position + 1);
    return target;
}

void DrawnFaults::write_down(const Action& action) {
    any_ = true;
    if (!keeps_steps_) return;
    for (const Target* target : targets_of(action)) CHECK(target->kind == TargetKind::Servers);
    Step step{.at = world_.now() - Instant{} + nanoseconds(is_in_event_ ? 1 : 0), .action = action};
    step.may_be_idle = std::holds_alternative<Invoke>(action);  // so no fault waits for it
    auto* crash = std::get_if<Crash>(&*step.action);
    if (crash != nullptr && is_in_event_) crash->moment = CrashMoment::Now;
    steps_.push_back(std::move(step));
}

EndOfFault DrawnFaults::inject(const Action& action) {
    const std::size_t place = steps_.size();
    write_down(action);  // first, because it may cause a write, and so the next fault
    EndOfFault end = faults_.begin(action);
    if (!keeps_steps_) return end;
    return [this, place, end = std::move(end)] {
        Step& step = steps_[place];
        set_span(*step.action, std::max(world_.now() - (Instant{} + *step.at), Duration{}));
        return end();
    };
}

EndOfFault DrawnFaults::inject_partition(const Partition& partition) {
    const Faults::LinksCut cut = faults_.draw_partition(partition);
    const bool halves = partition.shape == PartitionShape::Halves;
    const Partition drawn{halves ? PartitionShape::Split : partition.shape, target_of(cut.targets),
                          partition.cut_clients};
    return faults_.announce(
        partition.shape, cut,
        cut.targets.empty() ? inject_on_links(LinkChange::Cut, cut.links) : inject(drawn));
}

EndOfFault DrawnFaults::inject_on_links(LinkChange change, std::vector<Network::Direction> links,
                                        const QualityOf& quality_of) {
    std::ranges::stable_sort(links, {}, &Network::Direction::from);
    std::vector<LinkBlock> blocks;  // one for each sender, as long as the quality is the same
    LinkBlock all;
    for (const Network::Direction& link : links) {
        if (quality_of) all.quality = quality_of(world_.network().standing(link));
        if (blocks.empty() || !blocks.back().from.contains(link.from) ||
            blocks.back().quality != all.quality)
            blocks.push_back({{link.from}, {}, all.quality});
        blocks.back().to.insert(link.to);
        all.from.insert(link.from);
        all.to.insert(link.to);
    }
    const auto is_alike = [&](const LinkBlock& block) { return block.quality == all.quality; };
    if (blocks.size() > 1 && all.links() == links.size() && std::ranges::all_of(blocks, is_alike))
        blocks = {all};
    std::vector<EndOfFault> ends;
    ends.reserve(blocks.size());
    for (const auto& [from, to, quality] : blocks) {
        ends.push_back(inject(ChangeLinks{change, target_of({from.begin(), from.end()}),
                                          target_of({to.begin(), to.end()}), quality}));
    }
    return end_of_all(std::move(ends));
}

void DrawnFaults::restart_at_once(uint32_t position) {
    if (!world_.node(position).running()) return;
    const bool stays_down = faults_.ongoing().keep_down(position);
    const EndOfFault end = inject(Crash{target_of({position})});
    if (stays_down) {
        end();
    } else {
        inject(Restart{target_of({position})});
    }
}

void DrawnFaults::try_disk(uint32_t position) {
    faults_.try_disk(position, [this](const Action& action) { inject(action); });
}

bool DrawnFaults::in_event(const std::function<bool()>& draw) {
    const bool before = std::exchange(is_in_event_, true);
    const bool result = draw();
    is_in_event_ = before;
    return result;
}

std::vector<Step> DrawnFaults::steps() const {
    std::vector<Step> steps = steps_;
    std::ranges::stable_sort(steps, {}, &Step::at);
    return steps;
}

}  // namespace wavetank
