// The clients of a run. Each client is a fiber that blocks in virtual time. There are four kinds.
// The clients of the workload draw one operation after the other; some of them only read. If a
// client draws a question whose answer shall change, its watcher waits for that, and the client
// goes on. Extra clients invoke the operations of the scenario's timeline. One client sends a probe
// to the cluster after the faults have stopped. The history records their operations and the
// answers.
//
// All lanes of a workload client share a session, and so do all extra clients. The session of the
// extra clients is opened as early as possible. So if a timeline sends a command to a certain
// server, the command is the next message that this server gets from them.
//
// The lanes and watchers of a client form a process, and share its link to each server. A patient
// one asks for the status from a position of its own, as a real one does on its second connection.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/client/patience.h"
#include "core/client/session.h"
#include "core/fiber/fiber.h"
#include "sim/record/history.h"
#include "sim/workload/generator.h"
#include "sim/workload/outages.h"
#include "sim/world/world.h"

namespace wavetank {

// Is called for every invocation and answer, in their order.
class ClientObserver {
 public:
    virtual ~ClientObserver() = default;
    virtual void on_invoke(const Operation& operation) = 0;
    virtual void on_complete(const Operation& operation) = 0;
    // The client at this position sends a request to a server, or gets a reply that it was waiting
    // for.
    virtual void on_ask(uint32_t, ServerId, const ClientRequest&) {}
    virtual void on_answer(uint32_t, const ClientReply&) {}
    // Before on_answer: the patient process with this number gets a reply, wanted or not.
    virtual void on_heard(uint32_t, ServerId, const ClientReply&) {}
    // After on_complete: this write has no answer, and its client is sure that it had no effect.
    virtual void on_no_effect(const Operation&) {}
};

// Is told when each operation begins and ends. `client` is a position. With a rate, an operation
// may have been due before it begins.
class OperationTimer {
 public:
    virtual ~OperationTimer() = default;
    virtual void on_begin(uint32_t client, bool is_read, Instant due) = 0;
    virtual void on_end(uint32_t client, bool answered) = 0;
};

class Clients;

// A client, or one lane of a client: a fiber, a session, and an inbox for replies.
class Client final : public ClientTransport, private PatientLane::Host {
 public:
    struct Kind {
        bool draws = false;  // draws operations of the workload, in addition to extra ones
        bool reads_only = false;
        bool opens_early = false;  // opens its session before the first operation
        bool is_probe = false;
    };
    Client(Clients& owner, uint32_t position, SharedSession& shared, Kind kind);

    struct Attempt;
    // An operation that the client did not draw itself.
    struct Extra {
        Call command;
        ServerId first;  // the first server to ask; zero for any
        bool stick = false;
        Requirements::Entry* entry = nullptr;  // is done when the operation is answered
        // Only for the probe. It waits so long for the first server; zero: as for any other.
        Duration patience = {};
        bool keeps_alive = false;  // instead of `command`
        bool may_give_up = false;  // a write to a store, as early as a client of the workload
        bool once = false;         // see Invoke
        // Called in the client's fiber, when the operation has ended. May be empty.
        std::function<void(const Attempt&)> on_end = {};
    };
    // Of the last extra operation.
    struct Attempt {
        bool answered = false;
        std::optional<ReplyStatus> first_reply = {};  // within Extra::patience
        bool is_refused = false;  // with Extra::once: the server has said that it has no effect
        std::string reply = {};
        // Only for the probe.
        ServerId served_by = {};
        std::set<ServerId> refused_by = {};
    };
    const Attempt& attempt() const { return attempt_; }
    void invoke(Extra operation);
    uint32_t position() const { return position_; }
    void begin() { fiber_.resume(); }
    void wake();
    // If it waits for the reply to a request that it has sent once, the outcome is unknown now.
    void give_up_single_request();
    void on_reply(ClientReply reply);
    void on_timer(uint32_t token);
    // If a message to or from `server` was lost, or that server has restarted, a patient client's
    // connection is broken. It notices that now.
    void check_connection(ServerId server);
    // True if no operation is open or waiting.
    bool has_unsent() const { return !waiting_.empty(); }
    bool free() const { return waiting_.empty() && !open_; }
    // True if it also does not wait for another answer to a query.
    bool idle() const { return idle_; }
    // True if it will draw another operation.
    bool may_draw() const;
    uint64_t sessions_expired() const { return session_.expired(); }
    void on_new_cluster() { last_for_old_cluster_ = request_; }

    // --- ClientTransport ---
    Instant now() override;
    void send(ServerId to, const ClientRequest& request) override;
    void send_in_turn(ServerId to, const ClientRequest& request, Duration patience,
                      Instant give_up) override;
    Instant reply_deadline(Duration patience, Instant give_up) override;
    std::optional<ClientReply> receive(Instant deadline) override;
    Duration backoff(uint64_t attempt) override;

 private:
    // --- PatientLane::Host ---
    bool has_reply() const override { return !inbox_.empty(); }
    void wait_for_reply(Instant deadline) override { wait(deadline, true); }
    void resume() override { fiber_.resume(); }
    void refuse(ReplyStatus status, ServerId leader) override;
    void ask_status(ServerId server, bool is_overdue) override;

    void transmit(ServerId to, const ClientRequest& request);
    // Grows with each event that would break a real connection to `server`.
    uint64_t breaks(ServerId server) const;
    void live();
    // Returns the reply of the state machine, or nothing if the outcome is unknown.
    std::optional<std::string> talk(const Call& call);
    Call draw();
    void carry_out_drawn(Instant due);
    // `counted` is true if the operation already counts as open.
    void carry_out(const Extra& operation, bool counted);
    // Returns true if it was answered.
    bool carry_out(const Call& call, bool counted, Instant due, Requirements::Entry* entry);
    void follow_answer(const Call& call, const std::string& reply);
    bool probe_keep_alive();
    // When its next drawn operation is due.
    Instant next_due();
    void wait_for_change(const std::string& question, const std::string& known);
    void rest_until(Instant when);
    void rest_until_woken();
    // Runs `talk`, which communicates with the cluster. Replies are accepted until it returns.
    template <class Talk>
    auto talking(Talk talk);
    // Returns the time of the next keep-alive, or `never` if the session need not be kept.
    Instant keep_alive_due() const;
    // Waits until `deadline`, or until a reply comes if `replies` is true.
    void wait(Instant deadline, bool replies);

    Clients& owner_;
    const uint32_t position_;
    const Kind kind_;
    KvGenerator generator_;
    std::optional<TextGenerator> text_;  // for another application than the key-value store
    ClientSession session_;
    std::deque<ClientReply> inbox_;
    struct Waiting {
        Extra operation;
        bool counted;
    };
    std::deque<Waiting> waiting_;
    bool open_ = false;   // an operation is in progress
    bool hears_ = false;  // accepts replies, for an operation or for its session
    bool idle_ = false;   // waits until wake() is called
    bool wants_reply_ = false;
    bool awaits_late_answer_ = false;  // see Extra::may_give_up
    bool asks_once_ = false;           // see Extra::once
    bool gives_up_ = false;            // until the present wait for a reply has ended
    Instant deadline_ = Instant::never();
    Instant armed_at_ = Instant::never();
    uint32_t armed_token_ = 0;
    uint64_t think_ordinal_ = 0;
    uint64_t backoff_ordinal_ = 0;
    uint64_t operations_ = 0;  // drawn operations
    uint64_t invoked_ = 0;     // drawn and extra operations
    std::string command_before_;
    uint64_t last_for_old_cluster_ = 0;  // the number of a request
    uint64_t request_ = 0;               // the number of the last one
    Instant asked_at_;                   // for that request, the last time
    uint64_t answered_in_ = 0;           // the event in which a server sent the answer to it
    Duration patience_;                  // see Extra; zero after the first wait
    Attempt attempt_;
    bool had_no_effect_ = false;  // said of each call of the last operation
    std::optional<PatientLane> patient_;
    ServerId waits_at_;    // a patient client's request is at this server; zero: at none
    uint64_t breaks_ = 0;  // when it was sent there
    Fiber fiber_;          // must be last: its destructor unwinds code that uses all other members
};

class Clients final : public ClientPort {
 public:
    struct Counts {
        uint64_t ok = 0;
        uint64_t fail = 0;  // refused, so without effect
        uint64_t info = 0;
        uint64_t open = 0;
        uint64_t writes_ok = 0;  // a part of `ok`
        bool last_was_given_up = false;
        std::optional<Instant> newest_answered = {};  // when that operation began
        // Until then, the first operation that was answered had to look for the leader.
        Outages::Span first_search = {};
    };

    // The number of clients that a world needs for this workload and `extra` extra clients.
    static uint32_t positions(const WorkloadSetup& setup, uint32_t extra) {
        return first_extra(setup) + extra + 1 + status_lines(setup);
    }
    // The last positions, one for each client and reader.
    static uint32_t status_lines(const WorkloadSetup& setup) {
        return setup.clients + setup.readers;
    }
    // The number of the scenario's client or reader at this position, from 1. A watcher has that of
    // its client, and the extra clients and the probe have that of the first one. Not for a
    // status line.
    static uint32_t number_at(const WorkloadSetup& setup, uint32_t position);
    static bool is_patient(const WorkloadSetup& setup, uint32_t position) {
        return setup.patient && position < first_extra(setup);
    }
    // `observer` may be null. Then no history is recorded. The probe gives up an operation after
    // `probe_timeout`, if that is longer than the timeout of the others.
    Clients(World& world, const WorkloadSetup& setup, uint32_t extra, ClientObserver* observer,
            Duration probe_timeout = {});
    // Starts all clients.
    void start();
    // `timer` must outlive all operations.
    void time_with(OperationTimer* timer) { timer_ = timer; }
    // With a rate: operations that have not begun at the end of the warm-up are left out.
    void warm_up_until(Instant end) { warm_at_ = end; }
    // With a rate: for how long the next operation has been due.
    Duration backlog() const;

    // If false, the workload's clients finish their open operations and then wait. If true, they
    // continue.
    void run(bool running);
    bool running() const { return running_; }
    // The clients start again, as they must for a new cluster. Requires quiet().
    void forget_sessions();
    // A command for an extra client: it puts `value`, or it is one of the application's commands.
    Call extra_command(const std::string& key, const std::string& value);
    // Invokes an operation at an extra client that is free. Returns false if there is none.
    [[nodiscard]] bool invoke_now(Client::Extra operation);
    // Invokes an operation at the first extra client, after all earlier ones given to that client.
    void invoke_in_turn(Client::Extra operation);
    // Ends the operations with Extra::once that are still open.
    void give_up_single_requests();
    // Starts the probe, which is a put, unless one is in progress. It asks `first` first, or any.
    void start_probe(ServerId first = {});
    bool probe_answered() const { return probe_answered_; }
    void forget_probe() { probe_answered_ = false; }
    // Lets the probe read each key that was written to a whole store, or drawn with new_keys_every.
    // Returns true once all reads are answered; each call repeats those that were not.
    bool read_back();
    // For a whole store: read_back must read these keys once more, and also that of the probe,
    // which then takes another one.
    void read_all_again();
    std::size_t keys_unread() const { return unread_.size(); }
    std::size_t keys_read_back() const { return to_read_back_.size() - unread_.size(); }
    ClientId probe() const { return ClientId(clients_.size()); }
    Client& prober() { return *clients_.back(); }
    // For each kind, the last read of the workload that got no answer.
    const std::map<std::size_t, Call>& unanswered_reads() const { return unanswered_reads_; }
    // Later answers close no pending note.
    void stop_counting_answers() { answers_count_ = false; }
    // answers_since() of the result is the number of operations that servers answer from now on.
    std::size_t mark();
    uint64_t answers_since(std::size_t mark) const { return counts_.ok - marks_[mark].earlier; }
    // True if no operation is open.
    bool quiet() const { return counts_.open == 0; }
    // True if an operation of a step still waits for those before it.
    bool has_unsent() const;
    // True if, in addition, the workload is stopped or has sent all its operations.
    bool idle() const { return quiet() && (!running_ || unfinished_ == 0); }

    const History& history() const { return history_; }
    const Counts& counts() const { return counts_; }
    // See Outages.
    void count_outages_from(Instant time);
    void stop_outages(bool stopped);
    const Outages& write_outages() const { return write_outages_; }
    const Outages& outages() const { return outages_; }
    // How many times a client learned that its session had expired.
    uint64_t sessions_expired() const;

    // --- ClientPort ---
    void on_reply(uint32_t client, ClientReply reply) override;
    void on_timer(uint32_t client, uint32_t token) override;

 private:
    friend class Client;
    void read_later(const std::string& key);
    std::string key_of_probe() const;
    // The order of the positions: the lanes of the first client, of the second client, and so on;
    // the readers; the watchers of all these; the extra clients; the probe; the status lines.
    static uint32_t first_reader(const WorkloadSetup& setup) { return setup.clients * setup.lanes; }
    static uint32_t first_watcher(const WorkloadSetup& setup) {
        return first_reader(setup) + setup.readers;
    }
    static uint32_t first_extra(const WorkloadSetup& setup) {
        const bool watchers = !setup.commands.empty() || !setup.watches.never();
        return first_watcher(setup) * (watchers ? 2 : 1);
    }
    uint32_t first_status_line() const { return static_cast<uint32_t>(clients_.size()); }
    struct Process {
        PatientProcess patience;
        std::vector<Client*> lanes = {};
        uint64_t questions = 0;
    };
    // Null for an extra client and the probe.
    Process* process_at(uint32_t position);
    Client& add(std::size_t position, Client::Kind kind, SharedSession& shared);
    // Returns false if the watcher of the client at this position still waits.
    bool watch(std::size_t position, const Call& call);
    // Null if the scenario allows that no operation is answered.
    Requirements::Entry* enter(std::size_t kind);
    void count_answer(Instant began, uint64_t sent_in, Requirements::Entry* entry);
    // With a rate: the time of the next operation, and leaving out those before `time`.
    Instant next_by_rate() const;
    void skip_until(Instant time);

    World& world_;
    const WorkloadSetup setup_;
    const Duration probe_timeout_;
    LatencySampler think_;
    LatencySampler backoff_;
    ClientObserver* observer_;
    OperationTimer* timer_ = nullptr;
    Instant warm_at_;
    uint64_t scheduled_ = 0;  // with a rate: the operations that were taken or left out
    uint32_t unfinished_;     // lanes and readers that have not drawn their last operation
    History history_;
    Counts counts_;
    Outages outages_;
    Outages write_outages_;
    struct Marked {
        uint64_t event = 0;
        uint64_t earlier = 0;  // answers that were sent until then, and have arrived by now
    };
    std::vector<Marked> marks_ = {{}};
    std::map<std::size_t, Call> unanswered_reads_;
    bool answers_count_ = true;
    bool running_ = true;
    bool probe_answered_ = false;
    std::set<std::string> to_read_back_;  // queries
    std::set<std::string> unread_;        // those of them that are due
    std::deque<SharedSession> sessions_;
    std::deque<Process> processes_;  // of the clients and readers
    SharedSession* session_of_extra_ = nullptr;
    std::optional<TextGenerator> extra_text_;
    // By position. Null for a watcher or an extra client that was not needed yet.
    std::vector<std::unique_ptr<Client>> clients_;
};

}  // namespace wavetank
