// Chooses the servers of each round, how it ends, and the faults at its beginning.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/fault/majority/rounds.h"
#include "sim/fault/targets.h"

namespace wavetank {

// Most defects need several rare things in one run. So most seeds have a theme, whose parts are all
// frequent.
MajorityRounds::Mix MajorityRounds::draw_mix() {
    enum Theme : uint8_t { Any, Elections, Logs, Disks, Reads, Connections, Transfers };
    // With small buffers, a snapshot takes several round trips. Many open writes would clog them.
    const uint64_t theme =
        context_.socket_buffer_bytes < kSocketBufferBytes
            ? uint64_t{Transfers}
            : dice_.one_of({Any, Elections, Logs, Logs, Disks, Disks, Reads, Connections});
    const auto share = [&](Theme of, uint64_t frequent, std::initializer_list<uint64_t> others) {
        return theme == of ? frequent : dice_.one_of(others);
    };
    // A crash also ends what a server has wrongly kept in its memory.
    const bool crashes = context_.may_crash && dice_.happens(theme == Disks  ? 100
                                                             : theme == Logs ? 25
                                                                             : 75);
    const bool has_sockets = world_.node(0).capabilities().sockets;
    return {.early_ends = share(Elections, 60, {10, 30, 60}),
            .first_chains = dice_.one_of({10, 60}),
            .long_rounds = dice_.one_of({0, 10, 30}),
            .streams = theme == Transfers ? 0 : dice_.one_of({0, 20, 60}),
            .reads = share(Reads, 80, {30, 60}),
            .crashes = crashes ? share(Disks, 80, {20, 50}) : 0,
            .early_sends = crashes ? dice_.one_of({0, 30, 60}) : 0,
            .recoveries = crashes ? dice_.one_of({0, 25, 60}) : 0,
            .stumbles = crashes ? share(Disks, 20, {0, 0, 15}) : 0,
            .transfers = share(Transfers, 70, {0, 30}),
            .pauses = dice_.one_of({60, 100, 100}),
            .clogs = dice_.one_of({0, 40, 100}),
            .leaks = dice_.one_of({0, 15, 40}),
            .overtakes = has_sockets ? share(Connections, 25, {0}) : 0,
            .stars = all_.size() > 3 ? dice_.one_of({0, 20, 60}) : 0,
            .visits = share(Reads, 70, {0, 0, 20}),
            .bursts = theme == Transfers ? 0 : share(Logs, 90, {10, 40, 80}),
            .calm = dice_.one_of({3, 10}),
            .contests = all_.size() > 2 ? share(Elections, 50, {0, 0, 10}) : 0};
}

ServerGroup MajorityRounds::outside(const ServerGroup& group) const {
    ServerGroup others;
    for (uint32_t at = 0; at < world_.servers(); ++at) {
        if (!group.contains(at)) others.insert(at);
    }
    return others;
}

void MajorityRounds::next_round() {
    const Round old = round_;
    const bool was_calm = old.group == all_;
    if (rounds_left_ == 0) return was_calm ? end() : begin_calm_round(Contest::None);
    Contest contest = Contest::None;
    if (old.contest != Contest::None && old.contest != Contest::FirstAgain) {
        contest = static_cast<Contest>(std::to_underlying(old.contest) + 1);
    } else if (dice_.happens(mix_.contests)) {
        return begin_calm_round(Contest::Calm);
    } else if (!was_calm && dice_.happens(mix_.calm)) {
        return begin_calm_round(Contest::None);
    }
    if (contest == Contest::Campaigns) {
        rivals_.clear();
        if (mix_.crashes == 0 || dice_.happens(30)) return begin_campaigns();
        // Afterwards no server has a leader, or a connection that the pivot's crash would break.
        for (const uint32_t at : all_) crash(at);
        contest = Contest::First;
    }
    --rounds_left_;
    if (old.contest == Contest::Campaigns) rivals_ = old.synced;
    pivot_ = draw_pivot(old);
    Round next = draw_round(draw_group(old, pivot_), contest);
    if (old.victim_has_cache) {
        crash(old.victim.value(), CrashCause::PowerCut);
    } else if (contest == Contest::Second) {
        if (mix_.crashes > 0 && old.victim != pivot_ && dice_.happens(60)) crash(pivot_);
    } else if (contest == Contest::None) {
        if (!old.victim && dice_.happens(mix_.crashes / 2)) crash(pivot_);
        if (dice_.happens(mix_.crashes / 3)) crash(dice_.any_of(all_));
    }
    begin(std::move(next));
    leave_behind(old);
}

void MajorityRounds::begin_calm_round(Contest contest) {
    begin({.group = all_, .left = 1 + dice_.below(2), .contest = contest});
}

// All servers have the same log. Two of them are stopped right after they have become candidates.
void MajorityRounds::begin_campaigns() {
    faults_.pause(chief_);
    begin({.group = {}, .contest = Contest::Campaigns});
}

uint32_t MajorityRounds::draw_pivot(const Round& old) {
    if (old.contest == Contest::Campaigns) return chief_;
    if (old.contest == Contest::Second) return pivot_;
    if (old.victim_has_cache || (old.victim && old.contest != Contest::First && dice_.happens(80)))
        return old.victim.value();
    // A voter has more to forget than a candidate, and a follower more than its leader.
    ServerGroup others = old.group;
    others.erase(old.has_answer || old.synced.empty() ? chief_ : old.synced.front());
    const bool follows = old.contest == Contest::First || dice_.happens(60);
    return dice_.any_of(follows && !others.empty() ? others : old.group);
}

ServerGroup MajorityRounds::draw_group(const Round& old, uint32_t pivot) {
    const std::size_t size = all_.size() / 2 + 1;
    ServerGroup group{pivot};
    ServerGroup wanted = outside(old.group);
    if (old.contest == Contest::Campaigns && rivals_.size() > 1) {
        group.insert(rivals_[0]);
        wanted.erase(rivals_[1]);
    } else if (old.contest == Contest::None && dice_.happens(20)) {
        wanted.clear();
    }
    while (group.size() < size) {
        const uint32_t next = dice_.any_of(wanted.empty() ? outside(group) : wanted);
        wanted.erase(next);
        group.insert(next);
    }
    return group;
}

MajorityRounds::Round MajorityRounds::draw_round(ServerGroup group, Contest contest) {
    Round next{.group = std::move(group), .contest = contest};
    const uint64_t voters = next.group.size();
    if (contest == Contest::First) {
        // It ends with one of the votes, or with the winner's first entry.
        next.end = dice_.happens(50) ? End::SyncEnds : End::SyncBegins;
        next.left = next.chain = voters + dice_.below(2) - (rivals_.empty() ? 0 : 1);
        return next;
    }
    if (contest != Contest::None) return next;
    if (dice_.happens(mix_.early_ends)) {
        next.end = dice_.happens(75) ? End::SyncEnds : End::SyncBegins;
        // Half of them end near the moment at which a candidate wins.
        next.left = next.chain =
            dice_.happens(50) ? voters + dice_.below(2) : 1 + dice_.below(voters * 3);
        // The first chain mostly comes from old messages.
        if (!dice_.happens(mix_.first_chains)) {
            next.left = UINT64_MAX;
            next.chain_until = world_.now() + context_.exchange * 2;
        }
    } else if (dice_.happens(mix_.overtakes)) {
        next.overtakes = true;
        next.left = 3;
        return next;
    } else if (dice_.happens(mix_.stumbles)) {
        next.stumbles = true;
        next.left = 2;
    } else if (dice_.happens(mix_.long_rounds)) {
        next.lanes = 1 + dice_.below(6);
        next.left = 1 + dice_.below(16);
    }
    if (dice_.happens(mix_.streams))
        next.stream_gap = microseconds(100) + dice_.up_to(context_.exchange / 3);
    if (dice_.happens(mix_.transfers)) next.large_messages = 1 + dice_.below(3);
    next.hits_early_send = dice_.happens(mix_.early_sends);
    if (next.hits_early_send && next.end == End::Answer) ++next.left;
    if (dice_.happens(mix_.stars)) {
        // After an answer, only the servers of that round can win.
        ServerGroup known;
        std::ranges::set_intersection(next.group, round_.has_answer ? round_.group : former_chiefs_,
                                      std::inserter(known, known.end()));
        next.centre = dice_.any_of(known.empty() ? next.group : known);
    }
    return next;
}

void MajorityRounds::begin(Round next) {
    ++number_;
    round_ = std::move(next);
    for (Server& server : servers_) server.messages = 0;
    faults_.mend_disks();
    faults_.restore_qualities();
    connect(/*connects_rest=*/round_.contest != Contest::Campaigns && dice_.happens(75));
    bool starts = world_.now() == Instant{};
    for (const uint32_t at : all_) {
        if (round_.group.contains(at)) faults_.resume(at);
        starts |= servers_[at].recovers_until == Instant::never();
        restart(at);
    }
    keep_asking(context_.failover);
    later(context_.failover * 4 + (starts ? context_.start : Duration()),
          [this] { on_time_out(); });
}

void MajorityRounds::connect(bool connects_rest) {
    const auto is_open = [&](uint32_t from, uint32_t to) {
        if (round_.group.contains(from) != round_.group.contains(to)) return false;
        if (!round_.group.contains(from)) return connects_rest;
        return !round_.centre || from == round_.centre || to == round_.centre;
    };
    // No message may pass while the links of both rounds are open.
    for (const bool opens : {false, true}) {
        for (const uint32_t from : all_) {
            for (const uint32_t to : all_) {
                if (from == to || is_open(from, to) != opens) continue;
                const bool clogs = round_.contest != Contest::None || dice_.happens(mix_.clogs);
                opens ? faults_.open({from, to})
                      : faults_.block({from, to}, clogs ? LinkChange::Clog : LinkChange::Cut);
            }
        }
    }
    if (!world_.tracing()) return;
    World::TraceLine line{.kind = TraceKind::Fault, .fault = FaultKind::Network};
    for (const uint32_t at : all_) line.concerned.emplace_back(at + 1);
    std::string words = fmt::format("{} are cut off from the others",
                                    server_words({round_.group.begin(), round_.group.end()}));
    if (round_.group == all_) words = "all servers are connected";
    if (round_.group.empty()) words = "no server reaches another one";
    if (round_.centre) words += fmt::format(", and reach only server {}", *round_.centre + 1);
    if (round_.is_judged) words += ", and have no other fault from now on";
    world_.trace(std::move(line), std::move(words));
}

// The other servers are mostly paused. They keep their terms and their belief that they lead, and
// cost no time. Before that, a leader among them collects entries that the majority lacks.
void MajorityRounds::leave_behind(const Round& old) {
    const uint32_t former = old.has_answer ? chief_ : old.actor.value_or(pivot_);
    const bool bursts = round_.contest == Contest::None && dice_.happens(mix_.bursts);
    if (bursts) burst(former, 1 + dice_.below(dice_.one_of({3, 20, 30})), microseconds(100));
    for (const uint32_t at : outside(round_.group)) {
        if (dice_.happens(mix_.pauses))
            later(context_.exchange * (bursts ? 3 : 1), [this, at] { faults_.pause(at); });
    }
    if (round_.contest == Contest::None && dice_.happens(mix_.leaks))
        later(dice_.up_to(context_.failover * 2), [this] { leak(dice_.any_of(all_)); });
}

}  // namespace wavetank
