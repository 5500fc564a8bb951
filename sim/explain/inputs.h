// What each server has handled last: the input, the state in which it found the server, and what
// the server then did. A story ends with the input that decided.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "sim/explain/messages.h"
#include "sim/observe/observation.h"
#include "sim/record/trace.h"

namespace wavetank {

// What a server shows of itself after a step.
struct ShownState {
    Role role = Role::Follower;
    Term term;
    ServerId vote;
    LogIndex last;
    Term last_term;  // zero: it does not show it
    LogIndex commit;
    Configuration members;
    bool only_applied = false;  // `last` and `commit` are the applied index
};

struct Handled {
    uint64_t ordinal = 0;  // see Subject::input
    TraceEvent input;
    uint64_t began = 0;          // the event in which the server began to handle it
    uint64_t ended = 0;          // later, if it waited for its disk
    const Said* said = nullptr;  // the message or request, if our own core has got one
    std::string state;           // before; empty: unknown
    bool ends_turn = false;
    std::vector<std::string> results = {};
    std::size_t sends_at = 0;               // the number of results up to a library's last message
    std::vector<std::string> threads = {};  // of a library, in the order in which they first ran
    std::vector<ServerId> answered = {};    // servers to which it has sent a reply
};

// The last change of one part of a server's state.
struct StateChange {
    enum Part : uint8_t { Election, Log, Commit, Members };
    uint64_t event = 0;
    std::string words;                 // with the input behind it
    std::string without_message = {};  // see StoryStep
};

class Inputs {
 public:
    // The inputs that the server has handled in its last event, or waited for; oldest first.
    const std::map<ServerId, std::vector<Handled>>& last() const { return last_; }

    // The last two of each part, the newest last.
    using Changes = std::map<std::pair<ServerId, StateChange::Part>, std::array<StateChange, 2>>;
    const Changes& changes() const { return changes_; }
    void ignore_changes_in(uint64_t event) { ignored_ = event; }

    void on_input(uint64_t event, const TraceEvent& input);
    // The present input of the server is this message or request.
    void attach(uint64_t event, ServerId server, const Said* said);
    void add_result(uint64_t event, ServerId server, std::string words);
    void on_thread(uint64_t event, ServerId server, const std::string& thread);
    void on_step(uint64_t event, const Observation& now);
    void on_library_step(uint64_t event, const LibraryStep& now);
    void on_library_send(uint64_t event, const Messages::Bytes& message);
    void on_crash(ServerId server) { states_.erase(server); }
    void on_restart(uint64_t event, ServerId server) { restarts_[server] = event; }
    // After its last step, in words; empty if it has not shown it since it started.
    std::string state_of(ServerId server) const;

 private:
    void note_changes(uint64_t event, ServerId server, const ShownState& now);
    Handled* present(uint64_t event, ServerId server);

    std::map<ServerId, std::vector<Handled>> last_;
    std::map<ServerId, ShownState> states_;
    std::map<ServerId, uint64_t> restarts_;  // the event of the last one
    Changes changes_;
    uint64_t ignored_ = 0;
    uint64_t count_ = 0;
};

}  // namespace wavetank
