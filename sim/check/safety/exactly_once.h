// Exactly once (thesis 6.3): the command of one (session, sequence) is executed at most once,
// however often it occurs in the log. It is executed only while its session is open: after the
// entry that opened the session, and before the client closes it. A request id opens its session
// itself, and stands for one command (core/env/request_id.h).
//
// Evidence: the entries as applied, and for each whether the machine executed it. The core's
// session table is not used, so an error in it is found (known bugs X01, X04, X08 in
// scenarios/bugs).
//
// Other oracles check that all servers execute the same commands (commits.h), which commands must
// be executed, and how many sessions are open (session_rules.h).
#pragma once

#include <cstdint>
#include <vector>

#include "core/base/inlining.h"
#include "core/raft/entry.h"
#include "core/server/session_command.h"
#include "sim/check/safety/session_rules.h"
#include "sim/observe/findings.h"
#include "sim/observe/observation.h"

namespace wavetank {

class ExactlyOnce {
 public:
    // `findings` outlives this.
    explicit ExactlyOnce(Findings& findings) : findings_(findings) {}

    // Called when the first server has applied an entry. Requires increasing indexes. Returns true
    // if the session that the entry names is open afterwards.
    WAVETANK_OUTLINE bool on_apply(const AppliedEntry& application);

    // The index at which the command was executed; zero if it was not executed so far.
    LogIndex place_of(SessionId session, uint64_t sequence) const;
    // The digest of the payload there. Requires that the command was executed.
    uint64_t payload_of(SessionId session, uint64_t sequence) const;
    // True if a client has opened this session, and the newest state has it.
    bool is_open(SessionId session) const { return rules_.is_open(session); }
    // True if the newest state has the reply to this command of a session.
    bool has_reply(SessionId session, uint64_t sequence) const {
        return rules_.has_reply(session, sequence);
    }

 private:
    struct Executed {
        uint64_t sequence;
        LogIndex index;
        uint64_t event;
        uint64_t payload;  // its digest
    };
    struct Session {
        SessionId id;
        LogIndex closed;                 // where its client closed it; zero while it is open
        std::vector<Executed> commands;  // by sequence, increasing
    };
    Session* find(SessionId id);
    Session& add(SessionId id);
    const Executed* find(SessionId session, uint64_t sequence) const;
    Executed execution_of(const SessionCommand& command, const AppliedEntry& application) const;
    void executed(const SessionCommand& command, const AppliedEntry& application);
    void follow(const AppliedEntry& application, const std::optional<SessionCommand>& command);
    void judge_rules(const AppliedEntry& application, const std::optional<SessionCommand>& command);
    static std::vector<Executed>::const_iterator place_in(const Session& session,
                                                          uint64_t sequence);

    Findings& findings_;
    SessionRules rules_;
    std::vector<Session> sessions_;  // by id, increasing
    std::size_t last_found_ = 0;     // the same session is often looked up several times in a row
};

}  // namespace wavetank
