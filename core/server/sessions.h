// Exactly-once execution (thesis 6.3): a client that gets no reply sends its command again, perhaps
// to another leader, but the command must be carried out only once. The session table is part of
// the replicated state. For each session it stores the replies that the client has not
// acknowledged. A command with a stored reply is not carried out again. A command with a sequence
// below the acknowledged ones is stale: nobody waits for its reply. So a client may have several
// commands in flight, in any order.
//
// A session ends when its client closes it, when it was unused for too long, or when there are too
// many sessions. All of this depends only on the log, so it is the same on every server. The limits
// are set by entries in the log, too. If a limit is lowered, the sessions that were unused for the
// longest time are closed at once, until it holds (session_limits.h).
//
// Time is the sum of the differences between consecutive entries (Entry::time). Leaders of release
// b4c874ca give entries the time of their own clocks, and all releases must come to the same state.
// So a difference below zero counts as zero, and one entry counts for at most half of expire_after.
// A long outage therefore does not end the sessions of clients that use them at least twice in
// expire_after.
//
// A command with a request id (core/env/request_id.h) opens its own session, which stores its
// reply. These sessions are counted separately from the others, so neither kind can replace the
// other; if there are too many, the oldest is dropped. They never expire by time alone: if the
// clock of a new leader is an hour ahead, clients may just then repeat their requests to the old
// leader.
//
// Saved state (core/base/bytes.h), with sessions in increasing order of their ids:
//   the limits (session_limits.h)
//   u64 time, u64 time of the last entry, both in nanoseconds, u32 sessions, then of each session:
//     u64 id, u64 index and u64 time of the last use, u64 unacknowledged, u32 replies, then of each
//     reply, by sequence, rising: u64 sequence, bytes body
//   A command with a request id: `unacknowledged` is its sequence, and it has one reply.
// It is saved while the table continues to change, in the same way as a state machine
// (core/applications/key_value/kv.h).
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/base/inlining.h"
#include "core/base/time.h"
#include "core/env/request_id.h"
#include "core/server/session_command.h"
#include "core/server/session_limits.h"

namespace wavetank {

class SessionTable {
 public:
    // Requires valid limits.
    explicit SessionTable(const SessionLimits& limits = {});
    const SessionLimits& limits() const { return limits_; }

    struct Lookup {
        enum class Verdict : uint8_t {
            New,        // not carried out yet
            Repeated,   // carried out; `reply` is its reply
            Stale,      // the client has acknowledged the reply, or given up
            Other,      // its request id belongs to another command, which was carried out
            NoSession,  // there is no such session
        };
        Verdict verdict = Verdict::NoSession;
        const std::string* reply = nullptr;  // Repeated: valid until the table changes
    };
    Lookup find(SessionId session, uint64_t sequence) const;
    bool contains(SessionId session) const { return slot_of(session) != kNone; }
    // The number of sessions opened by clients.
    std::size_t size() const { return by_id_.size(); }
    std::size_t request_ids() const { return by_request_id_.size(); }
    // The time of the log. Never decreases.
    Instant time() const { return time_; }
    // Entry::time of the last entry.
    Instant entry_time() const { return entry_time_; }

    // Call this for each applied entry of any kind, because it advances the time. Closes sessions
    // that were unused for too long. Requires increasing indexes.
    struct Place {
        LogIndex index;
        Instant time;
    };
    void advance(Place place);
    // Instead of that for an entry of release 82b04be (version_1_state.h), with the server's
    // options.
    WAVETANK_RARE void advance_as_version_1(Place place, const SessionLimits& options);
    // Carries out the command of that entry. For a command of the state machine, this calls
    // `apply(body) -> reply` if the command is new, its session exists, and the session does not
    // store too many replies (SessionLimits). True if `apply` was called.
    template <class Apply>
    bool carry_out(const SessionCommand& command, Apply apply) {
        Session* session = prepare(command);
        if (session == nullptr) return false;
        remember(*session, command.sequence, apply(command.body));
        return true;
    }

    // As in Machine: marks the state, saves it in slices, or drops the mark.
    void freeze();
    bool save_some(std::string& out, std::size_t bytes_max);
    void thaw() { frozen_.reset(); }
    // Loads a saved state, and does not read the bytes after it. Returns false, and changes
    // nothing, if it is invalid.
    [[nodiscard]] bool load(Decoder& from);

    // Digest of the whole state; updated with each change.
    uint64_t digest() const {
        return mix(digest_ + limits_digest_, mix(static_cast<uint64_t>(time_.nanos),
                                                 static_cast<uint64_t>(entry_time_.nanos)));
    }

 private:
    static constexpr uint32_t kNone = UINT32_MAX;
    struct Reply {
        Reply() = default;
        Reply(uint64_t of, uint64_t hash, std::string&& text)
            : sequence(of), digest(hash), body(std::move(text)) {}
        uint64_t sequence = 0;
        uint64_t digest = 0;
        std::string body;
    };
    struct Session {
        SessionId id;
        // The last use. Each entry uses at most one session, so all of these differ.
        LogIndex used_at;
        Instant used_time;
        uint64_t unacknowledged = 1;  // increases
        std::vector<Reply> replies;   // ordered by sequence; all are at least `unacknowledged`
        uint64_t reply_bytes = 0;     // total size of the replies
        uint64_t digest = 0;          // of everything except the replies
        // The slots of the neighbours of the same kind, in the order of use.
        uint32_t older = kNone;
        uint32_t newer = kNone;
    };
    struct ById {
        SessionId id;
        uint32_t slot;
    };
    // The slots at both ends of the order of use.
    struct Order {
        uint32_t oldest = kNone;
        uint32_t newest = kNone;
        uint64_t reply_bytes = 0;  // total for these sessions
    };
    // See KvMachine::Frozen. Not saved yet are the sessions after `written` that existed at
    // freeze(). A session is taken from `aside` (encoded) if it is there, otherwise from the table.
    struct Frozen {
        SessionLimits limits;
        Instant time;
        Instant entry_time;
        uint32_t sessions = 0;
        SessionId last;         // sessions opened later have higher ids,
        LogIndex last_command;  // and later request ids have a higher index
        SessionId written;
        bool begun = false;
        std::map<SessionId, std::string> aside;
    };

    uint32_t slot_of(SessionId session) const;
    std::size_t position_of(SessionId session) const;
    static uint64_t digest_of(const Session& session);
    static uint64_t reply_digest(SessionId session, uint64_t sequence, std::string_view body);
    static std::string encode(const Session& session);

    // Prepares a command for the state machine. Returns the session that must store the reply, or
    // null.
    Session* prepare(const SessionCommand& command);
    bool has_room(const Session& session, uint64_t sequence) const;
    void remember(Session& session, uint64_t sequence, std::string&& reply);
    WAVETANK_OUTLINE Session& open(SessionId id, uint64_t unacknowledged);
    WAVETANK_OUTLINE void close(uint32_t slot);
    WAVETANK_RARE void set_limits(const SessionLimits& limits);
    WAVETANK_OUTLINE void enforce_limits();
    // The current entry uses the session.
    void use(uint32_t slot, uint64_t unacknowledged);
    void forget_replies(Session& session, uint64_t unacknowledged);
    WAVETANK_OUTLINE void keep_aside(const Session& session);
    bool to_be_saved(const Session& session) const;
    uint32_t next_to_be_saved() const;

    Order& order_of(const Session& session) {
        return has_request_id(session.id) ? commands_ : sessions_;
    }
    void link_as_newest(uint32_t slot);
    void unlink(uint32_t slot);
    uint32_t place(Session session);
    static std::optional<Session> decode_session(Decoder& from);

    SessionLimits limits_;
    uint64_t limits_digest_ = 0;
    LogIndex index_;      // of the entry being applied, or applied last
    Instant entry_time_;  // time of that entry
    Instant time_;
    std::vector<Session> slots_;
    std::vector<uint32_t> free_;
    std::vector<ById> by_id_;                      // ordered by id; sessions opened by clients
    std::map<SessionId, uint32_t> by_request_id_;  // slots of the other sessions
    Order sessions_;
    Order commands_;       // commands with a request id, each used once
    uint64_t digest_ = 0;  // sum over all sessions and replies
    std::optional<Frozen> frozen_;
    // For each value of the low bits of an id: the position in by_id_ where such a session was last
    // found, as a first guess.
    mutable std::array<uint32_t, 256> guesses_{};
};

}  // namespace wavetank
