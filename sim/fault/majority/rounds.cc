// Follows what the servers do in a round, and answers with requests and crashes.
#include "sim/fault/majority/rounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace wavetank {
namespace {

constexpr Duration kMoment = microseconds(100);  // a request of a near client arrives in this time
// Most servers give a silent connection up within this time.
constexpr Duration kTransportTimeout = seconds(11);
// A server that is cut off has shown after so many what it does there.
constexpr uint64_t kMessagesOfOutsiderMax = 100;
// For each server of a round. Far fewer are enough to elect a leader and to repair the logs.
constexpr uint64_t kMessagesOfBlock = 1000;

// True if it reaches zero now.
bool counts_down(uint64_t& left) {
    if (left == 0) return false;
    return --left == 0;
}

}  // namespace

MajorityRounds::MajorityRounds(World& world, Agenda& agenda, Faults& faults, RoundsContext context)
    : world_(world),
      agenda_(agenda),
      context_(std::move(context)),
      faults_(world, agenda, faults.drawn()),
      requests_({world, agenda, faults_, context_.clients, dice_, number_,
                 std::bind_front(&MajorityRounds::on_answer, this)}) {}

void MajorityRounds::start(uint32_t rounds, Requirements::Entry& entry) {
    is_active_ = true;
    entry_ = &entry;
    rounds_left_ = rounds;
    world_.set_watcher(this);
    begin_calm_round(Contest::None);
}

void MajorityRounds::end() {
    if (!std::exchange(is_active_, false)) return;
    ++number_;
    world_.set_watcher(nullptr);
    faults_.end_all();
    faults_.in_turn([this] {
        context_.on_end();
        return true;
    });
}

void MajorityRounds::later(Duration wait, std::function<void()> what) {
    agenda_.at(world_.now() + wait, [this, number = number_, what = std::move(what)] {
        if (number == number_) what();
    });
}

void MajorityRounds::linger(Duration span) {
    ++number_;
    round_.is_over = true;
    later(span, [this] { next_round(); });
}

// --- What the servers do ---

void MajorityRounds::on_sync(uint32_t position) {
    agenda_.at(world_.now(), [this, position, life = world_.node(position).incarnation()] {
        if (is_active_ && life == world_.node(position).incarnation()) on_sync_begun(position);
    });
}

void MajorityRounds::on_send(Network::Direction link, uint64_t bytes) {
    const uint32_t at = link.from;
    servers_[at].sent_at = world_.now();
    if (round_.hits_early_send && world_.node(at).drive().free_at() > world_.now())
        later({}, [this, at] { on_send_in_sync(at); });
    if (link.to >= world_.servers()) return;
    if (!round_.group.contains(at)) {
        if (++servers_[at].messages == kMessagesOfOutsiderMax) faults_.pause(at);
        return;
    }
    // Such a message fills a socket's buffer, or is one of the largest that TCP sends.
    const uint64_t large = std::min<uint64_t>(context_.socket_buffer_bytes, 32U << 10) / 4 * 3;
    if (bytes >= large && round_.group.contains(link.to) && counts_down(round_.large_messages))
        later({}, [this, link] { on_large_message(link); });
    round_.load += 1 + bytes / (256 + context_.value_bytes);
    if (round_.load < kMessagesOfBlock * round_.group.size()) return;
    round_.load = 0;
    later({}, [this] { on_block_of_messages(); });
}

// Syncs that follow a start without a gap belong to its recovery.
bool MajorityRounds::is_recovering(uint32_t at) {
    const Node& node = world_.node(at);
    Server& server = servers_[at];
    const Instant started = node.started_at() + std::max(milliseconds(10), context_.start / 2);
    if (world_.now() > std::max(server.recovers_until, started)) return false;
    server.recovers_until = node.drive().free_at() + kMoment;
    return true;
}

void MajorityRounds::on_sync_begun(uint32_t at) {
    Server& server = servers_[at];
    if (counts_down(server.syncs_until_crash) && !round_.is_judged) {
        crash(at);
        return restart(at);
    }
    if (is_recovering(at)) return;
    server.syncs_until_crash = 0;
    const Node& node = world_.node(at);
    const Instant done = node.drive().free_at();
    agenda_.at(done + nanoseconds(1), [this, at, life = node.incarnation()] {
        if (is_active_ && life == world_.node(at).incarnation()) on_sync_done(at);
    });
    if (!round_.group.contains(at) || round_.is_over) return;
    // Syncs that follow each other closely are a chain. Each chain is counted anew.
    if (world_.now() > round_.chain_until) {
        round_.synced.clear();
        if (round_.end != End::Answer) round_.left = round_.chain;
    }
    round_.chain_until = done + context_.exchange * 2;
    round_.synced.push_back(at);
    if (round_.stumbles && round_.has_answer && dice_.happens(60)) return stumble(at);
    if (server.sent_at == world_.now()) on_send_in_sync(at);
    count(End::SyncBegins, at);
}

void MajorityRounds::on_sync_done(uint32_t at) {
    if (round_.contest == Contest::Campaigns && !round_.is_over) {
        if (std::ranges::contains(round_.synced, at)) return;
        round_.synced.push_back(at);
        faults_.pause(at);
        if (round_.synced.size() == 2) next_round();
        return;
    }
    if (!round_.group.contains(at)) return;
    count(End::SyncEnds, at);
    if (is_active_ && !round_.has_answer && round_.group.contains(at)) ask_unless_busy(at);
}

// The message may promise what is not durable yet.
void MajorityRounds::on_send_in_sync(uint32_t at) {
    if (!round_.hits_early_send || round_.is_over || !round_.group.contains(at)) return;
    if (!dice_.happens(round_.has_answer ? 70 : 10)) return;
    crash(at, CrashCause::PowerCut);
    round_.victim = round_.actor = at;
    linger(context_.exchange * 2);
}

// This part of a snapshot or a long log still arrives. Then the transfer ends with the round, or
// with a crash, or all servers are paused until its sender has given it up.
void MajorityRounds::on_large_message(Network::Direction link) {
    if (round_.is_over) return;
    faults_.block({link.to, link.from}, LinkChange::Clog);
    round_.is_silent = true;
    const auto end_with = [this](uint32_t victim, Duration wait) {
        round_.victim = round_.actor = victim;
        linger(wait);
        if (dice_.happens(mix_.crashes)) later(wait / 2, [this, victim] { crash(victim); });
    };
    if (dice_.happens(50))
        return end_with(dice_.happens(50) ? link.from : link.to, context_.exchange);
    ++number_;
    round_.is_over = true;
    for (const uint32_t at : all_) faults_.pause(at);
    later(kTransportTimeout + context_.failover, [=, this] {
        faults_.resume(link.from);
        faults_.open({link.to, link.from});
        faults_.resume(link.to);
        end_with(link.to, context_.failover / 2);
    });
}

void MajorityRounds::on_answer(const RoundRequests::Answer& answer) {
    const uint32_t at = answer.server;
    Server& server = servers_[at];
    server.waits_until = {};
    server.has_served = answer.is_done;
    if (!answer.is_done) ++server.refusals;
    if (!is_active_ || !answer.is_done) return;
    chief_ = at;
    former_chiefs_.insert(at);
    if (round_.is_silent) return;
    if (round_.is_over && answer.writes && round_.contest != Contest::Calm) return next_round();
    if (!round_.group.contains(at) || round_.is_over) return;
    const bool is_first = !std::exchange(round_.has_answer, true);
    const uint64_t number = number_;
    if (answer.writes) {
        if (answer.round == number_ && !std::exchange(round_.has_served, true)) {
            have_served_.insert(round_.group);
            served_ += round_.group.size() == all_.size() / 2 + 1 ? 1U : 0U;
            if (served_ > 0) entry_->meet();
        }
        if (round_.end != End::Answer) round_.left = 1;
        round_.end = End::Answer;
        if (round_.overtakes) return answer.round == number_ ? cut_connections() : void();
        if (round_.stumbles && round_.left == 2 && dice_.happens(40)) {
            const uint32_t victim = dice_.any_of(round_.group);
            if (world_.node(victim).capabilities().disk_errors) stumble(victim);
        }
        if (round_.left == 1 && round_.group != all_ && dice_.happens(mix_.visits))
            return visit_outsiders();
        count(End::Answer, at);
    }
    if (number != number_) return;
    for (uint64_t lane = is_first ? round_.lanes : 1; lane > 0; --lane)
        ask(at, /*may_read=*/answer.writes);
}

void MajorityRounds::count(End what, uint32_t at) {
    if (round_.is_over || what != round_.end || --round_.left > 0) return;
    round_.actor = at;
    // All servers get the time to catch up.
    if (round_.contest == Contest::Calm) return linger(context_.failover / 2);
    if (round_.contest == Contest::None && !round_.victim && rounds_left_ > 0 &&
        dice_.happens(mix_.crashes / 2)) {
        crash(at);
        round_.victim = at;
    }
    if (!dice_.happens(30)) return next_round();
    linger(dice_.up_to(context_.exchange));
}

// --- Faults within a round ---

// The process ends in a sync, or its next sync fails. Afterwards it may count on data that is only
// in the cache. The round goes on, and a power cut follows it.
void MajorityRounds::stumble(uint32_t at) {
    round_.stumbles = false;
    round_.victim = at;
    round_.victim_has_cache = true;
    if (world_.node(at).drive().free_at() <= world_.now()) {
        faults_.fail_next_sync(at);
        return later(context_.exchange * 4, [this, at] {
            faults_.mend_disks();
            if (dice_.happens(50)) crash(at);
            restart(at);
        });
    }
    kill(at);
    restart(at);
}

// After each of three writes in a row. From the first one on, half of the connections to a follower
// lose everything, so its leader may open new ones. Only these have the third write. Then the old
// connections deliver their data, and the round ends if the follower stores anything of it.
void MajorityRounds::cut_connections() {
    ++number_;
    if (--round_.left == 0) {
        round_.is_silent = true;
        round_.end = End::SyncEnds;
        round_.left = round_.chain = 1;
        later(context_.exchange * 2, [this] { faults_.restore_qualities(); });
        return later(context_.failover, [this] { next_round(); });
    }
    ServerGroup followers = round_.group;
    followers.erase(chief_);
    if (!round_.victim && !followers.empty()) {
        round_.victim = dice_.any_of(followers);
        for (const uint32_t from : round_.group) {
            if (from == round_.victim) continue;
            LinkQuality quality = world_.network().standing({from, *round_.victim});
            quality.cut_connections = Ratio::of(1, 2);
            faults_.change_quality({from, *round_.victim}, quality);
        }
    }
    requests_.put(chief_, context_.value_bytes);
    // A long wait costs many heartbeats.
    const Duration wait = dice_.happens(20) ? kTransportTimeout : seconds(1);
    later(wait + context_.failover * 2, [this] { next_round(); });
    later(context_.failover, [this] { keep_asking(context_.failover * 2); });
}

// A write is done. Servers that have led before must not answer with an older value, not even after
// old replies have reached them.
void MajorityRounds::visit_outsiders() {
    round_.actor = chief_;
    linger(context_.exchange);
    for (const uint32_t at : outside(round_.group)) {
        if (!servers_[at].has_served || !requests_.can_read()) continue;
        faults_.resume(at);
        requests_.read_newest(at);
        later(kMoment, [this, at] {
            for (std::size_t times = round_.group.size(); times > 0; --times) leak(at);
        });
        later(context_.exchange / 2, [this, at] { requests_.read_newest(at); });
    }
}

// What one server has sent to this one long ago arrives now, but nothing goes back.
void MajorityRounds::leak(uint32_t to) {
    if (all_.size() == 1) return;
    const uint32_t from = dice_.any_of(outside({to}));
    faults_.resume(to);
    faults_.open({from, to});
    if (!world_.tracing() || round_.group.contains(from) == round_.group.contains(to)) return;
    world_.trace({TraceKind::Fault, {}, {}, FaultKind::Network, {world_.node(to).id()}},
                 fmt::format("the link from {} to {} works again", from + 1, to + 1));
}

void MajorityRounds::crash(uint32_t at, std::optional<CrashCause> cause) {
    faults_.crash(at, cause);
    servers_[at] = {.refusals = servers_[at].refusals, .recovers_until = Instant::never()};
}

// Only a scenario may ask that the cache keeps the data of a failed sync (docs/linux.md).
void MajorityRounds::kill(uint32_t at) {
    const bool may_keep_cache = context_.survives_kills && !world_.node(at).goes_on_after_error();
    crash(at, may_keep_cache ? std::optional(CrashCause::Kill) : std::nullopt);
}

void MajorityRounds::restart(uint32_t at) {
    faults_.restart(at);
    Server& server = servers_[at];
    if (server.recovers_until != Instant::never()) return;
    server.recovers_until = {};
    if (round_.contest == Contest::None && dice_.happens(mix_.recoveries))
        server.syncs_until_crash = 1 + dice_.below(1 + dice_.below(4));
}

// --- Requests ---

void MajorityRounds::keep_asking(Duration pause) {
    const bool chief_serves = round_.has_answer && servers_[chief_].has_served && !round_.is_judged;
    for (const uint32_t at : round_.group) {
        if (!chief_serves || at == chief_) ask_unless_busy(at);
    }
    // Requests without an answer may pile up in a leader's log.
    const Duration next = round_.is_judged ? pause + pause / 4 : pause;
    later(pause, [this, next] { keep_asking(next); });
}

void MajorityRounds::ask_unless_busy(uint32_t at) {
    if (world_.now() < servers_[at].waits_until || round_.is_silent) return;
    // A write would end the equality of the logs before the election does.
    if (round_.contest == Contest::First) return;
    ask(at, /*may_read=*/true);
    // New writes keep coming while a new leader repairs the logs of the others.
    if (round_.stream_gap > Duration()) {
        later(round_.stream_gap, [this, at, refusals = servers_[at].refusals] {
            if (servers_[at].refusals == refusals)
                burst(at, 2 + dice_.below(10), round_.stream_gap);
        });
    }
}

void MajorityRounds::ask(uint32_t at, bool may_read) {
    servers_[at].waits_until = world_.now() + context_.failover / 4;
    // The servers need not take large values, so no verdict depends on them.
    if (round_.is_judged) return requests_.put(at, 0);
    if (may_read && requests_.can_read() &&
        dice_.happens(round_.has_answer ? mix_.reads / 3 : mix_.reads))
        return requests_.read(at);
    // The key of an open compare-and-set is of no further use, so it goes to a server that serves.
    round_.has_answer ? requests_.write(at, context_.value_bytes)
                      : requests_.put(at, context_.value_bytes);
}

// It ends at the first refusal.
void MajorityRounds::burst(uint32_t at, uint64_t writes, Duration gap) {
    requests_.put(at, context_.value_bytes);
    if (writes == 1) return;
    later(gap, [=, this, refusals = servers_[at].refusals] {
        if (servers_[at].refusals == refusals) burst(at, writes - 1, gap);
    });
}

}  // namespace wavetank
