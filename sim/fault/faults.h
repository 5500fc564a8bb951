// Carries out faults and the requests of a simulated operator, for the timeline and the nemesis. It
// selects the target servers, converts partitions to cut links, sends requests to the leader, and
// schedules the end of each fault. The code is in faults.cc (targets, crashes, partitions, links),
// disk_faults.cc, clocks.cc, administration.cc and bare_majority.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/env/administration.h"
#include "sim/fault/campaigns.h"
#include "sim/fault/disk_health.h"
#include "sim/fault/drawn_faults.h"
#include "sim/fault/fault.h"
#include "sim/fault/fault_probes.h"
#include "sim/fault/ongoing_faults.h"
#include "sim/fault/own_commands.h"
#include "sim/fault/replacements.h"
#include "sim/fault/request_log.h"
#include "sim/fault/targets.h"
#include "sim/world/agenda.h"
#include "sim/world/members.h"
#include "sim/world/world.h"

namespace wavetank {

class Faults {
 public:
    // Both must outlive this object.
    Faults(World& world, Agenda& agenda)
        : world_(world),
          agenda_(agenda),
          health_(world),
          replacements_(world, agenda, health_, *this),
          ongoing_(world) {}

    // Requires a fault, a repair or an admin request. A fault ends after the time that it names.
    void carry_out(const Action& action);
    // The same for what is no step. A fault lasts until the result is called. Only the effects are
    // in the digest and the trace, and nothing is a problem().
    EndOfFault begin(const Action& action);
    // Describes why the last action was not possible, unless its target allows that: too few
    // servers were selected, the action has no effect on them, or there is no leader. Empty if
    // there was no problem.
    const std::string& problem() const { return problem_; }
    // The same if the target allows it.
    const std::string& allowed_problem() const { return allowed_problem_; }
    void forget_problem() {
        problem_.clear();
        allowed_problem_.clear();
    }
    // The step of a timeline whose action is carried out.
    struct Actor {
        std::string step;  // for messages: "line 7"
        const ServerNames& names;
        struct Selection {
            Target target;
            std::vector<uint32_t> positions;
        };
        std::vector<Selection> selected = {};  // resolve() adds to it
    };
    // Null: no step acts, so no target may use a name.
    void act_for(Actor* actor) { actor_ = actor; }
    const RequestLog& requests() const { return requests_; }
    // Repeats the last TransferLeadership, if its leader still leads and has refused it because it
    // had not committed an entry of its own term yet, and has committed one now.
    void repeat_early_transfer();

    const DiskHealth& health() const { return health_; }
    Campaigns& campaigns() { return campaigns_; }
    OwnCommands& commands() { return commands_; }
    const OwnCommands& commands() const { return commands_; }
    // `done` is called when the command has ended, or at once if it has no server to run for.
    void run(const RunCommand& command, const OwnCommands::Done& done);
    DrawnFaults& drawn() { return drawn_; }
    OngoingFaults& ongoing() { return ongoing_; }
    FaultProbes& probes() { return probes_; }
    // Starts all servers after World::begin_cluster.
    void start_new_cluster();
    // Starts the server if it is down, or restarts it if its disk may be damaged. If the disk is
    // damaged, the operator replaces the server. Does nothing while another crash keeps the server
    // down.
    void try_disk(uint32_t position) {
        try_disk(position, [this](const Action& action) { begin(action); });
    }
    void try_disk(uint32_t position, const std::function<void(const Action&)>& take);
    void set_operator_pause(Duration pause) { replacements_.set_pause(pause); }
    // True while the operator replaces a server.
    bool replacing() const { return replacements_.under_way(); }
    bool can_replace(uint32_t position) const { return replacements_.possible(position); }

    // Requests these members from the leader. Returns false if there is no leader, if it refused at
    // once, or if it must not get this request.
    bool ask_for(const Configuration::Members& members);
    // The same for an operator who has read the configuration before, when its index was
    // `wanted.expected`.
    bool ask_for(const MembersRequest& wanted);
    // What ask_for has returned for the last ChangeMembership; false if it was not called.
    bool is_change_accepted() const { return is_change_accepted_; }

    // What of this change the leader does not support (Capabilities); empty if there is nothing.
    // Requires a leader.
    std::string unsupported_in(const Configuration::Members& members) const;
    // The scenario needs such a change, so the run cannot go on.
    void note_unsupported(std::string what) { unsupported_ = std::move(what); }
    const std::string& unsupported() const { return unsupported_; }

    // These two draw for the nemesis.
    struct LinksCut {
        std::vector<Network::Direction> links;
        std::string sides;              // for the trace, for example " 1 2 | 3 4 5"
        std::vector<uint32_t> targets;  // empty for a bridge, a ring and random links
    };
    LinksCut draw_partition(const Partition& partition);
    std::vector<uint32_t> draw_servers(std::vector<uint32_t> from, std::size_t count);
    // Adds a partition that has begun to the digest and the trace. The result does so for its end.
    EndOfFault announce(PartitionShape shape, const LinksCut& cut, EndOfFault end);

    // The positions of the selected servers, in ascending order unless drawn. If there is none,
    // problem() says so.
    std::vector<uint32_t> resolve(const Target& target);

    // The voters that are witnesses now.
    std::vector<ServerId> witnesses_among(const Configuration::Members& members) const;

    // Ends all faults. It heals the network, and sets loss, duplication, corruption and reordering
    // to zero. It stops the drift of clocks, releases disks, resumes paused servers and restarts
    // the members. Servers outside the cluster stay down if they are. Servers with damaged disks
    // are replaced.
    void end_all();
    // All links and disks have these qualities from now on.
    void set_qualities(const LinkQuality& links, const DiskQuality& disks);
    // Gives faults to as many voters as leave a working majority. Calling the result ends them. It
    // is empty if no voter can be spared.
    std::function<void()> leave_bare_majority();
    // Starts the members that are down.
    void start_members();

 private:
    void act(const Crash& crash);
    void act(const Restart& restart);
    void act(const Pause& pause);
    void act(const Resume& resume);
    void act(const Partition& partition);
    void act(const ChangeLinks& change);
    void act(const HealNetwork&);
    void act(const ChangeClock& change);
    void act(const ChangeMembership& change);
    void act(const TransferLeadership& transfer);
    void act(const StartCampaign& campaign);
    void act(const TakeSnapshot& snapshot);
    void act(const WipeDisk& wipe);
    void act(const StallDisk& stall);
    void act(const ReleaseDisk& release);
    void act(const ChangeDisk& change);
    void act(const SwapDisk& swap);
    void act(const ReplaceServer& replace);
    void act(const RunCommand& command) { run(command, {}); }
    // Calls `what`, which is no part of a step. Returns the end of what it has begun.
    EndOfFault without_step(const std::function<void()>& what);
    using Links = std::vector<Network::Direction>;
    LinksCut links_cut_by(const Partition& partition);
    std::vector<uint32_t> servers_of(const Target& target);
    // `count` different elements of `from`, in random order.
    std::vector<uint32_t> draw(std::vector<uint32_t> from, std::size_t count);
    std::optional<Error> change_disk(uint32_t position, const DiskChange& change);
    // Restarts the server with the copy of its disk that was saved last, or with an empty disk.
    // Nobody replaces it. Requires health().may_swap().
    void swap_disk(uint32_t position, bool by_copy, bool create);
    // Prepares a server that will be added to the cluster.
    void set_up(uint32_t position);
    // Makes a server that will be added a witness, or an ordinary server again. If that changes its
    // priority, it restarts, as a real server must.
    void set_witness(uint32_t position, bool witness);
    std::string acting_step() const { return actor_ != nullptr ? actor_->step : ""; }
    void refuse_change(const std::string& why);
    // Stores the problem with an advice, unless there is already one. If the scenario allows it,
    // only the trace tells it.
    void report(bool allowed, const std::string& what, const char* advice = "");
    void report_no_leader(bool allowed);
    void report(const Target& target, const std::string& what) {
        report(target.may_be_nobody, what);
    }
    // False if the change has no effect there: the disk is of another kind, or would be a copy of
    // itself.
    bool can_change(uint32_t position, const DiskChange& change) const;
    using Ongoing = std::vector<OngoingFaults::Fault>;
    // Adds what has begun to `begun`. Returns false if there was nothing to undo.
    bool change_link(Network::Direction link, const ChangeLinks& change, Ongoing* begun);
    // Ends these faults after this time. Without a time they last until another action ends them.
    void end_after(std::optional<Duration> span, Ongoing faults);
    void end_after(std::optional<Duration> span, EndOfFault end);
    EndOfFault ending(Ongoing faults);
    void add_both(Links& links, uint32_t a, uint32_t b) const;
    void add_clients(Links& links, uint32_t server, bool to_server, bool from_server) const;
    LinksCut bridge(const std::vector<uint32_t>& targets);
    LinksCut ring();
    LinksCut random_links();
    std::vector<uint32_t> all() const;
    std::vector<uint32_t> voters() const;
    std::vector<uint32_t> a_minority(std::optional<uint32_t> leader);
    Configuration::Members members_after(const ChangeMembership& change, const Configuration& now);
    std::vector<ServerId> witnesses_after(const ChangeMembership& change, const Configuration& now,
                                          const Configuration::Members& next) const;
    std::string wrong_witnesses(const Configuration& now, const Configuration::Members& next,
                                const std::vector<ServerId>& witnesses) const;
    std::vector<uint32_t> voters_to_spare();
    void disable(uint32_t position, Ongoing* begun);
    void end_clock_faults();
    void end_disk_faults();
    void jump(std::size_t strobe);
    bool end_strobe(std::size_t strobe);
    bool is_step() const { return ends_ == nullptr; }
    // The nemesis counts its own draws, so that the others are the same without it.
    uint64_t bits(ChanceKind kind) {
        return world_.chance().draw(kind, 0, is_step() ? ordinal_++ : drawn_ordinal_++);
    }
    // Events for the digest of the run, as numbers. New ones must be added at the end.
    enum class FaultEvent : uint64_t {
        Crash,
        CrashAtEvent,
        Partition,  // detail: its shape
        PartitionEnds,
        ChangeLinks,
        HealNetwork,
        ChangeClock,
        ChangeDisk,  // detail: the kind of change
        StallDisk,
        WipeDisk,
        ReplaceServer,
        ChangeMembers,
        NobodyChangesMembers,
        Transfer,
        NobodyTransfers,
        TakeSnapshot,
        Campaign,
    };
    struct Noted {
        FaultEvent event;
        uint64_t detail = 0;
    };
    static FaultKind kind_of(FaultEvent event);
    void note(Noted noted, const std::vector<uint32_t>& targets);  // adds to the digest
    // Writes to the trace.
    void tell(FaultKind kind, const std::string& words, const std::vector<uint32_t>& targets,
              TraceTopic topic = TraceTopic::None);
    // Adds the event and its targets to the digest, and writes `what` and the targets to the trace.
    void trace(Noted noted, const char* what, const std::vector<uint32_t>& targets);
    // The same, but only for a step.
    void trace_step(Noted noted, const char* what, const std::vector<uint32_t>& targets) {
        if (is_step()) trace(noted, what, targets);
    }
    // For events without targets.
    void trace(Noted noted, const char* what) {
        note(noted, {});
        tell(kind_of(noted.event), what, {});
    }

    World& world_;
    Agenda& agenda_;
    DiskHealth health_;
    Replacements replacements_;
    uint64_t ordinal_ = 0;
    uint64_t drawn_ordinal_ = 0;
    std::vector<EndOfFault>* ends_ = nullptr;  // during without_step
    DrawnFaults drawn_{world_, *this};
    OngoingFaults ongoing_;
    FaultProbes probes_{world_, ongoing_};
    Campaigns campaigns_{world_, agenda_, ongoing_};
    OwnCommands commands_{world_, agenda_, ongoing_};

    struct Strobe {
        uint32_t position;
        ChangeClock::Strobe jumps;
        bool forth = false;  // the clock is ahead by jumps.by
        bool over = false;
    };
    std::vector<Strobe> strobes_;  // all since the start of the run
    Actor* actor_ = nullptr;
    RequestLog requests_{world_};
    struct EarlyTransfer {
        uint32_t leader;
        ServerId to;
    };
    std::optional<EarlyTransfer> early_transfer_;  // see repeat_early_transfer
    std::string problem_;
    std::string allowed_problem_;
    std::string unsupported_;
    bool is_change_accepted_ = false;
    bool disks_changed_ = false;  // true if any disk was changed in this run
};

}  // namespace wavetank
