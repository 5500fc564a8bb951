// Records what may belong to a story while a run is made.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/server/session_command.h"
#include "sim/explain/followed_write.h"
#include "sim/explain/inputs.h"
#include "sim/explain/links.h"
#include "sim/explain/messages.h"
#include "sim/observe/observation.h"
#include "sim/record/trace.h"
#include "sim/world/shown_facts.h"

namespace wavetank {

struct Moment {
    enum class Kind : uint8_t {
        Appends,    // a leader makes the entries `from` to `to` of `term`; others write them
        Removes,    // removes the entries from `from` on
        Loses,      // has lost them in a crash, or because its disk is `damaged`
        Installs,   // replaces its log up to `to` by a snapshot
        Loads,      // replaces its state by the snapshot up to `to`
        Commits,    // knows the entries `from` to `to` to be committed
        Campaigns,  // asks for votes in `term`, or before that for pre-votes
        Votes,      // for `other` in `term`
        Elected,    // has received the vote of `other` in `term`
        Leads,      // wins `term`; `words`: its members, unless they are the first ones
        Deposed,    // leads `term` no more
        Down,
        Wiped,      // has lost its disk
        DiskFails,  // a server of a library gets an error: `words`
        Fault,      // of its clock, disk and so on, or of the network between `concerned`: `words`
    };
    Kind kind;
    uint64_t event = 0;
    ServerId server;  // zero for a fault of the network
    Term term;
    LogIndex from;
    LogIndex to;
    ServerId other;
    std::string words;
    bool conflicts = false;  // Appends: not the same entry as others have there
    bool damaged = false;
    FaultKind fault = FaultKind::Process;
    std::vector<ServerId> concerned = {};
    bool follows_failure = false;  // of a step, in the same event
    // Of a fault: the event in which it has ended. Zero: it has no duration, or none is known.
    uint64_t ended = 0;
    static constexpr uint64_t kInForce = UINT64_MAX;
    uint64_t arrived = 0;  // Elected: the event in which the vote has, if that was earlier
};

// An entry that some server has written.
struct KnownEntry {
    uint64_t event = 0;  // when it was written first
    std::string words;   // "put k1 2.1"
    bool members = false;
    ClientId client;  // zero: not a client's command
    CommandName command;
    uint64_t digest = 0;  // of those of a library
    SessionCommandKind kind = SessionCommandKind::Command;
};

// A write that a server has begun, and that is not on its disk.
struct OpenWrite {
    WriteId id;
    uint64_t event = 0;
    std::string words;  // "entries 5 to 7 and its vote for server 2"
};

// The seed has stopped a thread of a library that could have gone on.
struct Interruption {
    std::string thread;
    std::string words;  // with the thread's name
    uint64_t event = 0;
    uint64_t ended = UINT64_MAX;  // the event in which the thread continued
    bool overtaken = false;       // another thread has run meanwhile
};

// A goroutine has gone on, after its server has done something else.
struct HeldGoroutine {
    ServerId server;
    std::string place;
    std::string words;
    uint64_t ended = 0;          // the event
    bool is_gap = false;         // between two locks of one mutex
    bool outlasts_role = false;  // or the term
};

// What a state machine has really done, which may not be what the core has asked for.
struct MachineStep {
    LogIndex index;
    uint64_t event = 0;
    bool loads = false;  // a snapshot up to there; otherwise it applies that entry
};

// What a production storage has done with its files.
struct StorageWork {
    std::deque<Fact> lines;       // the last ones
    std::optional<Fact> failure;  // the last line with a call that has failed, and only that call
    uint64_t checkpoint = 0;      // the event of the last one of SQLite; zero: none
    uint64_t commits_to_wal = 0;  // since then
};

// The course of a run.
struct Course {
    Instant at(uint64_t event) const;  // of the last event, if this one is later
    // "12 ms": from one event to another, or to the last one.
    std::string time_between(uint64_t from, uint64_t to) const;
    std::string words_of_links_in(uint64_t event) const;  // see words_of_links

    ShownFacts shown;
    std::vector<Instant> times;  // by event
    uint64_t recovery = 0;       // the event in which the faults of the scenario end, if they have
    std::map<uint64_t, LinkStates> link_changes;  // by event
    std::map<uint64_t, LinkStates>
        cuts;  // the links that are not open now, by the event since when
    std::vector<Moment> moments;
    Messages messages;
    std::map<std::pair<LogIndex, Term>, KnownEntry> entries;
    // Now, or when the server crashed last.
    std::map<ServerId, std::vector<OpenWrite>> open_writes;
    Inputs inputs;
    // By sender and receiver: the events in which a message between servers was lost.
    std::map<std::pair<ServerId, ServerId>, std::vector<uint64_t>> losses;
    Duration election_timeout;  // the shortest one
    Duration lease_duration;
    std::vector<TraceEvent> faults_and_steps;
    std::map<ServerId, StorageWork> storage_work;
    Fact last_reply;                       // that has reached a client
    std::map<ServerId, Fact> last_logged;  // by servers of a library
    // By server, since it started: those that last, and the last ones in which others have run.
    std::map<ServerId, std::vector<Interruption>> interruptions;
    // For each server and place: the last one, and the last one that has outlasted a role.
    std::vector<HeldGoroutine> held_goroutines;
    std::map<ServerId, std::vector<MachineStep>> machine_steps;  // since the server started
    // By server of a library, since it started: its first entry out of order, and what is wrong.
    std::map<ServerId, std::pair<Fact, std::string>> misapplied;
    std::optional<Fact> other_state;  // the first one that differs from that of another server
    // For each snapshot that a server has written: who wrote the same bytes first.
    std::map<std::pair<ServerId, LogIndex>, Fact> snapshot_origins;
    std::map<ServerId, std::deque<Fact>> freeing_writes;  // the last ones that made rows unused
    FollowedWrite missed_write;
    // How far each is ahead of the true time. A server is missing if that is not known.
    std::map<ServerId, Duration> clocks;
};

class Moments : public Observer, public TraceSink, public HostWatcher {
 public:
    const Course& all() const { return course_; }

    // Before the run. Each needed fault of the finding gets a line in the trace, if it has none at
    // its time. The write that a client has missed is followed through the files.
    void expect(const Finding& finding);
    void expect(const ShownFacts& shown) { course_.shown = shown; }

    void on_event(uint64_t number, Instant at) override;
    void on_start(const Options& options, const Recovered&) override;
    void on_crash(ServerId server) override;
    void on_pause(ServerId server, bool paused) override;
    void on_wiped(ServerId server) override;
    void on_write(ServerId server, const Write& write) override;
    void on_step(const Observation& now) override;
    void on_library_step(const LibraryStep& now) override;
    void on_library_load(ServerId server, LogIndex index) override;
    void on_library_loss(ServerId server, const std::string& words) override;
    void on_library_disk_error(ServerId server, DiskError error) override;
    void on_library_send(ServerId from, ServerId to, uint64_t message) override;
    void on_library_arrival(ServerId at, ServerId from, uint64_t message) override;
    void on_send(ServerId from, const Send& send) override;
    void on_restored(ServerId server, const SnapshotMeta& snapshot, uint64_t) override;
    void on_apply(ServerId server, const AppliedEntry& application) override;
    void on_match(ServerId, ServerId, LogIndex) override {}
    void on_durable(ServerId server, WriteId upto) override;
    void on_request(ServerId server, const ClientRequest& request) override;
    void on_reply(ServerId server, const ClientReply& reply) override;
    void on_event(const TraceEvent& event) override;
    void on_link(ServerId from, ServerId to, LinkState state) override;
    void on_input(const TraceEvent& input) override { course_.inputs.on_input(event_, input); }
    void on_host(ServerId server, Duration clock_ahead, FileSearch search) override;

 protected:
    // The terms of the entries, by index, as a server of a library has last shown them.
    const std::vector<Term>& terms_in_log(ServerId server) { return seen_[server].log; }
    // What its library says of the one that is sent next; may be empty.
    const std::string& text_of_next_message() const { return next_message_; }

 private:
    // A server of a library after its last step.
    struct Seen {
        Term term;
        ServerId vote;
        Role role = Role::Follower;
        bool of_library = false;
        bool restarts = false;  // no step since its last start
        bool damaged = false;   // it has read a changed byte then
        uint64_t campaign = 0;  // the event in which its last one began
        std::vector<Term> log;
        MachineStep machine;  // the last one
        // The places in Course::moments of the faults that are in force.
        std::optional<std::size_t> down, paused, hung;
    };
    void follow_log(const LibraryStep& now, Seen& seen);
    void note_arrived_votes(const LibraryStep& winner, uint64_t campaign);
    void note_fault(const TraceEvent& line);
    void begin_fault(std::optional<std::size_t>& place, Moment fault);
    void end_fault(std::optional<std::size_t>& place);
    void set_end_of_cuts(uint64_t began, uint64_t ended);
    void note_sources(const TraceEvent& line);
    void note_snapshot(ServerId server, const Write& write);
    void note_thread(const TraceEvent& line);
    void note_append(ServerId server, LogIndex index, const Entry& entry);
    void note_new_entries(const Observation& now);
    void note_leader(ServerId server, Term term, const Configuration& members);
    void note_commit(ServerId server, LogIndex commit);
    void compare_states(ServerId server, const AppliedEntry& application);
    void check_order(ServerId server, LogIndex index);
    void note_entry(LogIndex index, const Entry& entry);
    void add(Moment moment) {
        moment.event = event_;
        moment.follows_failure = step_failed_in_ == event_;
        course_.moments.push_back(std::move(moment));
    }

    Course course_;
    uint64_t event_ = 0;
    uint64_t end_ = 0;  // the event of the finding
    std::optional<uint64_t> step_failed_in_;
    Instant at_;
    std::vector<ProvedFaults::Fault> untold_;
    struct StateParts {
        uint64_t whole = 0;
        uint64_t sessions = 0;
        Instant time;
    };
    std::map<LogIndex, StateParts> first_states_;
    std::map<LogIndex, ServerId> first_appliers_;  // of a library
    std::string next_message_;
    std::optional<Configuration> first_members_;
    // The last entry that a leader has made before it began to write it.
    std::map<ServerId, std::pair<Term, LogIndex>> made_;
    std::map<ServerId, LogIndex> committed_;
    std::map<ServerId, Seen> seen_;
    std::map<std::pair<LogIndex, uint64_t>, Fact> first_snapshots_;  // by index and digest
    std::set<ServerId> old_writes_;  // of these, open_writes are from before their last start
};

}  // namespace wavetank
