// Opening, using and closing sessions. sessions_saving.cc saves them.
#include "core/server/sessions.h"

#include <algorithm>

#include "core/base/check.h"
#include "core/base/sometimes.h"

namespace wavetank {
namespace {

// The time between two entries, but at most `most`; the real difference may not fit into a
// Duration.
Duration passed(Instant earlier, Instant later, Duration most) {
    if (later <= earlier) return {};
    const auto between = static_cast<uint64_t>(later.nanos) - static_cast<uint64_t>(earlier.nanos);
    return between < static_cast<uint64_t>(most.nanos) ? later - earlier : most;
}

}  // namespace

SessionTable::SessionTable(const SessionLimits& limits) {
    set_limits(limits);
}

void SessionTable::set_limits(const SessionLimits& limits) {
    CHECK(limits.valid());
    limits_ = limits;
    limits_digest_ = hash_bytes(encode_session_limits(limits));
    enforce_limits();
}

// Closes the sessions that were unused for the longest time, until the limits hold. The newest
// session stays open.
void SessionTable::enforce_limits() {
    while (size() > limits_.sessions_max) {
        SOMETIMES("a session is closed to make room for a new one");
        close(sessions_.oldest);
    }
    while (request_ids() > limits_.request_ids_max) close(commands_.oldest);
    for (Order* order : {&sessions_, &commands_}) {
        while (order->reply_bytes > limits_.reply_bytes_max && order->oldest != order->newest) {
            SOMETIMES("a session is closed because its replies are too large");
            close(order->oldest);
        }
    }
}

// The position of the session in by_id_, or the position where it would be inserted.
std::size_t SessionTable::position_of(SessionId session) const {
    uint32_t& guess = guesses_[session.value() % guesses_.size()];
    if (guess < by_id_.size() && by_id_[guess].id == session) return guess;
    const auto place =
        std::lower_bound(by_id_.begin(), by_id_.end(), session,
                         [](const ById& known, SessionId wanted) { return known.id < wanted; });
    const auto position = static_cast<std::size_t>(place - by_id_.begin());
    guess = static_cast<uint32_t>(position);
    return position;
}

uint32_t SessionTable::slot_of(SessionId session) const {
    if (has_request_id(session)) {
        const auto found = by_request_id_.find(session);
        return found == by_request_id_.end() ? kNone : found->second;
    }
    const std::size_t position = position_of(session);
    if (position == by_id_.size() || by_id_[position].id != session) return kNone;
    return by_id_[position].slot;
}

SessionTable::Lookup SessionTable::find(SessionId session, uint64_t sequence) const {
    const uint32_t slot = slot_of(session);
    if (slot == kNone) return {Lookup::Verdict::NoSession, nullptr};
    const Session& found = slots_[slot];
    if (has_request_id(session) && sequence != found.unacknowledged) {
        return {Lookup::Verdict::Other, nullptr};
    }
    if (sequence < found.unacknowledged) return {Lookup::Verdict::Stale, nullptr};
    for (const Reply& kept : found.replies) {
        if (kept.sequence == sequence) return {Lookup::Verdict::Repeated, &kept.body};
    }
    return {Lookup::Verdict::New, nullptr};
}

uint64_t SessionTable::reply_digest(SessionId session, uint64_t sequence, std::string_view body) {
    return mix(mix(session.value(), sequence), hash_bytes(body));
}

uint64_t SessionTable::digest_of(const Session& session) {
    return mix(mix(session.id.value(), session.used_at.value()),
               mix(session.unacknowledged, static_cast<uint64_t>(session.used_time.nanos)));
}

void SessionTable::advance(Place place) {
    CHECK(place.index > index_);
    index_ = place.index;
    const Duration most = limits_.expire_after - limits_.expire_after / 2;
    time_ = time_ + std::min(passed(entry_time_, place.time, most), Instant::never() - time_);
    entry_time_ = place.time;
    // The limit `most` above ensures that sessions used more recently expire later.
    const auto too_old = [this](uint32_t slot) {
        return slot != kNone && time_ - slots_[slot].used_time >= limits_.expire_after;
    };
    while (too_old(sessions_.oldest)) {
        SOMETIMES("a session expires");
        close(sessions_.oldest);
    }
    while (too_old(commands_.oldest) &&
           index_.value() - slots_[commands_.oldest].used_at.value() >= limits_.request_ids_max) {
        close(commands_.oldest);
    }
}

SessionTable::Session* SessionTable::prepare(const SessionCommand& command) {
    if (command.kind == SessionCommandKind::Open) {
        open(SessionId(index_.value()), 1);
        return nullptr;
    }
    if (command.kind == SessionCommandKind::SetLimits) {
        Decoder body(command.body);
        if (const auto limits = decode_session_limits(body)) set_limits(*limits);
        return nullptr;
    }
    const uint32_t slot = slot_of(command.session);
    if (has_request_id(command.session)) {
        if (slot == kNone && command.kind == SessionCommandKind::Command) {
            return &open(command.session, command.sequence);
        }
        SOMETIMES("a request id is in the log twice");
        return nullptr;
    }
    if (slot == kNone) {
        SOMETIMES("a command of a session that does not exist is in the log");
        return nullptr;
    }
    if (command.kind == SessionCommandKind::Close) {
        close(slot);
        return nullptr;
    }
    use(slot, command.unacknowledged);
    if (command.kind == SessionCommandKind::KeepAlive) return nullptr;
    switch (find(command.session, command.sequence).verdict) {
        case Lookup::Verdict::New:
            break;
        case Lookup::Verdict::Repeated:
            SOMETIMES("a command is in the log twice and executed once");
            return nullptr;
        case Lookup::Verdict::Stale:
            SOMETIMES("a command arrives after its client has given up");
            return nullptr;
        case Lookup::Verdict::Other:
        case Lookup::Verdict::NoSession:
            CHECK(false);
    }
    Session& session = slots_[slot];
    if (!has_room(session, command.sequence)) {
        SOMETIMES("a command is refused because too many replies are kept");
        return nullptr;
    }
    return &session;
}

// Compares sequences, not the number of replies: the lowest unacknowledged command must always be
// accepted. Otherwise it could never be carried out, and so the others could never be acknowledged.
bool SessionTable::has_room(const Session& session, uint64_t sequence) const {
    if (sequence == session.unacknowledged) return true;
    return sequence - session.unacknowledged < limits_.replies_max &&
           session.reply_bytes < limits_.reply_bytes_max;
}

void SessionTable::remember(Session& session, uint64_t sequence, std::string&& reply) {
    const uint64_t digest = reply_digest(session.id, sequence, reply);
    session.reply_bytes += reply.size();
    order_of(session).reply_bytes += reply.size();
    auto& replies = session.replies;
    replies.emplace_back(sequence, digest, std::move(reply));
    for (auto at = replies.end() - 1; at != replies.begin() && sequence < at[-1].sequence; --at) {
        std::iter_swap(at, at - 1);
    }
    digest_ += digest;
    enforce_limits();  // this session is the newest one
}

SessionTable::Session& SessionTable::open(SessionId id, uint64_t unacknowledged) {
    Session session;
    session.id = id;
    session.used_at = index_;
    session.used_time = time_;
    session.unacknowledged = unacknowledged;
    const uint32_t slot = place(std::move(session));
    link_as_newest(slot);
    enforce_limits();
    return slots_[slot];
}

// Inserts a session, but not into the order of use. Requires a new id; for sessions opened by
// clients, it must be the highest so far.
uint32_t SessionTable::place(Session session) {
    CHECK(slots_.size() == size() + request_ids() + free_.size());  // no slot is lost
    session.digest = digest_of(session);
    digest_ += session.digest;
    for (const Reply& reply : session.replies) digest_ += reply.digest;
    order_of(session).reply_bytes += session.reply_bytes;
    uint32_t slot = kNone;
    if (free_.empty()) {
        slot = static_cast<uint32_t>(slots_.size());
        slots_.emplace_back();
    } else {
        slot = free_.back();
        free_.pop_back();
    }
    if (has_request_id(session.id)) {
        CHECK(by_request_id_.emplace(session.id, slot).second);
    } else {
        CHECK(by_id_.empty() || by_id_.back().id < session.id);
        by_id_.push_back({session.id, slot});
    }
    slots_[slot] = std::move(session);
    return slot;
}

void SessionTable::close(uint32_t slot) {
    Session& session = slots_[slot];
    keep_aside(session);
    digest_ -= session.digest;
    for (const Reply& reply : session.replies) digest_ -= reply.digest;
    order_of(session).reply_bytes -= session.reply_bytes;
    if (has_request_id(session.id)) {
        by_request_id_.erase(session.id);
    } else {
        const std::size_t position = position_of(session.id);
        CHECK(by_id_[position].slot == slot);
        by_id_.erase(by_id_.begin() + static_cast<std::ptrdiff_t>(position));
    }
    unlink(slot);
    session = Session{};
    free_.push_back(slot);
}

void SessionTable::use(uint32_t slot, uint64_t unacknowledged) {
    Session& session = slots_[slot];
    keep_aside(session);
    forget_replies(session, unacknowledged);
    digest_ -= session.digest;
    session.unacknowledged = std::max(session.unacknowledged, unacknowledged);
    session.used_at = index_;
    session.used_time = time_;
    session.digest = digest_of(session);
    digest_ += session.digest;
    if (sessions_.newest == slot) return;
    unlink(slot);
    link_as_newest(slot);
}

void SessionTable::forget_replies(Session& session, uint64_t unacknowledged) {
    auto& replies = session.replies;
    auto reply = replies.begin();
    for (; reply != replies.end() && reply->sequence < unacknowledged; ++reply) {
        digest_ -= reply->digest;
        session.reply_bytes -= reply->body.size();
        order_of(session).reply_bytes -= reply->body.size();
    }
    replies.erase(replies.begin(), reply);
}

void SessionTable::link_as_newest(uint32_t slot) {
    Session& session = slots_[slot];
    Order& order = order_of(session);
    session.older = order.newest;
    session.newer = kNone;
    (order.newest == kNone ? order.oldest : slots_[order.newest].newer) = slot;
    order.newest = slot;
}

void SessionTable::unlink(uint32_t slot) {
    const Session& session = slots_[slot];
    Order& order = order_of(session);
    (session.older == kNone ? order.oldest : slots_[session.older].newer) = session.newer;
    (session.newer == kNone ? order.newest : slots_[session.newer].older) = session.older;
}

}  // namespace wavetank
