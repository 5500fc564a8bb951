// Targets, crashes, pauses, partitions and links.
#include "sim/fault/faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/check.h"

namespace wavetank {
namespace {

// True if no fault could start.
bool none(const std::vector<OngoingFaults::Fault>& faults) {
    return std::all_of(faults.begin(), faults.end(),
                       [](const OngoingFaults::Fault& fault) { return fault.number == 0; });
}

// " 1 2 5", or " no server"
std::string list_of(std::span<const uint32_t> positions) {
    if (positions.empty()) return " no server";
    std::string text;
    for (const uint32_t position : positions) text += fmt::format(" {}", position + 1);
    return text;
}

// " server 2", " servers 1 2 5", or " no server"
std::string in_words(const std::vector<uint32_t>& positions) {
    const char* noun = positions.empty() ? "" : positions.size() == 1 ? " server" : " servers";
    return noun + list_of(positions);
}

}  // namespace

void Faults::carry_out(const Action& action) {
    std::visit(
        [this](const auto& kind) {
            constexpr bool kIsOfFaults = requires {
                act(kind);
            };
            CHECK(kIsOfFaults);
            if constexpr (kIsOfFaults) act(kind);
        },
        action);
}

// A random fault may begin during the action of a step, or during another one.
EndOfFault Faults::without_step(const std::function<void()>& what) {
    std::vector<EndOfFault> ends;
    std::vector<EndOfFault>* const outer = std::exchange(ends_, &ends);
    Actor* const actor = std::exchange(actor_, nullptr);
    std::string problem = problem_;
    what();
    problem_ = std::move(problem);
    actor_ = actor;
    ends_ = outer;
    return end_of_all(std::move(ends));
}

EndOfFault Faults::begin(const Action& action) {
    return without_step([&] { carry_out(action); });
}

Faults::LinksCut Faults::draw_partition(const Partition& partition) {
    LinksCut cut;
    without_step([&] { cut = links_cut_by(partition); });
    return cut;
}

std::vector<uint32_t> Faults::draw_servers(std::vector<uint32_t> from, std::size_t count) {
    without_step([&] { from = draw(from, count); });
    return from;
}

std::vector<uint32_t> Faults::all() const {
    std::vector<uint32_t> positions;
    for (uint32_t i = 0; i < world_.servers(); ++i) positions.push_back(i);
    return positions;
}

std::vector<uint32_t> Faults::voters() const {
    std::vector<uint32_t> positions;
    for (const ServerId id : present_configuration(world_).voters()) {
        positions.push_back(id.value() - 1);
    }
    return positions;
}

// The largest minority of the voters. If `leader` is given, it is included, also if it is the only
// one.
std::vector<uint32_t> Faults::a_minority(std::optional<uint32_t> leader) {
    std::vector<uint32_t> others = voters();
    const std::size_t minority = (others.size() - 1) / 2;
    if (!leader) return draw(others, minority);
    std::erase(others, *leader);
    std::vector<uint32_t> positions = {*leader};
    for (const uint32_t other : draw(others, std::max<std::size_t>(minority, 1) - 1)) {
        positions.push_back(other);
    }
    return positions;
}

std::vector<uint32_t> Faults::draw(std::vector<uint32_t> from, std::size_t count) {
    std::vector<uint32_t> drawn;
    while (drawn.size() < count && !from.empty()) {
        const auto at = from.begin() + static_cast<std::ptrdiff_t>(
                                           below(bits(ChanceKind::TargetDraw), from.size()));
        drawn.push_back(*at);
        from.erase(at);
    }
    return drawn;
}

void Faults::report(bool allowed, const std::string& what, const char* advice) {
    if (!is_step()) return;
    if (allowed) {
        if (!allowed_problem_.empty()) return;
        tell(FaultKind::Request, "may_be_nobody: " + what, {});
        allowed_problem_ = what;
    } else if (problem_.empty()) {
        problem_ = fmt::format("{}{}; if that may happen, add may_be_nobody: true", what, advice);
    }
}

void Faults::report_no_leader(bool allowed) {
    report(allowed, "there is no leader",
           "; to wait for one, add when { leader_exists: true } to the step");
}

std::vector<uint32_t> Faults::resolve(const Target& target) {
    std::vector<uint32_t> positions = servers_of(target);
    const bool with_leader =
        target.kind == TargetKind::Leader || target.kind == TargetKind::MinorityWithLeader;
    if (with_leader && !current_leader(world_)) {
        report_no_leader(target.may_be_nobody);
    } else if (target.kind == TargetKind::Minority && positions.empty()) {
        report(target, "there are too few voters for a minority");
    } else if (target.kind != TargetKind::Servers && positions.empty()) {
        report(target, why_nobody(target));
    }
    if (actor_ != nullptr) actor_->selected.push_back({target, positions});
    const bool counted =
        target.kind == TargetKind::Random || target.kind == TargetKind::RandomFollowers;
    if (counted && positions.size() < target.count) {
        report(target, fmt::format("the step needs {} servers, but there are only {}", target.count,
                                   positions.size()));
    }
    return positions;
}

std::vector<uint32_t> Faults::servers_of(const Target& target) {
    if (target.kind == TargetKind::Minority) return a_minority(std::nullopt);
    if (target.kind == TargetKind::MinorityWithLeader) return a_minority(current_leader(world_));
    const ServerNames no_names;
    std::vector<uint32_t> positions =
        servers_in_question(target, world_, actor_ != nullptr ? actor_->names : no_names);
    return is_drawn(target) ? draw(std::move(positions), target.count) : positions;
}

void Faults::note(Noted noted, const std::vector<uint32_t>& targets) {
    world_.note(static_cast<uint64_t>(noted.event) << 32 | noted.detail);
    for (const uint32_t position : targets) world_.note(position);
}

void Faults::tell(FaultKind kind, const std::string& words, const std::vector<uint32_t>& targets,
                  TraceTopic topic) {
    if (!world_.tracing()) return;
    World::TraceLine line{.kind = TraceKind::Fault, .fault = kind, .topic = topic};
    for (const uint32_t position : targets) line.concerned.push_back(world_.node(position).id());
    world_.trace(std::move(line), words);
}

FaultKind Faults::kind_of(FaultEvent event) {
    switch (event) {
        case FaultEvent::Crash:
        case FaultEvent::CrashAtEvent:
            return FaultKind::Process;
        case FaultEvent::Partition:
        case FaultEvent::PartitionEnds:
        case FaultEvent::ChangeLinks:
        case FaultEvent::HealNetwork:
            return FaultKind::Network;
        case FaultEvent::ChangeClock:
            return FaultKind::Clock;
        case FaultEvent::StallDisk:
            return FaultKind::Stall;
        case FaultEvent::ChangeDisk:
        case FaultEvent::WipeDisk:
            return FaultKind::Disk;
        case FaultEvent::ReplaceServer:
        case FaultEvent::ChangeMembers:
        case FaultEvent::NobodyChangesMembers:
        case FaultEvent::Transfer:
        case FaultEvent::NobodyTransfers:
        case FaultEvent::TakeSnapshot:
        case FaultEvent::Campaign:
            break;
    }
    return FaultKind::Request;
}

void Faults::trace(Noted noted, const char* what, const std::vector<uint32_t>& targets) {
    note(noted, targets);
    tell(kind_of(noted.event), what + in_words(targets), targets,
         targets.empty() ? TraceTopic::NoTarget : TraceTopic::None);
}

void Faults::act(const Crash& crash) {
    const auto targets = resolve(crash.target);
    if (crash.moment == CrashMoment::Now) {
        trace_step({FaultEvent::Crash}, "crash of", targets);
    } else {
        trace_step({FaultEvent::CrashAtEvent}, "crash at the next event of", targets);
    }
    Ongoing crashes;
    for (const uint32_t position : targets) {
        if (world_.node(position).running()) world_.node(position).set_crash_cause(crash.cause);
        crashes.push_back(ongoing_.crash(position, crash.moment));
    }
    if (none(crashes)) report(crash.target, "none of these servers runs");
    end_after(crash.restart_after, std::move(crashes));
}

EndOfFault Faults::ending(Ongoing faults) {
    return [this, faults = std::move(faults)] {
        bool any = false;
        for (const OngoingFaults::Fault& fault : faults) any |= ongoing_.end(fault);
        return any;
    };
}

void Faults::end_after(std::optional<Duration> span, Ongoing faults) {
    end_after(span, ending(std::move(faults)));
}

void Faults::end_after(std::optional<Duration> span, EndOfFault end) {
    if (!is_step()) return ends_->push_back(std::move(end));
    if (span) agenda_.at(world_.now() + *span, std::move(end));
}

void Faults::act(const Restart& restart) {
    bool any = false;
    for (const uint32_t position : resolve(restart.target)) {
        Node& node = world_.node(position);
        if (restart.sessions && !node.running()) node.set_session_limits(*restart.sessions);
        if (world_.commands() != nullptr && is_step() && !node.running()) {
            if (restart.command) world_.commands()->set_command(position, *restart.command);
            world_.set_standing(position, World::Standing::Member);
        }
        any |= ongoing_.restart(position);
    }
    if (!any) report(restart.target, "none of these servers is down");
}

void Faults::run(const RunCommand& command, const OwnCommands::Done& done) {
    if (world_.commands() == nullptr) return note_unsupported("commands beside an executable");
    const bool has_target = command.target != Target();
    const std::vector<uint32_t> servers =
        has_target ? resolve(command.target) : std::vector<uint32_t>();
    if (command.removes != Target()) {
        for (const uint32_t position : resolve(command.removes))
            world_.set_standing(position, World::Standing::Outside);
    }
    if (!has_target || !servers.empty()) {
        commands_.run(command.role(), command.command(), servers, done);
    } else if (done) {
        agenda_.at(world_.now(), done);
    }
}

void Faults::act(const Pause& pause) {
    Ongoing pauses;
    for (const uint32_t position : resolve(pause.target)) {
        pauses.push_back(ongoing_.pause(position));
    }
    if (none(pauses)) report(pause.target, "none of these servers runs");
    end_after(pause.resume_after, std::move(pauses));
}

void Faults::act(const Resume& resume) {
    bool any = false;
    for (const uint32_t position : resolve(resume.target)) any |= ongoing_.resume(position);
    if (!any) report(resume.target, "none of these servers is paused");
}

void Faults::add_both(Links& links, uint32_t a, uint32_t b) const {
    links.push_back({a, b});
    links.push_back({b, a});
}

void Faults::add_clients(Links& links, uint32_t server, bool to_server, bool from_server) const {
    for (uint32_t e = world_.servers(); e < world_.network().endpoints(); ++e) {
        if (to_server) links.push_back({e, server});
        if (from_server) links.push_back({server, e});
    }
}

// Two halves that cannot reach each other, and one server that reaches both.
Faults::LinksCut Faults::bridge(const std::vector<uint32_t>& targets) {
    std::vector<uint32_t> order = draw(all(), world_.servers());
    if (!targets.empty()) {
        std::iter_swap(order.begin(), std::find(order.begin(), order.end(), targets.front()));
    }
    Links links;
    const std::size_t middle = 1 + (order.size() - 1) / 2;
    for (std::size_t a = 1; a < middle; ++a) {
        for (std::size_t b = middle; b < order.size(); ++b) add_both(links, order[a], order[b]);
    }
    const std::span<const uint32_t> names = order;
    return {links,
            fmt::format("{} between{} |{}", list_of(names.first(1)),
                        list_of(names.subspan(1, middle - 1)), list_of(names.subspan(middle)))};
}

Faults::LinksCut Faults::ring() {
    const std::vector<uint32_t> order = draw(all(), world_.servers());
    Links links;
    const std::size_t n = order.size();
    for (std::size_t a = 0; a < n; ++a) {
        for (std::size_t b = a + 2; b < n; ++b) {
            if (a == 0 && b == n - 1) continue;  // these two are neighbours in the ring
            add_both(links, order[a], order[b]);
        }
    }
    return {links, list_of(order)};
}

Faults::LinksCut Faults::random_links() {
    LinksCut cut;
    for (uint32_t a = 0; a < world_.servers(); ++a) {
        std::vector<uint32_t> unreached;
        for (uint32_t b = 0; b < world_.servers(); ++b) {
            if (a == b || (bits(ChanceKind::PartitionDraw) & 1) == 0) continue;
            cut.links.push_back({a, b});
            unreached.push_back(b);
        }
        if (unreached.empty()) continue;
        cut.sides +=
            fmt::format("{} {} to{}", cut.sides.empty() ? "" : ",", a + 1, list_of(unreached));
    }
    return cut;
}

Faults::LinksCut Faults::links_cut_by(const Partition& partition) {
    std::vector<uint32_t> targets;
    switch (partition.shape) {
        case PartitionShape::Ring:
            return ring();
        case PartitionShape::Random:
            return random_links();
        case PartitionShape::Bridge:
            return bridge(resolve(partition.target));
        case PartitionShape::Halves:
            targets = draw(all(), world_.servers() / 2);
            break;
        case PartitionShape::Isolate:
        case PartitionShape::Split:
        case PartitionShape::Mute:
        case PartitionShape::Deaf:
            targets = resolve(partition.target);
            break;
    }
    const bool mute = partition.shape == PartitionShape::Mute;
    const bool deaf = partition.shape == PartitionShape::Deaf;
    const bool together =
        partition.shape == PartitionShape::Split || partition.shape == PartitionShape::Halves;
    const auto is_target = [&](uint32_t p) {
        return std::find(targets.begin(), targets.end(), p) != targets.end();
    };
    Links links;
    for (const uint32_t a : targets) {
        for (uint32_t b = 0; b < world_.servers(); ++b) {
            const bool among = is_target(b);
            if (a == b || (among && together)) continue;
            // Isolated targets cannot reach each other either; each such pair is cut from both
            // ends.
            if (!deaf) links.push_back({a, b});
            if (deaf || (!mute && !among)) links.push_back({b, a});
        }
        if (partition.cut_clients) add_clients(links, a, !mute, !deaf);
    }
    std::string sides = list_of(targets);
    if (together) {
        std::vector<uint32_t> others = all();
        std::erase_if(others, is_target);
        sides += " |" + list_of(others);
    }
    return {links, sides + (partition.cut_clients ? ", also from clients" : ""), targets};
}

void Faults::act(const Partition& partition) {
    const LinksCut cut = links_cut_by(partition);
    const bool has_target = partition.shape != PartitionShape::Halves &&
                            partition.shape != PartitionShape::Ring &&
                            partition.shape != PartitionShape::Random;
    if (cut.links.empty() && has_target) {
        report(partition.target, "there is no link that this could cut");
    } else if (cut.links.empty() && partition.shape != PartitionShape::Random) {
        problem_ = "there are too few servers for this partition";
    }
    Ongoing cuts;
    for (const Network::Direction& link : cut.links) cuts.push_back(ongoing_.cut(link));
    const EndOfFault end = ending(std::move(cuts));
    end_after(partition.heal_after, is_step() ? announce(partition.shape, cut, end) : end);
}

EndOfFault Faults::announce(PartitionShape shape, const LinksCut& cut, EndOfFault end) {
    static constexpr const char* kNames[] = {"isolate", "split",  "halves", "mute",
                                             "deaf",    "bridge", "ring",   "random cuts"};
    const auto& [links, sides, targets] = cut;
    world_.note(links.size());
    std::vector<uint32_t> ends;
    for (const Network::Direction& link : links) {
        if (link.from < world_.servers()) ends.push_back(link.from);
    }
    std::sort(ends.begin(), ends.end());
    ends.erase(std::unique(ends.begin(), ends.end()), ends.end());
    const auto number = static_cast<std::size_t>(shape);
    note({FaultEvent::Partition, number}, ends);
    tell(FaultKind::Network, kNames[number] + sides, targets.empty() ? ends : targets,
         targets.empty() && ends.empty() ? TraceTopic::NoTarget : TraceTopic::None);
    return [this, end = std::move(end)] {
        const bool any = end();
        if (any) trace({FaultEvent::PartitionEnds}, "end of a partition");
        return any;
    };
}

bool Faults::change_link(Network::Direction link, const ChangeLinks& change, Ongoing* begun) {
    switch (change.change) {
        case LinkChange::Cut:
            begun->push_back(ongoing_.cut(link));
            return true;
        case LinkChange::Restore:
            return ongoing_.restore(link);
        case LinkChange::Clog:
            begun->push_back(ongoing_.clog(link));
            return true;
        case LinkChange::Release:
            return ongoing_.release(link);
        case LinkChange::Quality:
            begun->push_back(ongoing_.change_quality(link, change.quality));
            return true;
    }
    return false;
}

void Faults::act(const ChangeLinks& change) {
    const auto from = resolve(change.from);
    const auto to = resolve(change.to);
    static constexpr const char* kNames[] = {"cut", "restored", "clogged", "released",
                                             "of another quality"};
    const auto kind = static_cast<std::size_t>(change.change);
    if (is_step()) {
        note({FaultEvent::ChangeLinks}, from);
        tell(FaultKind::Network,
             fmt::format("links from{} to{}{} are {}", list_of(from), list_of(to),
                         change.both_ways ? " and back" : "", kNames[kind]),
             to);
    }
    bool any_link = false;
    bool any_change = false;
    Ongoing begun;
    for (const uint32_t a : from) {
        for (const uint32_t b : to) {
            if (a == b) continue;
            any_link = true;
            any_change |= change_link({a, b}, change, &begun);
            if (change.both_ways) any_change |= change_link({b, a}, change, &begun);
        }
    }
    end_after(change.lasts, std::move(begun));
    if (any_change) return;
    report(change.from.may_be_nobody || change.to.may_be_nobody,
           !any_link                              ? "there is no link from a server to itself"
           : change.change == LinkChange::Restore ? "none of these links is cut"
                                                  : "none of these links is clogged");
}

void Faults::act(const HealNetwork&) {
    trace({FaultEvent::HealNetwork}, "the network heals");
    ongoing_.heal_links();
}

void Faults::end_all() {
    act(HealNetwork{});
    world_.network().plan({});
    world_.hold_ups().reset();
    const auto calm = [this](Network::Direction link) {
        world_.network().set_standing(link, without_random_faults(world_.network().standing(link)));
    };
    for (uint32_t a = 0; a < world_.servers(); ++a) {
        for (uint32_t b = 0; b < world_.network().endpoints(); ++b) {
            if (a == b) continue;
            calm({a, b});
            if (b >= world_.servers()) calm({b, a});
        }
    }
    end_clock_faults();
    if (disks_changed_) end_disk_faults();
    const std::vector<bool> members = members_that_count(world_);
    for (const uint32_t position : all()) {
        ongoing_.release_disk(position);
        ongoing_.resume(position);
        // Where a lost disk is the end of a server, those that are not members may have to replace
        // it.
        if (members[position] || !world_.node(position).capabilities().starts_empty) {
            ongoing_.restart(position);
        } else {
            ongoing_.forget_crashes(position);
        }
        const Node& node = world_.node(position);
        CHECK(!node.paused());
        CHECK(!node.marked_for_crash());
        CHECK(!node.disk_stalled());
        CHECK(!node.clock().frozen());
    }
    CHECK(world_.network().is_whole());
    CHECK(world_.network().undisturbed());
    if (disks_changed_) replacements_.look_after_all();
}

void Faults::set_qualities(const LinkQuality& links, const DiskQuality& disks) {
    Network& network = world_.network();
    for (uint32_t a = 0; a < network.endpoints(); ++a) {
        for (uint32_t b = 0; b < network.endpoints(); ++b) {
            if (a == b || std::min(a, b) >= world_.servers()) continue;
            network.set_standing({a, b}, links);
            network.set_distance({a, b}, {});
        }
    }
    for (const uint32_t position : all()) world_.node(position).drive().set_standing(disks);
}

void Faults::start_members() {
    const std::vector<bool> members = members_that_count(world_);
    for (const uint32_t position : all()) {
        if (members[position] && !world_.node(position).running()) ongoing_.restart(position);
    }
}

}  // namespace wavetank
