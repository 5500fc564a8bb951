// SessionRules: which commands a cluster executes, by the rules of core/server/session_limits.h and
// thesis 6.3. It is a second implementation of these rules. All servers share the code of the
// session table, so a mistake in it gives the same wrong result on each of them. Only a second
// implementation can show it.
//
// A session begins with its entry. It ends when its client closes it, or when it is not used for
// too long (in the log's time). If there are too many sessions, or too many bytes of replies, the
// least recently used one ends. The limits change only by an entry.
//
// A command is executed once, while its session is open. It is not executed if its client no longer
// waits for it. Except for the lowest unacknowledged command, it is not executed either if its
// number is too far above that one, or if the session has too many bytes of replies. A command with
// a request id (core/env/request_id.h) is a session of its own: it is executed unless its id is
// still known.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/env/request_id.h"
#include "core/raft/entry.h"
#include "core/server/session_command.h"
#include "core/server/session_limits.h"

namespace wavetank {

class SessionRules {
 public:
    // Applies the next entry of the log. Returns true if its command must be executed.
    // `reply_bytes` is the size of the reply, if it was. Requires indexes that increase by one.
    bool apply(LogIndex index, const Entry& entry, const std::optional<SessionCommand>& command,
               uint64_t reply_bytes = 0);
    std::size_t open_sessions() const { return sessions_.size(); }
    // For findings: what the last entry has ended and why, or else which session is the next to
    // end.
    std::string last_ends() const;
    // Its last use, its commands and the limits for them.
    std::string words_of(SessionId id) const;
    // True if a client has opened this session and it has not ended.
    bool is_open(SessionId id) const;
    bool has_reply(SessionId id, uint64_t sequence) const;

 private:
    struct Done {
        uint64_t sequence;
        uint64_t reply_bytes;
    };
    struct Session {
        SessionId id;
        LogIndex used_at;
        Instant used_time;
        uint64_t unacknowledged = 1;
        std::vector<Done> done;  // executed commands, from `unacknowledged` on

        uint64_t reply_bytes() const;
    };
    // A command with a request id. It is remembered by the index of its entry.
    struct Named {
        SessionId id;
        LogIndex index;
        Instant time;
        uint64_t reply_bytes;
    };
    // Null if it is not open.
    const Session* find(SessionId id) const;
    bool is_too_old(Instant used) const;
    void pass_time(Instant entry);
    void expire();
    std::string use_of(const Session& session) const;
    void forget_named(LogIndex index);
    bool carries_out_named(const Named& command);
    bool carries_out(Session& session, const Done& command);
    void enforce_limits();

    SessionLimits limits_;
    Instant entry_time_;
    Instant time_;
    Instant none_used_before_;        // not later than the last use of any session
    uint64_t reply_bytes_bound_ = 0;  // not less than the size of all kept replies
    std::vector<Session> sessions_;   // by id, increasing
    std::vector<std::pair<Session, const char*>> ended_;  // by the last entry, with the reason
    std::vector<Named> named_;                            // oldest first
};

}  // namespace wavetank
