// Seeds in which an operator makes backups, restores them and recovers servers, and makes mistakes.
// Each step may be refused. If it is not, the oracles allow only the loss that it announces.
#include <algorithm>
#include <string>

#include "scenarios/generate/swarm_parts.h"

namespace wavetank {
namespace {

class Operator {
 public:
    Operator(Draws& draws, Setup* setup)
        : draws_(draws), setup_(*setup), timeout_(setup->options.election_timeout_max) {}

    void restores() {
        backup();
        maybe_founds_one_again("operator.creates_one_again", 25);
        const bool two_backups = draws_.happens("operator.two_backups", 40);
        if (two_backups) backup();
        later(RestoreBackup{.may_fail = true});
        maybe_founds_one_again("operator.restores_one_again", 80);
        if (!draws_.happens("operator.restores_again", 60)) return;
        later(RestoreBackup{.older = two_backups, .may_fail = true});
    }

    void recovers() {
        later(Recover{.target = any_server(), .may_fail = true});
        later(Recover{.target = any_server(),
                      .again = draws_.happens("operator.recovers_again", 70),
                      .may_fail = true});
        later(ChangeMembership{.add = all_servers(), .may_be_nobody = true});
        if (draws_.happens("operator.recovers_later", 30))
            later(Recover{.target = any_server(), .again = true, .may_fail = true});
    }

    void fills_disks() {
        if (setup_.disk.storage == StorageKind::Memory) setup_.disk.storage = StorageKind::LogFiles;
        setup_.disks.clear();
        setup_.workload.value_bytes = std::min(setup_.workload.value_bytes, 100U);
        setup_.duration = std::min(setup_.duration, seconds(1));
        // A server that has nothing new, or is down, would not need the room.
        setup_.options.snapshot_entries = setup_.options.snapshot_bytes = 0;
        setup_.nemesis.reset();
        setup_.workload.may_be_unanswered = true;
        add(timeout_ * 3, RunClients{false});
        later(ChangeDisk{.change = {.kind = DiskChangeKind::Fill},
                         .target = all_servers(),
                         .mend_after = timeout_});
        add({}, MakeBackup{.within = timeout_, .may_fail = true});
        add({}, TakeSnapshot{all_servers()});
        add(timeout_ * 2, Restart{.target = {.kind = TargetKind::Down, .may_be_nobody = true}});
        backup();
    }

    // A created server can only learn from those that answer it, so nothing else goes wrong.
    void creates_founder_again() {
        setup_.servers = std::max(setup_.servers, 3U);
        setup_.members = Configuration::of_voters({ServerId(1)}).members();
        setup_.initial.clear();
        setup_.nemesis.reset();
        setup_.links.clear();
        setup_.network = {.latency = setup_.network.latency};
        setup_.workload.may_be_unanswered = true;
        add(timeout_ * 2, ChangeMembership{.add = all_servers(), .may_be_nobody = true});
        later(RunClients{false});
        add({}, MakeBackup{});
        later(
            SwapDisk{.target = {.servers = {ServerId(1)}, .may_be_nobody = true}, .create = true});
    }
    void restarts_founder_soon() {
        const auto percent = static_cast<int64_t>(draws_.between("operator.restart", {0, 150}));
        add(timeout_ * percent / 100, Crash{{.servers = {ServerId(1)}, .may_be_nobody = true},
                                            CrashMoment::Now,
                                            milliseconds(1)});
    }

 private:
    static Target all_servers() { return {.kind = TargetKind::All, .may_be_nobody = true}; }
    static Target any_server() { return {.kind = TargetKind::Random}; }
    // The command that has made the first disks is repeated on the new disk of one member. Of fewer
    // than three founders, it could make a cluster of its own if nobody reaches it in time.
    void maybe_founds_one_again(const char* draw, uint32_t percent) {
        const std::size_t founders =
            setup_.members ? setup_.members->voters.size() : setup_.servers;
        if (!draws_.happens(draw, percent) || founders < setup_.servers || founders < 3) return;
        later(SwapDisk{.target = {.kind = TargetKind::Random, .may_be_nobody = true},
                       .create = true});
    }
    void backup() { later(MakeBackup{.within = timeout_ * 4, .may_fail = true}); }
    void later(Action action) {
        const uint64_t tenths = draws_.between("operator.pause", {10, 50}, setup_.timeline.size());
        add(timeout_ * static_cast<int64_t>(tenths) / 10, std::move(action));
    }
    void add(std::optional<Duration> after, Action action) {
        setup_.timeline.push_back({.after = after,
                                   .action = std::move(action),
                                   .label = "step " + std::to_string(setup_.timeline.size() + 1)});
    }

    Draws& draws_;
    Setup& setup_;
    const Duration timeout_;
};

}  // namespace

void draw_created_again(Draws& draws, Setup* setup) {
    setup->options = Options();  // so that the others have all entries soon
    draw_short_timeouts(draws, setup);
    setup->duration = std::min(setup->duration, milliseconds(1500));
    Operator person(draws, setup);
    person.creates_founder_again();
    person.restarts_founder_soon();
}

void draw_operator(Draws& draws, Setup* setup) {
    draw_short_timeouts(draws, setup);
    setup->duration = std::min(setup->duration, milliseconds(1500));
    draw_nemesis(draws, setup);
    constexpr void (Operator::*kPlans[])() = {&Operator::restores,
                                              &Operator::restores,
                                              &Operator::recovers,
                                              &Operator::recovers,
                                              &Operator::fills_disks,
                                              &Operator::fills_disks,
                                              &Operator::creates_founder_again};
    Operator person(draws, setup);
    (person.*draws.one_of("operator.plan", kPlans))();
}

}  // namespace wavetank
