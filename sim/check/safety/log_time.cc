// Notes the true time of each entry and message, and compares the differences.
#include "sim/check/safety/log_time.h"

#include <algorithm>
#include <utility>

#include "core/base/text.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// A leader that rests appends an entry for the time after this many minimum election timeouts at
// the earliest.
constexpr int64_t kRestingTimeouts = 10;

}  // namespace

LogTimeOracle::Made& LogTimeOracle::made(EntryId id) {
    if (id.value() >= made_.size()) made_.resize(id.value() + 1);
    return made_[id.value()];
}

void LogTimeOracle::on_step(const ServerShadow& server, const Observation& now) {
    const EntryId last = server.memory.log.last();
    if (now.role != Role::Leader) {
        const auto* recv = std::get_if<Recv>(now.input);
        const auto* append = recv != nullptr ? std::get_if<AppendEntries>(&recv->message) : nullptr;
        if (append != nullptr) hear(server, now, *append);
    } else if (last != server.memory.before.last) {
        take_new_entries(server, now);
    } else if (shadow_.depends_on_time() && now.last_applied == now.log->last_index()) {
        // It has tried to append an entry if it refuses a proposal now.
        Made& rest = made(last);
        // A leader has a step at each heartbeat. A longer gap is a pause, and no rest.
        const Duration gap = shadow_.now - std::max(rest.rested_until, rest.moment.at);
        if (gap > server.options.election_timeout_max) return;
        rest.rested_until = now.output->proposed.empty() ? shadow_.now : Instant{};
    }
}

void LogTimeOracle::hear(const ServerShadow& server, const Observation& now,
                         const AppendEntries& message) {
    if (message.term != now.current_term || message.term != now.log->last_term()) return;
    const auto is_refusal = [](const Event& event) {
        return std::holds_alternative<Refused>(event);
    };
    const bool asks_nothing = !message.prev_log_index && message.entries.empty();
    const bool fits =
        (asks_nothing || now.log->matches(message.prev_log_index, message.prev_log_term)) &&
        std::ranges::none_of(now.output->events, is_refusal);
    if (!fits || server.memory.write_failed) return;
    Heard& heard = servers_[server];
    // The receiver cannot tell the time zero from none. So it only learns something from such a
    // message if it has heard no other time, and the message is not older than its last entry.
    const bool knows_more =
        (heard.term == message.term && heard.moment.time != Instant{}) ||
        message.prev_log_index.plus(message.entries.size()) != now.log->last_index();
    // It then counts from its last entry, which may be before the time zero.
    if (message.time == Instant{} && (knows_more || now.log->last_clock().local < Instant{}))
        return;
    heard = {message.term, now_with(message.time)};
}

void LogTimeOracle::take_new_entries(const ServerShadow& leader, const Observation& now) {
    const EntryId before = leader.memory.before.last;
    for (LogIndex i = shadow_.tree[before].index.next(); i <= now.log->last_index(); i = i.next()) {
        const Instant time = now.log->entry_at(i).time;
        judge(leader, now.current_term, before, time);
        made(leader.memory.log.at(i)).moment = now_with(time);
    }
}

void LogTimeOracle::on_heartbeat(const ServerShadow& leader, const AppendEntries& heartbeat) {
    const EntryId last = leader.memory.log.last();
    if (shadow_.tree[last].term != heartbeat.term) return;
    judge(leader, heartbeat.term, last, heartbeat.time);
}

void LogTimeOracle::judge(const ServerShadow& leader, Term term, EntryId before, Instant time) {
    const Moment entry = made(before).moment;
    if (!entry.known() || !has_times_) return;
    const Duration counted = time - entry.time;
    const Duration passed = shadow_.now - entry.at;
    const Term term_before = shadow_.tree[before].term;
    const Heard& heard = servers_[leader];
    // A snapshot brings the entry, but no newer time. So what the old leader's clock has lost
    // between its last message and the entry may be counted, and what the new one's has gained.
    const bool heard_before = term_before != term && heard.term == term_before;
    const Moment& told = heard_before ? heard.moment : entry;
    const Duration made_up =
        std::max((entry.lost - told.lost) + (entry.gained - told.gained), Duration{});
    if (counted - passed - made_up > gained_ - entry.gained) {
        findings_.report(
            kLogTime, "server {}, leader of term {}, counts {} since {}, but only {} have passed",
            leader.id, term, rounded(counted), shadow_.tree.describe(before), rounded(passed));
        return;
    }
    Moment from = entry;
    if (term_before != term) {
        from = heard.term == term_before ? heard.moment : now_with(entry.time);
    }
    const Duration missing = (shadow_.now - from.at) - (time - from.time) - (lost_ - from.lost);
    if (missing <= Duration{} && counted >= Duration{}) return;
    findings_.report(kLogTime,
                     "server {}, leader of term {}, counts {} too little since {}; {} have passed",
                     leader.id, term, rounded(std::max(missing, Duration{} - counted)),
                     shadow_.tree.describe(before), rounded(passed));
}

void LogTimeOracle::on_apply(const ServerShadow& server, const AppliedEntry& application) {
    const Seen now{server.memory.log.find(application.index), application.time, application.due};
    const std::optional<Seen> before = std::exchange(seen_, now);
    if (!before || shadow_.tree[now.entry].before != before->entry) return;
    const Made earlier = made(before->entry);
    if (!earlier.moment.known() || !made(now.entry).moment.known()) return;
    const Duration seen = now.time - before->time;
    const Duration by_entries = application.entry.time - earlier.moment.time;
    if (seen > std::max(by_entries, Duration{})) {
        findings_.report(
            kLogTime,
            "the application sees {} pass before index {}, but the entries are only {} "
            "apart",
            rounded(seen), application.index, rounded(by_entries));
    }
    // The timeouts of the leader that has rested count, whoever applies the next entry.
    const LeadershipRecord* led = shadow_.leaderships.find(shadow_.tree[before->entry].term);
    const Options& options = (led != nullptr ? shadow_.server(led->server) : server).options;
    const Duration rested = std::min(earlier.rested_until - earlier.moment.at, by_entries) -
                            (lost_ - earlier.moment.lost);
    const Duration wait =
        before->due == Instant::never() ? rested : std::max(before->due - before->time, Duration{});
    if (rested - wait > options.heartbeat_interval + options.election_timeout_max) {
        findings_.report(kLogTime,
                         "a timer of the application was due {} after index {}, but the leader "
                         "rested for {} and appended no entry",
                         rounded(wait), application.index.previous(), rounded(rested));
    }
    const Duration most = std::max(seen, options.election_timeout_min * kRestingTimeouts);
    if (seen >= by_entries || rested <= most + options.election_timeout_max * 2) return;
    findings_.report(kLogTime,
                     "the application sees {} pass before index {}, but {} have passed, in which "
                     "the leader rested and appended no entry",
                     rounded(seen), application.index, rounded(rested));
}

}  // namespace wavetank
