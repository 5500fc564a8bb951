// A run as data, for a picture of it: what each event did at each server, the messages between
// them, and the states that every server went through.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/raft/role.h"
#include "sim/explain/moments.h"

namespace wavetank {

struct Recording {
    enum class Kind : uint8_t { Delivery, Timer, Disk, Request, Start, Crash, Fault, Check };

    // What one event did at one server.
    struct Mark {
        uint64_t event = 0;
        Instant at;
        ServerId server;  // zero: of no single server
        Kind kind = Kind::Fault;
        std::string words;  // as `replay --narrate` tells it
        // The mark at which its message was sent, or at which its write was begun.
        std::optional<uint32_t> cause;
        bool is_about_device = false;  // see TraceTopic::Device
    };
    // A message between servers. One that arrives twice is there twice.
    struct Flight {
        uint32_t left = 0;             // a mark
        std::optional<uint32_t> came;  // a mark; nothing: it is lost, or still under way
        bool lost = false;
        ServerId from;
        ServerId to;
        std::string type;  // "AppendEntries"
        LogIndex first;    // the entries in it; zero: none
        LogIndex last;
        uint64_t digest = 0;  // or the name of a library's message
    };
    // Entries of the same term.
    struct Terms {
        LogIndex first;
        Term term;
        friend bool operator==(const Terms&, const Terms&) = default;
    };
    struct State {
        uint32_t mark = 0;         // since when
        std::optional<Role> role;  // nothing: the server is down
        bool paused = false;
        Term term;
        ServerId voted_for;
        LogIndex base;  // the log begins after it
        LogIndex last;
        LogIndex commit;
        LogIndex applied;
        std::vector<Terms> log;
        std::string members;
        bool is_shown = true;  // otherwise the server runs, and nothing else is known
        friend bool operator==(const State&, const State&) = default;

        // Zero if there is no such entry, or it is compacted.
        Term term_at(LogIndex index) const;
    };
    struct Entry {
        LogIndex index;
        Term term;
        std::string words;  // "put k1 2.1"
        ClientId client;    // zero: no client waits for just this entry
        CommandName command = {};
        uint64_t told = 0;  // event in which a server has answered ok; zero: none has so far
    };
    // Entries of one term, and the event in which a server has first committed something there.
    struct Chosen {
        LogIndex first;
        LogIndex last;
        Term term;
        uint64_t event = 0;
    };
    // Events that are not kept.
    struct Gap {
        uint32_t mark = 0;  // the one after them
        uint64_t first = 0;
        uint64_t last = 0;
    };

    ShownFacts shown;
    std::vector<std::string> warnings;  // about the scenario's settings
    std::vector<Mark> marks;            // in the order of time
    std::vector<Flight> flights;
    std::map<ServerId, std::vector<State>> states;
    // By the first mark at or after the change. All links are open at the start.
    std::map<uint32_t, LinkStates> links;
    std::vector<Entry> entries;  // those that were written in the recorded time
    std::vector<Chosen> chosen;  // by index
    std::vector<Gap> gaps;
    uint64_t last_event = UINT64_MAX;

    std::optional<uint32_t> finding;  // the mark that Recorder::mark_finding has added

    // Nothing if the recording has no such mark.
    std::optional<uint32_t> find(uint64_t event, ServerId server) const;
    // The process has died in the event after the last one, so only the finding or its story has
    // lines of it. This gives that event a mark, which becomes that of the finding.
    void add_deadly_event(const Finding& found, const std::vector<Fact>& story);
};

class Recorder : public Moments {
 public:
    // Long runs would need too much memory. So only the events from `from` on are kept, and those
    // in `also`.
    explicit Recorder(uint64_t from = 1, std::set<uint64_t> also = {})
        : from_(from), also_(std::move(also)) {}
    // A finding may come in an event that no server handles, for example when a time is over. If it
    // is the last event and has no mark at `server`, this adds one after all others.
    // `words` replace those of a step that fails there: the recorded run has no history of the
    // clients, so it may give a wrong reason.
    void mark_finding(uint64_t event, ServerId server, const std::string& words);
    // Gives the server a mark in this event, if that is the last one.
    void mark_step(uint64_t event, ServerId server, const std::string& words);
    // Call this once, after the run.
    Recording take();

    void on_event(uint64_t number, Instant at) override;
    void on_event(const TraceEvent& event) override;
    void on_link(ServerId from, ServerId to, LinkState state) override;
    void on_start(const Options& options, const Recovered& recovered) override;
    void on_crash(ServerId server) override;
    void on_pause(ServerId server, bool paused) override;
    void on_wiped(ServerId server) override;
    void on_write(ServerId server, const Write& write) override;
    void on_step(const Observation& now) override;
    void on_library_step(const LibraryStep& now) override;
    void on_send(ServerId from, const Send& send) override;
    void on_library_send(ServerId from, ServerId to, uint64_t message) override;
    void on_library_arrival(ServerId at, ServerId from, uint64_t message) override;
    void on_durable(ServerId server, WriteId upto) override;

 private:
    Recording::Mark* here(ServerId server);
    std::optional<uint32_t> place(ServerId server);
    void set_state(ServerId server, Recording::State state);
    void note_chosen(const Recording::State& state);
    void take_entries();
    void depart(Recording::Flight flight);
    void arrive(ServerId server, ServerId from, uint64_t digest);
    void lose(const Link& link);

    const uint64_t from_;
    const std::set<uint64_t> also_;
    Recording recording_;
    uint64_t event_ = 0;
    Instant at_;
    std::string failed_step_;                         // its line in the trace
    std::map<Link, std::deque<uint32_t>> under_way_;  // flights, in the order of sending
    std::map<std::pair<ServerId, WriteId>, uint32_t> writes_;
};

}  // namespace wavetank
