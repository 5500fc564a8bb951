// The state machine and the client sessions together. The same entries give the same state on every
// server.
//
// Data of a snapshot: the sessions as in sessions.h, then the saved state machine (machine.h).
#pragma once

#include <memory>
#include <string>

#include "core/application/machine.h"
#include "core/raft/entry.h"
#include "core/server/sessions.h"

namespace wavetank {

class ReplicatedState {
 public:
    // While the state machine waits for a time, entries are at most this many timeouts apart.
    static constexpr int64_t kTimeoutsBetweenEntries = 10;

    // `options` count only for entries of release 82b04be (version_1_state.h).
    explicit ReplicatedState(std::unique_ptr<Machine> machine, const SessionLimits& options = {})
        : machine_(std::move(machine)), options_(options) {}

    // Applies one entry. Requires the entry after the last one, with its payload. True if the state
    // machine carried out a command; it does not do so for a repetition.
    bool apply(LogIndex index, const Entry& entry);
    std::string query(std::string_view question) const { return machine_->query(question); }
    const SessionTable& sessions() const { return sessions_; }
    // The next time at which the state machine has something to do; see Machine::due. Expressed as
    // the time that Entry::time must reach, if the next entry comes from the clock of the last one.
    Instant due() const;
    // The same for any reason. One entry counts for at most half of SessionLimits::expire_after,
    // and the time since the last entry is lost if all servers stop. So a state machine that
    // depends on the time needs entries from time to time, and more often while it waits for
    // something.
    Instant entry_due(Duration election_timeout) const;
    const Machine& machine() const { return *machine_; }
    // Digest of both; updated with each change.
    uint64_t digest() const { return mix(machine_->digest(), sessions_.digest()); }

    // As in Machine: marks the state, saves it in slices, or drops the mark.
    void freeze();
    bool save_some(std::string& out, std::size_t bytes_max);
    void thaw();
    // Returns false, and changes nothing, if the data is not a valid snapshot.
    [[nodiscard]] bool load(std::string_view data);

 private:
    std::unique_ptr<Machine> machine_;
    SessionLimits options_;
    SessionTable sessions_;
    bool sessions_saved_ = false;  // the sessions are saved, and the state machine follows
};

}  // namespace wavetank
