// What each server has handled last: the input, the state in which it found the server, and what
// the server then did. A story ends with the input that decided.
#pragma once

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
    LogIndex applied = {};
};
std::string words_of_role(const ShownState& state);     // "leader in term 3"
std::string words_of_log_end(const ShownState& state);  // "(12, t3)"
std::vector<std::string> changes_between(const ShownState& before, const ShownState& now);

// A server's role, term, vote or members have changed, its log has become shorter, or it shows its
// first state after a restart.
struct Transition {
    uint64_t event = 0;
    ServerId server;
    ShownState before;
    ShownState after;
    uint64_t restart = 0;  // the event of a restart between these states
    TraceEvent input;      // that it was handling, or whose write has just ended
};

struct Handled {
    uint64_t ordinal = 0;  // see Subject::input
    TraceEvent input;
    uint64_t began = 0;          // the event in which the server began to handle it
    uint64_t ended = 0;          // later, if it waited for its disk
    const Said* said = nullptr;  // the message or request, if our own core has got one
    std::string role;            // before; empty: unknown
    bool ends_turn = false;
    std::vector<std::string> results = {};
    std::vector<std::pair<std::string, std::string>> sends = {};  // of a library: to whom, what
    std::vector<std::string> threads = {};  // of a library, in the order in which they first ran
    TraceEvent awaited = {};  // of the end of a write: the last message without a result so far
    std::vector<ServerId> answered = {};  // servers to which it has sent a reply
};

class Inputs {
 public:
    // The inputs that the server has handled in its last event, or waited for; oldest first.
    const std::map<ServerId, std::vector<Handled>>& last() const { return last_; }

    void ignore_changes_in(uint64_t event) { ignored_ = event; }

    void on_input(uint64_t event, const TraceEvent& input);
    // The present input of the server is this message or request.
    void attach(uint64_t event, ServerId server, const Said* said);
    void add_result(uint64_t event, ServerId server, std::string words);
    void on_thread(uint64_t event, ServerId server, const std::string& thread);
    void on_step(uint64_t event, const Observation& now);
    void on_library_step(uint64_t event, const LibraryStep& now, bool shows_log_end);
    void on_library_send(uint64_t event, const Messages::Bytes& message);
    void on_crash(ServerId server);
    void on_start(uint64_t event, ServerId server) { starts_[server] = event; }
    // After their last steps. A server is missing if it has shown none since its crash.
    const std::map<ServerId, ShownState>& states() const { return states_; }
    const std::vector<Transition>& transitions() const { return transitions_; }

 private:
    void note_changes(uint64_t event, ServerId server, const ShownState& now);
    Handled* present(uint64_t event, ServerId server);

    std::map<ServerId, std::vector<Handled>> last_;
    std::map<ServerId, ShownState> states_;
    std::map<ServerId, ShownState> before_crash_;
    std::map<ServerId, uint64_t> starts_;            // the event of the last one
    std::map<ServerId, TraceEvent> without_result_;  // the last such message
    std::vector<Transition> transitions_;
    uint64_t ignored_ = 0;
    uint64_t count_ = 0;
};

}  // namespace wavetank
