// Uses lists and simple loops. Two bounds tell when a loop over all sessions is needed.
#include "sim/check/safety/session_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "core/base/text.h"

namespace wavetank {

const SessionRules::Session* SessionRules::find(SessionId id) const {
    const auto found = std::ranges::lower_bound(sessions_, id, {}, &Session::id);
    return found != sessions_.end() && found->id == id ? &*found : nullptr;
}

// Clocks may have any value, so the difference of two times may not fit into a Duration.
bool SessionRules::is_too_old(Instant used) const {
    const uint64_t unused = static_cast<uint64_t>(time_.nanos) - static_cast<uint64_t>(used.nanos);
    return unused >= static_cast<uint64_t>(limits_.expire_after.nanos);
}

// One entry advances the time by half of expire_after at most, and not at all if its own time is
// earlier than the last one.
void SessionRules::pass_time(Instant entry) {
    const Instant before = std::exchange(entry_time_, entry);
    if (entry <= before) return;
    const Duration most = limits_.expire_after - limits_.expire_after / 2;
    const uint64_t between =
        static_cast<uint64_t>(entry.nanos) - static_cast<uint64_t>(before.nanos);
    const bool little = between < static_cast<uint64_t>(most.nanos);
    time_ = time_ + std::min(little ? entry - before : most, Instant::never() - time_);
}

void SessionRules::expire() {
    if (sessions_.empty() || !is_too_old(none_used_before_)) return;
    for (const Session& session : sessions_) {
        if (is_too_old(session.used_time)) ended_.emplace_back(session, "it has expired");
    }
    std::erase_if(sessions_,
                  [this](const Session& session) { return is_too_old(session.used_time); });
    none_used_before_ = time_;
    for (const Session& session : sessions_) {
        none_used_before_ = std::min(none_used_before_, session.used_time);
    }
}

std::string SessionRules::use_of(const Session& session) const {
    return fmt::format("session {} (last used at index {}, {} ago; {} bytes of replies)",
                       session.id.value(), session.used_at.value(),
                       rounded(time_ - session.used_time), session.reply_bytes());
}

std::string SessionRules::last_ends() const {
    std::string words;
    for (const auto& [session, why] : ended_) words += use_of(session) + " must end: " + why + "; ";
    if (ended_.empty() && !sessions_.empty()) {
        words = "none may end, not even " +
                use_of(*std::ranges::min_element(sessions_, {}, &Session::used_at)) + "; ";
    }
    return words + fmt::format("expire_after is {}, sessions_max {}, reply_bytes_max {}",
                               rounded(limits_.expire_after), limits_.sessions_max,
                               limits_.reply_bytes_max);
}

std::string SessionRules::words_of(SessionId id) const {
    if (has_request_id(id)) {
        return fmt::format(
            "it has a request id; {} are known, request_ids_max is {}, reply_bytes_max {}",
            named_.size(), limits_.request_ids_max, limits_.reply_bytes_max);
    }
    const Session* session = find(id);
    if (session == nullptr) return fmt::format("session {} has ended", id.value());
    return fmt::format(
        "session {} waits for commands from {} on, and has {} replies with {} bytes; replies_max "
        "is {}, reply_bytes_max {}",
        id.value(), session->unacknowledged, session->done.size(), session->reply_bytes(),
        limits_.replies_max, limits_.reply_bytes_max);
}

bool SessionRules::is_open(SessionId id) const {
    return find(id) != nullptr;
}

bool SessionRules::has_reply(SessionId id, uint64_t sequence) const {
    const Session* session = find(id);
    return session != nullptr && std::ranges::count(session->done, sequence, &Done::sequence) > 0;
}

uint64_t SessionRules::Session::reply_bytes() const {
    uint64_t sum = 0;
    for (const Done& command : done) sum += command.reply_bytes;
    return sum;
}

void SessionRules::enforce_limits() {
    if (reply_bytes_bound_ <= limits_.reply_bytes_max && sessions_.size() <= limits_.sessions_max &&
        named_.size() <= limits_.request_ids_max) {
        return;
    }
    reply_bytes_bound_ = 0;
    const auto too_many = [this](const auto& all, uint64_t most, auto bytes_of) {
        uint64_t bytes = 0;
        for (const auto& each : all) bytes += bytes_of(each);
        const bool has_excess =
            all.size() > most || (all.size() > 1 && bytes > limits_.reply_bytes_max);
        if (!has_excess) reply_bytes_bound_ += bytes;
        return has_excess;
    };
    while (too_many(sessions_, limits_.sessions_max,
                    [](const Session& session) { return session.reply_bytes(); })) {
        const auto oldest = std::min_element(
            sessions_.begin(), sessions_.end(),
            [](const Session& a, const Session& b) { return a.used_at < b.used_at; });
        ended_.emplace_back(*oldest, "it is the least recently used one, and there is no room");
        sessions_.erase(oldest);
    }
    while (too_many(named_, limits_.request_ids_max,
                    [](const Named& command) { return command.reply_bytes; })) {
        named_.erase(named_.begin());
    }
}

bool SessionRules::carries_out(Session& session, const Done& command) {
    if (command.sequence < session.unacknowledged) return false;
    const uint64_t ahead = command.sequence - session.unacknowledged;
    if (ahead >= limits_.replies_max) return false;
    if (ahead > 0 && session.reply_bytes() >= limits_.reply_bytes_max) return false;
    const bool repeated =
        std::any_of(session.done.begin(), session.done.end(),
                    [&](const Done& earlier) { return earlier.sequence == command.sequence; });
    if (repeated) return false;
    session.done.push_back(command);
    reply_bytes_bound_ += command.reply_bytes;
    enforce_limits();
    return true;
}

void SessionRules::forget_named(LogIndex index) {
    while (!named_.empty() && is_too_old(named_.front().time) &&
           index.value() - named_.front().index.value() >= limits_.request_ids_max) {
        named_.erase(named_.begin());
    }
}

bool SessionRules::carries_out_named(const Named& command) {
    const bool known = std::any_of(named_.begin(), named_.end(),
                                   [&](const Named& earlier) { return earlier.id == command.id; });
    if (known) return false;
    named_.push_back(command);
    reply_bytes_bound_ += command.reply_bytes;
    enforce_limits();
    return true;
}

bool SessionRules::apply(LogIndex index, const Entry& entry,
                         const std::optional<SessionCommand>& command, uint64_t reply_bytes) {
    ended_.clear();
    pass_time(entry.time);
    expire();
    forget_named(index);
    if (!command) return false;
    if (command->kind == SessionCommandKind::SetLimits) {
        Decoder body(command->body);
        limits_ = decode_session_limits(body).value_or(limits_);
        enforce_limits();
        return false;
    }
    if (has_request_id(command->session)) {
        return command->kind == SessionCommandKind::Command &&
               carries_out_named({command->session, index, time_, reply_bytes});
    }
    if (command->kind == SessionCommandKind::Open) {
        if (sessions_.empty()) none_used_before_ = time_;
        sessions_.push_back({SessionId(index.value()), index, time_, 1, {}});
        enforce_limits();
        return false;
    }
    const auto session = std::ranges::lower_bound(sessions_, command->session, {}, &Session::id);
    if (session == sessions_.end() || session->id != command->session) return false;
    if (command->kind == SessionCommandKind::Close) {
        ended_.emplace_back(*session, "its client closes it");
        sessions_.erase(session);
        return false;
    }
    session->used_at = index;
    session->used_time = time_;
    session->unacknowledged = std::max(session->unacknowledged, command->unacknowledged);
    std::erase_if(session->done,
                  [&](const Done& earlier) { return earlier.sequence < session->unacknowledged; });
    return command->kind == SessionCommandKind::Command &&
           carries_out(*session, {command->sequence, reply_bytes});
}

}  // namespace wavetank
