// Converts faults to actions, and puts faults together that began and ended at the same time.
#include "sim/fault/fault_log.h"

#include <algorithm>
#include <map>
#include <set>

namespace wavetank {
namespace {

// For actions that must say how long they last: longer than any run.
constexpr Duration kForEver = seconds(100'000);

void set_span(Crash& crash, std::optional<Duration> lasts) {
    crash.restart_after = lasts;
}
void set_span(Pause& pause, std::optional<Duration> lasts) {
    pause.resume_after = lasts;
}
void set_span(Partition& partition, std::optional<Duration> lasts) {
    partition.heal_after = lasts;
}
void set_span(ChangeLinks& links, std::optional<Duration> lasts) {
    links.lasts = lasts;
}
void set_span(StallDisk& stall, std::optional<Duration> lasts) {
    stall.release_after = lasts;
}
void set_span(ChangeDisk& change, std::optional<Duration> lasts) {
    change.mend_after = lasts;
}
void set_span(ChangeClock& change, std::optional<Duration> lasts) {
    if (change.drift_ppm) change.drift_for = lasts;
    if (change.freeze_for) change.freeze_for = lasts.value_or(kForEver);
    if (change.strobe) change.strobe->lasts = lasts.value_or(kForEver);
}
void set_span(auto&, std::optional<Duration>) {}

// Links that changed in the same way at the same time.
class Links {
 public:
    explicit Links(ChangeLinks change) : change_(std::move(change)) { add(change_); }

    bool takes(const ChangeLinks& other) const {
        return other.change == change_.change && other.quality == change_.quality &&
               other.lasts == change_.lasts;
    }
    void add(const ChangeLinks& other) { to_[other.from.servers[0]].insert(other.to.servers[0]); }
    std::vector<ChangeLinks> actions() const {
        std::set<ServerId> all;
        for (const auto& [from, to] : to_) {
            all.insert(from);
            all.insert(to.begin(), to.end());
        }
        const bool mesh = std::all_of(all.begin(), all.end(), [&](ServerId from) {
            return to_.contains(from) && to_.at(from).size() + 1 == all.size();
        });
        if (mesh) return {between(all, all)};
        std::vector<ChangeLinks> actions;
        for (const auto& [from, to] : to_) actions.push_back(between({from}, to));
        return actions;
    }

 private:
    ChangeLinks between(const std::set<ServerId>& from, const std::set<ServerId>& to) const {
        ChangeLinks change = change_;
        change.from.servers.assign(from.begin(), from.end());
        change.to.servers.assign(to.begin(), to.end());
        return change;
    }

    ChangeLinks change_;
    std::map<ServerId, std::set<ServerId>> to_;
};

}  // namespace

Target target_of(const std::vector<uint32_t>& positions) {
    Target target;
    target.may_be_nobody = true;
    for (const uint32_t position : positions) target.servers.emplace_back(position + 1);
    return target;
}

void FaultLog::begin(Instant at, const OngoingFaults::Place& place,
                     const OngoingFaults::Effect& effect, uint64_t number) {
    using Kind = OngoingFaults::Kind;
    const Target target = target_of({place.from});
    const auto link = [&](LinkChange change) {
        const auto* quality = std::get_if<LinkQuality>(&effect);
        begin(at,
              ChangeLinks{.change = change,
                          .from = target,
                          .to = target_of({place.to}),
                          .quality = quality == nullptr ? LinkQuality() : *quality},
              number);
    };
    switch (place.kind) {
        case Kind::Down:
            return begin(at, Crash{target, std::get<CrashMoment>(effect), {}}, number);
        case Kind::Paused:
            return begin(at, Pause{target, {}}, number);
        case Kind::DiskStalled:
            return begin(at, StallDisk{target, {}}, number);
        case Kind::DiskDisturbed:
            return begin(at, ChangeDisk{std::get<DiskChange>(effect), target, {}, {}}, number);
        case Kind::ClockFrozen:
            return begin(at, ChangeClock{.target = target, .freeze_for = Duration{}}, number);
        case Kind::ClockDrifts:
            return begin(at, ChangeClock{.target = target, .drift_ppm = std::get<int64_t>(effect)},
                         number);
        case Kind::LinkCut:
            return link(LinkChange::Cut);
        case Kind::LinkClogged:
            return link(LinkChange::Clog);
        case Kind::LinkQuality:
            return link(LinkChange::Quality);
    }
}

void FaultLog::end(Instant at, uint64_t number) {
    const auto found = std::find_if(faults_.rbegin(), faults_.rend(),
                                    [&](const Fault& fault) { return fault.number == number; });
    if (number != 0 && found != faults_.rend()) found->lasts = std::max(at, found->at) - found->at;
}

void FaultLog::move_behind_event(std::size_t first) {
    for (std::size_t i = first; i < faults_.size(); ++i) {
        faults_[i].at = faults_[i].at + nanoseconds(1);
        if (auto* crash = std::get_if<Crash>(&faults_[i].action)) crash->moment = CrashMoment::Now;
    }
}

std::vector<Step> FaultLog::steps() const {
    std::vector<Step> steps;
    const auto add = [&](Instant at, Action action) {
        steps.push_back({.at = at - Instant{}, .action = std::move(action)});
    };
    for (std::size_t i = 0; i < faults_.size(); ++i) {
        const Instant at = faults_[i].at;
        const auto action_of = [&](std::size_t which) {
            Action action = faults_[which].action;
            std::visit([&](auto& a) { set_span(a, faults_[which].lasts); }, action);
            return action;
        };
        const Action action = action_of(i);
        const auto* first = std::get_if<ChangeLinks>(&action);
        if (first == nullptr) {
            add(at, action);
            continue;
        }
        Links links(*first);
        for (; i + 1 < faults_.size() && faults_[i + 1].at == at; ++i) {
            const Action next = action_of(i + 1);
            const auto* same = std::get_if<ChangeLinks>(&next);
            if (same == nullptr || !links.takes(*same)) break;
            links.add(*same);
        }
        for (const ChangeLinks& change : links.actions()) add(at, change);
    }
    std::stable_sort(steps.begin(), steps.end(),
                     [](const Step& a, const Step& b) { return a.at < b.at; });
    return steps;
}

}  // namespace wavetank
