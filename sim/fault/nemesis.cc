// Draws faults, starts them and ends them.
#include "sim/fault/nemesis.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <memory>
#include <utility>

#include "sim/fault/majority/rounds.h"

namespace wavetank {
namespace {

// A number for each combination of parts; zero for a write that only appends commands.
std::size_t rare_kind_of(const Write& write) {
    bool configures = false;
    for (const EntryRange& range : write.append) {
        for (uint32_t i = 0; i < range.size(); ++i) {
            configures |= range[i].kind == EntryKind::Configuration;
        }
    }
    const bool has_pieces = !write.pieces.empty();
    std::size_t kind = 0;
    for (const bool part :
         {write.hard_state.has_value(), has_pieces,
          has_pieces && write.pieces.front().meta.bytes > 0,  // from a leader
          write.snapshot || write.compaction, write.compaction && write.compaction->whole_log,
          write.truncate_from.has_value(), configures}) {
        kind = kind * 2 + (part ? 1 : 0);
    }
    return kind == 0 ? 0 : kind * 2 + (write.append.empty() ? 0 : 1);
}

}  // namespace

Nemesis::Nemesis(World& world, Agenda& agenda, Faults& faults, const NemesisSetup& setup)
    : world_(world),
      agenda_(agenda),
      faults_(faults),
      setup_(setup),
      membership_changes_(world, faults, setup),
      interval_(setup.interval),
      duration_(setup.duration),
      stopping_(world.servers(), 0),
      clock_ahead_(world.servers()) {}

Nemesis::~Nemesis() = default;

void Nemesis::start_rounds(RoundsContext context) {
    rounds_ = std::make_unique<MajorityRounds>(world_, agenda_, faults_, std::move(context));
    Requirements::Entry& entry = world_.requirements().enter(
        {RequirementKind::OfFault, std::size(kNemesisFaults) + 2}, "nemesis",
        [] { return std::string("in majority_rounds, no bare majority has answered a write"); });
    rounds_->start(setup_.majority_rounds, entry);
}

void Nemesis::start(Duration duration) {
    for (const NemesisFault& fault : kNemesisFaults) {
        if (setup_.*fault.weight > 0) entry_of(fault.kind);
    }
    if (setup_.crash_at_writes > 0) {
        entry_of_writes();
        world_.set_fate([this](uint32_t position, const Write& write) {
            return !stopped_ && !rests_ &&
                   drawn_.in_event([&] { return dies_at(position, write); });
        });
    }
    if (!setup_.ambush.never()) entry_of_ambush();
    if (!setup_.ambush.never() || !setup_.follow_up.never()) {
        world_.pair_coverage().set_listener(std::bind_front(&Nemesis::on_rare_state, this));
    }
    if (setup_.command > 0) plan_first_commands(duration);
    plan_next();
}

void Nemesis::plan_next() {
    const uint64_t bits = world_.chance().draw(ChanceKind::NemesisInterval, 0, strike_ordinal_);
    agenda_.at(world_.now() + interval_.sample(bits), [this] {
        if (stopped_) return;
        strike();
        plan_next();
    });
}

const NemesisFault* Nemesis::fault_for(uint64_t bits) const {
    uint64_t total = 0;
    for (const NemesisFault& fault : kNemesisFaults) total += setup_.*fault.weight;
    if (total == 0) return nullptr;
    uint64_t drawn = below(bits, total);
    const NemesisFault* fault = kNemesisFaults;
    for (; drawn >= setup_.*fault->weight; ++fault) drawn -= setup_.*fault->weight;
    return fault;
}

std::function<void()> Nemesis::begin(const NemesisFault& fault) {
    needed_.reset();
    const uint64_t before = faults_.ongoing().last_number();
    std::function<void()> end =
        fault.disk_change ? begin_disk_fault(*fault.disk_change) : begin(fault.kind);
    // These strike only when their time is over.
    const bool is_later =
        fault.kind == NemesisKind::SwapDisk || fault.kind == NemesisKind::RollBackDisk;
    // A fault of links or processes that has found none has no effect.
    const bool is_idle = fault.kind >= NemesisKind::Pause &&
                         fault.kind <= NemesisKind::LossyNetwork &&
                         faults_.ongoing().last_number() == before;
    if (end && !is_later && !is_idle) count(entry_of(fault.kind), before);
    return end;
}

void Nemesis::count(Requirements::Entry& entry, uint64_t last_before) {
    ++entry.times_begun;
    if (!entry.is_met && !faults_.probes().watch(last_before, entry)) entry.meet();
}

void Nemesis::strike() {
    const uint64_t ordinal = strike_ordinal_++;
    if (rests_ || is_busy()) return;
    const NemesisFault* fault =
        fault_for(world_.chance().draw(ChanceKind::NemesisKind, 0, ordinal));
    if (fault == nullptr) return;
    std::function<void()> end = begin(*fault);
    if (!end) return;
    if (fault->of == NemesisClass::Request && !setup_.follow_up.never()) follow_up();
    end_after(duration_.sample(world_.chance().draw(ChanceKind::NemesisDuration, 0, ordinal)),
              std::move(end));
}

void Nemesis::end_after(Duration lasts, std::function<void()> end) {
    if (!end) return;
    if (!period_began_) period_began_ = world_.now();
    active_.emplace(++faults_begun_, std::move(end));
    agenda_.at(world_.now() + lasts, [this, number = faults_begun_] {
        const auto fault = active_.extract(number);
        if (fault && !stopped_) fault.mapped()();
    });
}

Requirements::Entry& Nemesis::entry_of(uint64_t number, const char* name) {
    return world_.requirements().enter({RequirementKind::OfFault, number}, "nemesis", [&] {
        return fmt::format(
            "no fault of the kind {} has had an effect; set a longer duration, or remove it", name);
    });
}

Requirements::Entry& Nemesis::entry_of(NemesisKind kind) {
    return entry_of(static_cast<uint64_t>(kind),
                    std::ranges::find(kNemesisFaults, kind, &NemesisFault::kind)->name);
}

void Nemesis::end_period() {
    const std::optional<Instant> began = std::exchange(period_began_, std::nullopt);
    if (began && listener_) listener_(*began);
}

void Nemesis::stop() {
    end_period();
    stopped_ = true;
}

void Nemesis::rest() {
    end_period();
    rests_ = true;
    if (stopped_) return;
    if (rounds_) rounds_->end();
    for (const auto& [number, end] : std::exchange(active_, {})) end();
}

void Nemesis::follow_up() {
    if (!setup_.follow_up.happens(detail())) return;
    if (needed_ && (detail() & 1) != 0) {
        // Often longer than the leader waits for this server.
        const auto timeouts = static_cast<int64_t>(below(detail(), 8));
        const Duration wait = world_.node(*needed_).options().election_timeout_max * timeouts;
        end_after(duration_.sample(detail()) + wait, begin_pause(*needed_));
        return;
    }
    const Duration soon{static_cast<int64_t>(below(detail(), 50'000'000))};
    agenda_.at(world_.now() + soon, [this] {
        if (!stopped_) strike();
    });
}

// Pauses the successor of an interim leader until the leader must have chosen another one. It needs
// a majority for so long, so all other faults end, and none begins.
void Nemesis::follow_up_hand_over(uint32_t leader) {
    const Node& node = world_.node(leader);
    const Raft& raft = node.replica().raft();
    if (raft.role() != Role::Leader) return;  // it may have ended in the same turn
    if (std::exchange(interim_term_, raft.current_term()) == raft.current_term()) return;
    const auto& voters = raft.configuration().voters();
    const auto successor = std::ranges::find_if(voters, [&](ServerId id) {
        return id != node.id() && world_.node(id.value() - 1).may_lead() &&
               raft.progress(id)->match_index == raft.log().last_index();
    });
    if (successor == voters.end() || !setup_.follow_up.happens(detail())) return;
    const Duration lasts = node.options().election_timeout_max * 3;
    agenda_.at(world_.now() + nanoseconds(1), [this, lasts, target = successor->value() - 1] {
        if (stopped_ || rests_) return;
        for (const auto& [number, end] : std::exchange(active_, {})) end();
        end_after(lasts, begin_pause(target));
        return_ = faults_begun_;
    });
}

std::function<void()> Nemesis::begin(NemesisKind kind) {
    const auto leader = current_leader(world_);
    switch (kind) {
        case NemesisKind::Crash:
            return begin_crash({any_server()});
        case NemesisKind::CrashLeader:
            return leader ? begin_crash({*leader}) : std::function<void()>();
        case NemesisKind::CrashSeveral: {
            std::vector<uint32_t> everybody;
            for (uint32_t i = 0; i < world_.servers(); ++i) everybody.push_back(i);
            return begin_crash(
                faults_.draw_servers(everybody, 1 + below(detail(), world_.servers())));
        }
        case NemesisKind::CrashLoop:
            return begin_crash_loop(any_server());
        case NemesisKind::Pause:
            return begin_pause(any_server());
        case NemesisKind::Partition:
            return begin_partition();
        case NemesisKind::IsolateLeader:
            return leader ? isolate(*leader, (detail() & 1) != 0) : std::function<void()>();
        case NemesisKind::IsolateLeaders:
            return leader ? begin_isolating_leaders(*leader) : std::function<void()>();
        case NemesisKind::OneWay:
            return drawn_.inject_partition(
                {(detail() & 1) != 0 ? PartitionShape::Mute : PartitionShape::Deaf,
                 {TargetKind::Servers, {world_.node(any_server()).id()}, 1},
                 false});
        case NemesisKind::HalfDeadLink:
            return begin_half_dead_link();
        case NemesisKind::Clog:
            return begin_clog();
        case NemesisKind::SlowLink:
            return begin_quality(false);
        case NemesisKind::LossyNetwork:
            return begin_quality(true);
        case NemesisKind::ClockStep:
            return begin_clock(true);
        case NemesisKind::ClockDrift:
            return begin_clock(false);
        case NemesisKind::ClockFreeze:
            return drawn_.inject(ChangeClock{.target = target_of({any_server()}),
                                             .freeze_for = DrawnFaults::kForEver});
        case NemesisKind::ClockStrobe:
            return begin_strobe();
        case NemesisKind::StallDisk:
            return begin_stall(any_server());
        case NemesisKind::ChangeMembers:
            if (!membership_changes_.strike(working())) return {};
            needed_ = membership_changes_.joins();
            return [] {};
        case NemesisKind::Transfer:
            return begin_transfer();
        case NemesisKind::Snapshot:
            return begin_snapshot(any_server());
        case NemesisKind::CorruptNetwork:
            return begin_corruption();
        case NemesisKind::SwapDisk:
            return begin_swap(any_server());
        case NemesisKind::LagDisk:
            begin_lag(any_server());
            return {};
        default:
            return begin_addition(kind);
    }
}

std::function<void()> Nemesis::begin_addition(NemesisKind kind) {
    switch (kind) {
        case NemesisKind::FailDiskCall:
            return begin_failing_call(any_server(), false);
        case NemesisKind::OldMessages:
            return begin_old_messages(any_server());
        case NemesisKind::LeaderReturns:
            if (const auto leader = current_leader(world_)) begin_return(*leader);
            return {};
        case NemesisKind::Command:
            return begin_command();
        default:
            CHECK(false);  // a change of a disk
    }
    return {};
}

std::function<void()> Nemesis::begin_stopping(uint32_t target, const Action& action) {
    if (!may_stop({target})) return {};
    ++stopping_[target];
    return [this, target, end = drawn_.inject(action)] {
        --stopping_[target];
        end();
    };
}

// A server that is marked for crash, or will crash again in a loop, does not count as working.
std::vector<bool> Nemesis::working() const {
    std::vector<bool> works;
    for (uint32_t i = 0; i < world_.servers(); ++i) {
        works.push_back(world_.node(i).working() && stopping_[i] == 0);
    }
    return works;
}

// True if a majority works without `targets`, in each of the possible configurations: the committed
// one, that of the leader, and the one that was requested last.
bool Nemesis::may_stop(const std::vector<uint32_t>& targets) const {
    if (!setup_.keep_majority_running) return true;
    std::vector<bool> rest = working();
    for (const uint32_t target : targets) rest[target] = false;
    return majority_among(world_.committed_configuration().configuration, rest) &&
           majority_among(present_configuration(world_), rest) &&
           (!membership_changes_.accepted() ||
            majority_among(*membership_changes_.accepted(), rest));
}

std::function<void()> Nemesis::begin_crash(const std::vector<uint32_t>& targets) {
    if (!may_stop(targets)) return {};
    // Mostly in the middle of an event, because that finds more bugs.
    const CrashMoment moment = below(detail(), 4) == 0 ? CrashMoment::Now : CrashMoment::AtEvent;
    std::vector<EndOfFault> crashes;
    for (const uint32_t position : targets) {
        ++stopping_[position];
        crashes.push_back(drawn_.inject(Crash{target_of({position}), moment}));
    }
    return [this, targets, crashes] {
        for (std::size_t i = 0; i < targets.size(); ++i) {
            --stopping_[targets[i]];
            crashes[i]();
            drawn_.try_disk(targets[i]);
        }
    };
}

bool Nemesis::dies_at(uint32_t position, const Write& write) {
    const std::size_t kind = rare_kind_of(write);
    if (kind == 0) return false;
    const uint64_t before = writes_.at(kind)++;
    const uint64_t bits =
        world_.chance().draw(ChanceKind::CrashAtWrite, static_cast<uint32_t>(kind), before);
    if (below(bits, setup_.crash_at_writes + before) != 0 || !may_stop({position})) return false;
    count(entry_of_writes());
    const Duration down = duration_.sample(detail());
    // Only a crash can leave some parts of a write, and few writes have several.
    const bool has_parts = std::popcount(kind) > 2 || (write.hard_state && !write.append.empty());
    const uint64_t fault = below(detail(), has_parts ? 16 : 6);
    if (fault < 4 && setup_.fail_disk_call > 0) {
        end_after(down, begin_failing_call(position, true));
        return false;
    }
    if (fault < 2) {
        DiskChange fails{.kind = DiskChangeKind::Fail};
        (fault == 0 ? fails.errors.read : fails.errors.write) = true;
        end_after(down, begin_failing_disk(position, fails));
        return false;
    }
    if (fault < 4) {
        end_after(down, begin_pause(position));
        return false;
    }
    ++stopping_[position];
    const auto crash = drawn_.inject(Crash{target_of({position}), CrashMoment::AtEvent});
    agenda_.at(world_.now() + down, [this, position, crash] {
        --stopping_[position];
        if (stopped_) return;
        crash();
        drawn_.try_disk(position);
    });
    return true;
}

// Several crashes and restarts, a few milliseconds apart.
std::function<void()> Nemesis::begin_crash_loop(uint32_t target) {
    if (!may_stop({target})) return {};
    ++stopping_[target];
    const uint64_t rounds = 2 + below(detail(), 6);
    Duration when;
    for (uint64_t round = 0; round < rounds; ++round) {
        when = when + Duration{static_cast<int64_t>(below(detail(), 30'000'000))};
        const auto down_for = Duration{static_cast<int64_t>(below(detail(), 10'000'000))};
        const bool last = round + 1 == rounds;
        agenda_.at(world_.now() + when, [this, target, down_for, last] {
            if (stopped_) return;
            const auto crash = drawn_.inject(Crash{target_of({target})});
            agenda_.at(world_.now() + down_for, [this, target, crash, last] {
                if (last) --stopping_[target];
                if (stopped_) return;
                crash();
                drawn_.try_disk(target);
            });
        });
        when = when + down_for;
    }
    return [] {};
}

std::function<void()> Nemesis::begin_pause(uint32_t target) {
    return begin_stopping(target, Pause{target_of({target})});
}

std::function<void()> Nemesis::begin_partition() {
    // The server that lags gets entries which the next leader may remove.
    const auto leader = current_leader(world_);
    if (lags_ && leader && leader != lags_ && below(detail(), 4) != 0) {
        return drawn_.inject_partition(
            {PartitionShape::Split, target_of({*leader, *lags_}), false});
    }
    const auto shape = static_cast<PartitionShape>(below(detail(), 8));
    static constexpr std::array<TargetKind, 4> kTargets = {TargetKind::Random, TargetKind::Leader,
                                                           TargetKind::Minority,
                                                           TargetKind::MinorityWithLeader};
    const Target target{kTargets[below(detail(), kTargets.size())], {}, 1};
    return drawn_.inject_partition({shape, target, below(detail(), 3) == 0});
}

std::function<void()> Nemesis::isolate(uint32_t target, bool cut_clients) {
    const Target alone{TargetKind::Servers, {world_.node(target).id()}, 1};
    return drawn_.inject_partition({PartitionShape::Isolate, alone, cut_clients});
}

std::function<void()> Nemesis::begin_isolating_leaders(uint32_t leader) {
    struct Relay {
        uint32_t isolated;
        std::function<void()> end;
        std::function<void()> look;
        bool over = false;
    };
    const auto relay = std::make_shared<Relay>(Relay{leader, isolate(leader, false), {}});
    const Options& options = world_.node(leader).options();
    const Duration span =
        options.election_timeout_max * static_cast<int64_t>(1 + below(detail(), 3));
    relay->look = [this, span, weak = std::weak_ptr(relay)] {
        const auto held = weak.lock();
        if (!held || held->over || stopped_) return;
        const auto next = current_leader(world_);
        if (next && *next != held->isolated) {
            held->end();
            held->isolated = *next;
            held->end = isolate(*next, false);
        }
        agenda_.at(world_.now() + span, held->look);
    };
    agenda_.at(world_.now() + span, relay->look);
    return [relay] {
        relay->over = true;
        relay->end();
    };
}

Network::Direction Nemesis::any_link() {
    const uint32_t from = any_server();
    const uint32_t to = any_server();
    return {from, from == to ? (to + 1) % world_.servers() : to};
}

// Cuts one direction of one of the leader's links. In 2020 such a partition kept an etcd cluster
// without a stable leader for six hours.
std::function<void()> Nemesis::begin_half_dead_link() {
    if (world_.servers() < 2) return {};
    Network::Direction link = any_link();
    if (const auto leader = current_leader(world_)) {
        if (link.from != *leader && link.to != *leader) {
            ((detail() & 1) != 0 ? link.from : link.to) = *leader;
        }
    }
    return block(LinkChange::Cut, {link});
}

std::function<void()> Nemesis::block(LinkChange change,
                                     const std::vector<Network::Direction>& links) {
    for (const Network::Direction& link : links)
        trace_link(link, change == LinkChange::Cut ? "cut" : "clogged");
    return drawn_.inject_on_links(change, links);
}

void Nemesis::trace_link(Network::Direction link, const char* state) {
    if (!world_.tracing()) return;
    world_.trace({TraceKind::Fault, {}, {}, FaultKind::Network, {world_.node(link.to).id()}},
                 fmt::format("the link from {} to {} is {}", link.from + 1, link.to + 1, state));
}

std::function<void()> Nemesis::begin_clog() {
    if (world_.servers() < 2) return {};
    return block(LinkChange::Clog, {any_link()});
}

std::vector<Network::Direction> Nemesis::all_links() const {
    std::vector<Network::Direction> links;
    for (uint32_t a = 0; a < world_.servers(); ++a) {
        for (uint32_t b = 0; b < world_.servers(); ++b) {
            if (a != b) links.push_back({a, b});
        }
    }
    return links;
}

std::function<void()> Nemesis::begin_quality(bool everywhere) {
    if (world_.servers() < 2) return {};
    if (!everywhere) {
        return drawn_.inject_on_links(LinkChange::Quality, {any_link()},
                                      [this](const LinkQuality&) { return setup_.slow; });
    }
    return drawn_.inject_on_links(LinkChange::Quality, all_links(),
                                  [this](const LinkQuality& standing) {
                                      LinkQuality quality = setup_.lossy;
                                      quality.latency = standing.latency;
                                      return quality;
                                  });
}

std::function<void()> Nemesis::begin_corruption() {
    return drawn_.inject_on_links(LinkChange::Quality, all_links(),
                                  [this](const LinkQuality& standing) {
                                      LinkQuality quality = standing;
                                      quality.corrupt = setup_.corrupt;
                                      return quality;
                                  });
}

// A random duration from -most to `most`.
Duration Nemesis::either_way(Duration most) {
    const auto size = static_cast<int64_t>(below(detail(), static_cast<uint64_t>(most.nanos) + 1));
    return Duration{(detail() & 1) != 0 ? size : -size};
}

std::function<void()> Nemesis::begin_clock(bool step) {
    const uint32_t target = any_server();
    if (step) {
        const Duration ahead = either_way(setup_.clock_step_max);
        const Duration by = ahead - clock_ahead_[target];
        drawn_.inject(ChangeClock{.target = target_of({target}), .step = by});
        clock_ahead_[target] = ahead;
        return [] {};
    }
    const int64_t drift = either_way(Duration{setup_.drift_ppm_max}).nanos;
    return drawn_.inject(ChangeClock{.target = target_of({target}), .drift_ppm = drift});
}

std::function<void()> Nemesis::begin_strobe() {
    const Duration by = either_way(setup_.clock_step_max);
    const auto every = static_cast<int64_t>(1 + below(detail(), 50));
    const ChangeClock::Strobe strobe{by, milliseconds(every), DrawnFaults::kForEver};
    return drawn_.inject(ChangeClock{.target = target_of({any_server()}), .strobe = strobe});
}

std::function<void()> Nemesis::begin_stall(uint32_t target) {
    return begin_stopping(target, StallDisk{target_of({target})});
}

void Nemesis::begin_lag(uint32_t target) {
    if (lags_ || world_.node(target).lost_for_good()) return;
    const uint64_t before = faults_.ongoing().last_number();
    const std::function<void()> mend =
        begin_failing_disk(target, {.kind = DiskChangeKind::Slow, .write = setup_.slow_write});
    if (!mend) return;
    lags_ = target;
    count(entry_of(NemesisKind::LagDisk), before);
    Duration lasts;
    for (int64_t i = 0; i < kLagDurations; ++i) lasts = lasts + duration_.sample(detail());
    agenda_.at(world_.now() + lasts, [this, target, mend] {
        lags_.reset();
        if (stopped_) return;
        // With the writes that are still in flight.
        if ((detail() & 1) != 0) drawn_.restart_at_once(target);
        mend();
    });
}

std::function<void()> Nemesis::begin_snapshot(uint32_t target) {
    if (!world_.node(target).running() || world_.node(target).paused()) return {};
    drawn_.inject(TakeSnapshot{target_of({target})});
    return [] {};
}

// To a random server, which may be down or not a voter, or to one that the leader chooses.
// Sometimes two operators request this at the same time.
std::function<void()> Nemesis::begin_transfer() {
    if (!current_leader(world_)) return {};
    const uint32_t operators = below(detail(), 4) == 0 ? 2 : 1;
    for (uint32_t i = 0; i < operators && current_leader(world_); ++i) {
        Target to;
        if (below(detail(), 3) != 0) {
            needed_ = any_server();
            to = target_of({*needed_});
        }
        drawn_.inject(TransferLeadership{to, true});
    }
    return [] {};
}

}  // namespace wavetank
