// Follows the steps in their order, and keeps what may be true of the cluster with any seed. So a
// step that is said not to work fails or does nothing in every run.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "scenarios/language/warnings.h"
#include "sim/fault/targets.h"
#include "sim/setup/start.h"
#include "sim/timeline/step_effects.h"
#include "sim/timeline/vacuous_conditions.h"

namespace wavetank {
namespace {

class StepWalk {
 public:
    explicit StepWalk(const Setup& setup) : setup_(setup) {}

    std::vector<StepWarning> warnings() {
        for (const Step& step : setup_.timeline) {
            if (step.independent) continue;
            step_ = &step;
            pass_time();
            for (const Expect* question : questions_of(step)) check(*question);
            if (step.when && (step.when->of || !step.when->parts.empty()))
                crashed_until_.clear();  // it may wait for their restart
            if (!step.action) continue;
            for (const Target* target : targets_of(*step.action)) check(*target);
            std::visit([this](const auto& action) { take(action); }, *step.action);
        }
        return std::move(warnings_);
    }

 private:
    using Servers = std::set<ServerId>;

    void warn(const std::string& words) {
        StepWarning warning{place_in_file(*step_), words};
        if (told_.insert(warning.place + words).second) warnings_.push_back(std::move(warning));
    }

    void pass_time() {
        earliest_ =
            std::max(earliest_ + step_->after.value_or(Duration()), step_->at.value_or(Duration()));
        has_waited_ |= earliest_ > Duration() || step_->when || step_->jitter > Duration();
        std::erase_if(crashed_until_, [&](const auto& each) { return each.second <= earliest_; });
    }

    // All that the target may select.
    Servers servers_of(const Target& target) const {
        Servers servers(target.servers.begin(), target.servers.end());
        for (uint32_t i = 1; target.kind != TargetKind::Servers && i <= setup_.servers; ++i)
            servers.emplace(i);
        return servers;
    }

    // For an action that ends a fault. `struck`: the servers that may have this fault.
    void undo(const Target& target, Servers* struck, const char* action, const char* fault) {
        const Servers servers = servers_of(target);
        const bool any =
            std::ranges::any_of(servers, [&](ServerId id) { return struck->contains(id); });
        if (!any && !has_other_faults_ && !target.may_be_nobody)
            warn(fmt::format(
                "{} cannot work: nothing has {} {} at this point", action, fault,
                target.kind == TargetKind::Servers ? target_words(target) : "a server"));
        const bool is_certain = target.kind == TargetKind::Servers ||
                                (target.kind == TargetKind::All && target.except.empty());
        if (is_certain) std::erase_if(*struck, [&](ServerId id) { return servers.contains(id); });
    }

    void check(const Target& target) {
        if (target.kind != TargetKind::Leader || target.may_be_nobody || has_waited_) return;
        if (initial_members(setup_).voters().size() > 1)
            warn("there is no leader at the start; add when { leader_exists: true }");
    }

    void check(const Expect& question) {
        for (const Expect& part : question.parts) {
            if (question.join == Expect::Join::AllOf) check(part);
        }
        if (question.of) return;
        const bool asks_all = question.metric == Metric::Behind && question.min == 0;
        if (asks_all && !crashed_until_.empty() && !question.may_be_nobody) warn(kCaughtUpTrap);
        if (question.min == 0) return;
        const auto never = [&](Metric metric, bool is_possible, const char* why) {
            if (question.metric == metric && !is_possible)
                warn(std::string("the condition cannot hold: ") + why);
        };
        const bool has_clients =
            setup_.workload.clients + setup_.workload.readers > 0 || has_invoked_;
        never(Metric::OperationsOk, has_clients, "there are no clients, and no earlier invoke");
        const bool may_be_asked = has_other_faults_ || has_requests_;
        never(Metric::ChangesDone, may_be_asked, "no earlier step changes the members");
        never(Metric::TransfersDone, may_be_asked, "no earlier step transfers the leadership");
        never(Metric::LeaseReads, setup_.options.lease_duration > Duration(),
              "options has no lease_duration");
        for (const Metric metric :
             {Metric::Voters, Metric::Learners, Metric::Leader, Metric::Leaders})
            never(metric, question.min <= setup_.servers, "there are not that many servers");
        if (question.min == question.max && question.min <= setup_.servers && !may_be_asked) {
            const ServerId id(static_cast<uint32_t>(question.min));
            never(Metric::Leader, initial_members(setup_).is_voter(id), "this server may not lead");
        }
    }

    void take(const Crash& crash) {
        down_.merge(servers_of(crash.target));
        for (const ServerId id : servers_of(crash.target))
            crashed_until_[id] =
                crash.restart_after ? earliest_ + *crash.restart_after : Duration{INT64_MAX};
    }
    void take(const Restart& restart) {
        if (!may_stop_alone_) undo(restart.target, &down_, "restart", "stopped");
        for (const ServerId id : servers_of(restart.target)) crashed_until_.erase(id);
    }
    void take(const Pause& pause) { paused_.merge(servers_of(pause.target)); }
    void take(const Resume& resume) { undo(resume.target, &paused_, "resume", "paused"); }
    void take(const StallDisk& stall) { stalled_.merge(servers_of(stall.target)); }
    void take(const ReleaseDisk& release) {
        undo(release.target, &stalled_, "release_disk", "stalled the disk of");
    }
    void take(const ChangeDisk& disk) {
        if (disk.change.kind == DiskChangeKind::Mend)
            return undo(disk.target, &disturbed_, "mend_disk", "disturbed the disk of");
        disturbed_.merge(servers_of(disk.target));
        may_stop_alone_ |=
            disk.change.kind != DiskChangeKind::Slow && disk.change.kind != DiskChangeKind::Save;
    }
    void take(const WipeDisk& wipe) {
        Servers down = down_;
        if (!may_stop_alone_) undo(wipe.target, &down, "wipe_disk", "stopped");
        may_stop_alone_ = true;
    }
    void take(const Partition&) { cut_.merge(servers_of({.kind = TargetKind::All})); }
    void take(const HealNetwork&) { cut_ = clogged_ = {}; }
    void take(const ChangeLinks& links) {
        using enum LinkChange;
        if (links.change == Quality) return;
        const bool of_cuts = links.change == Cut || links.change == Restore;
        Servers& senders = of_cuts ? cut_ : clogged_;
        Servers own = servers_of(links.from);
        if (links.both_ways) own.merge(servers_of(links.to));
        if (links.change == Cut || links.change == Clog) return senders.merge(own);
        if (has_other_faults_ || links.from.may_be_nobody || links.to.may_be_nobody) return;
        if (std::ranges::any_of(own, [&](ServerId id) { return senders.contains(id); })) return;
        warn(of_cuts ? "restore cannot work: nothing has cut these links at this point"
                     : "release cannot work: nothing has clogged these links at this point");
    }
    void take(const RunNemesis&) {
        has_waited_ = true;
        if (!has_other_faults_) warn("the step does nothing: the scenario has no nemesis");
    }
    void take(const Invoke&) { has_invoked_ = true; }
    void take(const ChangeMembership& change) { take_request(change.may_be_nobody); }
    void take(const TransferLeadership& transfer) { take_request(transfer.may_be_nobody); }
    void take_request(bool may_be_nobody) {
        check(Target{.kind = TargetKind::Leader, .may_be_nobody = may_be_nobody});
        has_requests_ = true;
    }
    void take(const MakeBackup&) { has_backup_ = has_waited_ = true; }
    void take(const RestoreBackup&) {
        if (!has_backup_) warn("restore_backup cannot work: no earlier step makes a backup");
        may_stop_alone_ = has_waited_ = true;
    }
    void take(const Recover&) { may_stop_alone_ = has_waited_ = has_requests_ = true; }
    void take(const SwapDisk&) { may_stop_alone_ = true; }
    void take(const ReplaceServer&) { may_stop_alone_ = has_requests_ = true; }
    void take(const auto&) {}

    const Setup& setup_;
    const bool has_other_faults_ =
        setup_.nemesis || std::ranges::any_of(setup_.timeline, &Step::independent);
    const Step* step_ = nullptr;
    Duration earliest_;  // time of this step
    Servers down_, paused_, stalled_, disturbed_;
    Servers cut_, clogged_;  // the senders of such links
    std::map<ServerId, Duration> crashed_until_;
    // Any server may be down without a crash, or stay down after a restart.
    bool may_stop_alone_ = !setup_.disk.powersafe_overwrite;
    bool has_waited_ = false;
    bool has_invoked_ = false;
    bool has_requests_ = false;
    bool has_backup_ = false;
    std::set<std::string> told_;
    std::vector<StepWarning> warnings_;
};

}  // namespace

std::vector<StepWarning> warnings_by_step(const Setup& setup) {
    return StepWalk(setup).warnings();
}

std::vector<std::string> step_warnings(const Setup& setup) {
    std::vector<std::string> lines;
    for (const StepWarning& each : warnings_by_step(setup))
        lines.push_back(each.place + ": " + each.words);
    return lines;
}

}  // namespace wavetank
