// The nemesis starts random faults, drawn from the seed by weight. Several can be active at a time,
// and each lasts for a while. It acts only through drawn_faults.h. The code is in nemesis*.cc.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "sim/fault/faults.h"
#include "sim/fault/membership_changes.h"
#include "sim/fault/nemesis_setup.h"

namespace wavetank {

class MajorityRounds;
struct RoundsContext;

class Nemesis {
 public:
    Nemesis(World& world, Agenda& agenda, Faults& faults, const NemesisSetup& setup);
    ~Nemesis();

    // Requires NemesisSetup::majority_rounds. Call `start` when they have ended.
    void start_rounds(RoundsContext context);
    // Null if it has not started any.
    const MajorityRounds* rounds() const { return rounds_.get(); }
    // `duration` is the time until `stop`, at least.
    void start(Duration duration = {});
    // Starts no further faults. Faults::end_all ends those that are active.
    void stop();
    // Ends the active faults, and starts no others until `resume`.
    void rest();
    void resume() { rests_ = false; }
    // From now on, no disk is lost while a member with a lost disk waits for its replacement.
    void lose_disks_singly() { loses_disks_singly_ = true; }
    // `listener` is called whenever a period of faults ends, with the time of its first fault.
    void on_period_end(std::function<void(Instant)> listener) { listener_ = std::move(listener); }

 private:
    Requirements::Entry& entry_of(NemesisKind kind);
    Requirements::Entry& entry_of(uint64_t number, const char* name);
    auto& entry_of_writes() { return entry_of(std::size(kNemesisFaults), "crash_at_writes"); }
    auto& entry_of_ambush() { return entry_of(std::size(kNemesisFaults) + 1, "ambush"); }
    // Counts a fault. Its effect is that of the ongoing faults after the one with the number
    // `last_before`. If there are none, it has had its effect at once.
    void count(Requirements::Entry& entry, uint64_t last_before = UINT64_MAX);
    void end_period();
    void plan_next();
    void strike();
    const NemesisFault* fault_for(uint64_t bits) const;  // null if no kind has a weight
    std::function<void()> begin(const NemesisFault& fault);
    void on_rare_state(uint32_t position, const char* state);
    // `plan`: random bits, which are mostly the same for one state.
    void ambush(uint32_t position, const char* state, uint64_t plan);
    std::function<void()> hold(uint32_t position, uint64_t plan);
    std::function<void()> begin_aimed(const NemesisFault& fault, uint32_t position, uint64_t plan);
    // Ends a fault after this time. Does nothing if it could not start.
    void end_after(Duration lasts, std::function<void()> end);
    // Starts a fault. The result ends it; it is empty if the fault could not start.
    std::function<void()> begin(NemesisKind kind);
    std::function<void()> begin_addition(NemesisKind kind);
    // The server does not count as working until the result is called.
    std::function<void()> begin_stopping(uint32_t target, const Action& action);
    EndOfFault change_disk(uint32_t target, const DiskChange& change);
    std::function<void()> begin_crash(const std::vector<uint32_t>& targets);
    std::function<void()> begin_crash_loop(uint32_t target);
    std::function<void()> begin_pause(uint32_t target);
    std::function<void()> begin_partition();
    std::function<void()> begin_half_dead_link();
    std::function<void()> isolate(uint32_t target, bool cut_clients);
    std::function<void()> begin_isolating_leaders(uint32_t leader);
    void follow_up();
    void follow_up_hand_over(uint32_t leader);
    // Perhaps begins a fault at this write. True if the server is to crash in this step.
    bool dies_at(uint32_t position, const Write& write);
    void trace_link(Network::Direction link, const char* state);
    // Cuts or clogs these links.
    std::function<void()> block(LinkChange change, const std::vector<Network::Direction>& links);
    std::function<void()> begin_clog();
    std::function<void()> begin_quality(bool everywhere);
    std::function<void()> begin_corruption();
    std::function<void()> begin_clock(bool step);
    std::function<void()> begin_strobe();
    std::function<void()> begin_stall(uint32_t target);
    std::function<void()> begin_snapshot(uint32_t target);
    std::function<void()> begin_transfer();
    void plan_first_commands(Duration within);
    std::function<void()> begin_command();
    void run_command(const std::string& command);
    bool has_crashes() const;
    // At a random moment of this span; without one, of a span that fits a few syncs.
    void crash_within(std::optional<Duration> known, uint32_t target);
    std::function<void()> begin_disk_fault(DiskChangeKind kind);
    void begin_lag(uint32_t target);
    std::function<void()> begin_failing_disk(uint32_t target, const DiskChange& change);
    std::function<void()> begin_changed_bits(uint32_t target, const DiskChange& change);
    std::function<void()> begin_damage(uint32_t target, const DiskChange& change);
    std::function<void()> begin_recent_damage(uint32_t target, DiskChange change);
    std::function<void()> begin_roll_back(uint32_t target);
    std::function<void()> begin_swap(uint32_t target);
    std::function<void()> begin_failing_call(uint32_t target, bool in_write);
    DiskChange some_errors();
    std::function<void()> hold_messages_to(uint32_t target, Ratio share);
    std::function<void()> begin_old_messages(uint32_t target);
    class Return;
    void begin_return(uint32_t leader);
    // True if no further fault may begin now.
    bool is_busy() const {
        return active_.size() >= setup_.active_max || active_.contains(return_);
    }
    bool may_damage(uint32_t target) const;
    std::vector<Network::Direction> all_links() const;
    std::vector<bool> working() const;
    bool may_stop(const std::vector<uint32_t>& targets) const;
    Duration either_way(Duration most);
    uint32_t any_server() {
        if (aim_) return *std::exchange(aim_, std::nullopt);
        return static_cast<uint32_t>(below(detail(), world_.servers()));
    }
    Network::Direction any_link();
    uint64_t detail() {
        return world_.chance().draw(ChanceKind::NemesisDetail, 0, detail_ordinal_++);
    }

    World& world_;
    Agenda& agenda_;
    Faults& faults_;
    DrawnFaults& drawn_ = faults_.drawn();
    NemesisSetup setup_;
    MembershipChanges membership_changes_;
    std::unique_ptr<MajorityRounds> rounds_;
    LatencySampler interval_;
    LatencySampler duration_;
    std::map<uint64_t, std::function<void()>> active_;  // what ends each fault, by its number
    uint64_t faults_begun_ = 0;
    std::vector<uint32_t> stopping_;  // by server: the number of faults that stop it, now or soon
    bool stopped_ = false;
    bool rests_ = false;
    bool loses_disks_singly_ = false;
    std::optional<Instant> period_began_;
    std::function<void(Instant)> listener_;
    // The server that the last request wants to add, or to make leader.
    std::optional<uint32_t> needed_;
    std::vector<Duration> clock_ahead_;  // by server: because of the last step of its clock
    Term interim_term_;                  // of the last interim leader that has handed over
    uint64_t strike_ordinal_ = 0;
    uint64_t detail_ordinal_ = 0;
    std::optional<uint32_t> lags_;         // the server whose disk does
    std::array<uint64_t, 256> writes_{};   // the number of writes of each rare kind so far
    std::map<uint64_t, uint64_t> states_;  // how often each has occurred, by the hash of its name
    std::optional<uint32_t> aim_;          // the next any_server()
    uint64_t aimed_partition_ = 0;         // the number of the last such fault
    std::optional<uint32_t> commanded_;    // the server of the last fault command
    uint64_t return_ = 0;                  // the same
};

}  // namespace wavetank
