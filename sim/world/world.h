// The simulated world: nodes, network and the clients' endpoints, with one queue of events in
// virtual time. It handles the events in order, computes the digest of the run, informs the oracles
// and writes the trace. Faults, workload and phases are added by the layers above.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/hash.h"
#include "core/base/inlining.h"
#include "core/env/client_messages.h"
#include "core/raft/configurations.h"
#include "sim/kernel/chance.h"
#include "sim/kernel/event_queue.h"
#include "sim/kernel/slab.h"
#include "sim/network/network.h"
#include "sim/observe/observation.h"
#include "sim/record/metrics.h"
#include "sim/record/requirements.h"
#include "sim/record/trace.h"
#include "sim/world/books/admin_requests.h"
#include "sim/world/conditions.h"
#include "sim/world/held_messages.h"
#include "sim/world/log_watch.h"
#include "sim/world/member_history.h"
#include "sim/world/node.h"
#include "sim/world/pair_coverage.h"

namespace wavetank {

class CommandRunner;
struct DiskCommand;

// The clients' side: receives replies and the timers that it requested. Positions of clients count
// from 0.
class ClientPort {
 public:
    virtual ~ClientPort() = default;
    virtual void on_reply(uint32_t client, ClientReply reply) = 0;
    virtual void on_timer(uint32_t client, uint32_t token) = 0;
};

// Stands around the servers, and may keep their answers from the oracles and from those who asked.
class AnswerFilter {
 public:
    virtual ~AnswerFilter() = default;
    virtual void on_request(const ClientRequest& request) = 0;
    virtual bool passes(const World& world, ServerId from, const ClientReply& reply) = 0;
};

// Sees what any server does, whatever it shows. It is called within an event, so it may only plan
// what it does.
class ServerWatcher {
 public:
    virtual ~ServerWatcher() = default;
    // The disk is given a write or a sync.
    virtual void on_sync(uint32_t position) = 0;
    // A message with data leaves for another server, or an answer for a client.
    virtual void on_send(Network::Direction link, uint64_t bytes) = 0;
};

struct WorldSetup {
    uint32_t servers = 0;
    uint32_t clients = 0;
    LinkQuality network;
    LinkQuality client_network;
    bool encoded_links = false;  // every message is encoded and decoded, else one of 64
    std::vector<Node::Setup> nodes;
    std::optional<HoldUps> hold_ups = {};
};

class World {
 public:
    // `observer` and `trace` may be null. All pointers must outlive the world.
    World(const WorldSetup& setup, uint64_t seed, Observer* observer, TraceSink* trace);

    void set_client_port(ClientPort* port) { client_port_ = port; }
    void set_answer_filter(AnswerFilter* filter) { answer_filter_ = filter; }
    AnswerFilter* answer_filter() const { return answer_filter_; }
    void set_watcher(ServerWatcher* watcher) { watcher_ = watcher; }  // may be null
    ServerWatcher* watcher() const { return watcher_; }

    // --- The run ---
    // Handles the next event. `any` is false if there was none. A Control event is left to the
    // caller.
    struct Stepped {
        bool any = false;
        bool control = false;
        uint32_t subject = 0;
    };
    WAVETANK_FLATTEN Stepped step();
    // The server to which the next event happens; zero if there is none.
    ServerId server_of_next_event();
    Instant time_of_next_event() { return queue_.empty() ? Instant::never() : queue_.first().at; }
    Instant now() const { return now_; }
    const RunCounts& counts() const { return counts_; }
    RunCounts& counts() { return counts_; }
    Requirements& requirements() { return requirements_; }
    PairCoverage& pair_coverage() { return pair_coverage_; }
    uint64_t digest() const { return digest_.value(); }
    void push(Instant at, EventQueue::What what) { queue_.push(at, what); }
    const Chance& chance() const { return chance_; }
    Processor::Cores& cores() { return cores_; }
    Observer* observer() { return observer_; }
    LogIndex highest_applied() const { return applied_; }
    // True if no server has applied this entry before.
    bool applies_first(LogIndex index) {
        if (index <= applied_) return false;
        applied_ = index;
        return true;
    }

    // What servers had reached when they crashed, and the cluster cannot lose.
    struct Reached {
        Term led;
        LogIndex commit;
    };
    const Reached& reached_before_crashes() const { return reached_; }
    void before_crash(const ServerFacts& facts);

    // --- Nodes; positions count from 0, server ids from 1 ---
    uint32_t servers() const { return static_cast<uint32_t>(nodes_.size()); }
    Node& node(uint32_t position) { return *nodes_[position]; }
    const Node& node(uint32_t position) const { return *nodes_[position]; }
    void start_all();
    // If the node is marked for crash and still runs, it crashes first. It stays down if its disk
    // prevents the start.
    void start(uint32_t position);
    WAVETANK_RARE void crash(uint32_t position);
    void pause(uint32_t position);
    void resume(uint32_t position);
    void change_clock(uint32_t position, Duration step, const int64_t* drift_ppm);
    void freeze_clock(uint32_t position);
    void unfreeze_clock(uint32_t position);
    void stall_disk(uint32_t position);
    void release_disk(uint32_t position);
    // A running node crashes before its disk is rolled back, restored, cloned or lost. Returns an
    // error if the given place does not exist (Rot).
    std::optional<Error> change_disk(uint32_t position, const DiskChange& change);
    // To be called when a server with a bad disk was replaced.
    void on_replaced(uint32_t position);
    // Has no effect on a node that runs. `create`: an operator then repeats on it the command
    // that has made the first disks of this cluster.
    void wipe(uint32_t position, bool create = false);
    // See Node::disk.
    NodeDisk& disk_of(uint32_t position) { return nodes_[position]->disk(); }
    // Replaces the cluster by a new one, whose members have `founder` on their disks already. The
    // other servers wait to be added. All are down before and afterwards. The new cluster has
    // another number, so it refuses all messages of the old one, as its clients do. `again` makes
    // the disk of a first member once more; without it, that is `serve --create`.
    using Founding = std::function<DiskCommand(ServerId)>;
    void begin_cluster(const Recovered& founder, Founding again);
    // The same without changing any disk. Its state ends with the entry `applied`.
    void begin_cluster(const Configuration& founders, LogIndex applied);
    // Sends an operator's request directly to a server, without the network. The format of `body`
    // is described in core/env/administration.h. Returns the number of the request, or zero if the
    // server is down or paused; then nothing happens.
    uint64_t ask(uint32_t position, RequestKind kind, std::string_view body);
    const AdminRequests& admin_requests() const { return admin_requests_; }
    bool take_snapshot(uint32_t position);
    // Reset when the faults end.
    std::optional<HoldUps>& hold_ups() { return hold_ups_; }
    const std::optional<HoldUps>& hold_ups() const { return hold_ups_; }

    // --- Network; endpoints are the servers' positions, then the clients' ---
    Network& network() { return network_; }
    const Network& network() const { return network_; }
    const HeldMessages& held_messages() const { return held_; }
    uint32_t endpoint_of_client(uint32_t client) const { return servers() + client; }
    void release(Network::Direction direction);
    // The messages between servers that were sent and are not handled yet.
    MessageLoad under_way() const {
        return {peer_flights_.taken() + library_traffic_.messages, library_traffic_.bytes};
    }
    // True if one of them has an uncommitted configuration of this term. Only for our own servers.
    bool has_members_under_way(Term term) const;
    MessageLoad& library_traffic() { return library_traffic_; }

    // --- For nodes and clients ---
    void send(uint32_t from, Send& send);
    // `words` describe it; empty if the library does not, or if there is no trace.
    // No story shows a message that only acknowledges others.
    void send_bytes(uint32_t from, ServerId to, std::string_view message, std::string words = {},
                    bool only_acknowledges = false);
    void reply(uint32_t from, ClientReply reply);
    // In ClientPort::on_reply: the event in which the server sent that reply.
    uint64_t reply_sent_in() const { return reply_sent_in_; }
    ServerId reply_sender() const { return reply_sender_; }
    // `client` is the position. The request's ClientId must be position + 1.
    void request(uint32_t client, ServerId to, const ClientRequest& request);
    // Increasing positions. Only servers of our own core are left out, while they do not lead.
    const std::vector<uint32_t>& possible_leaders() const { return possible_leaders_; }
    void stepped(const Raft& raft, const Input& input, const Output& output, StepPart part);
    // For servers of a library: one has handled an event, loaded a snapshot, or got the first error
    // of its disk.
    void on_library_step(const LibraryStep& step);
    void on_library_members() { ++condition_version_; }
    void on_library_load(ServerId server, LogIndex index, bool starts);
    void on_library_disk_error(ServerId server, DiskError error, bool first);
    // For real servers: one has shown new facts.
    void on_real_status(uint32_t position, bool wins);
    // Called before a write reaches its disk. Returns true if the server must crash at the end of
    // this event.
    using Fate = std::function<bool(uint32_t position, const Write& write)>;
    void set_fate(Fate fate) { fate_ = std::move(fate); }
    bool dies_at(uint32_t position, const Write& write) const {
        return fate_ && fate_(position, write);
    }
    // To be called when a node has crashed: events that waited for it while it was paused are lost.
    void on_crash(uint32_t position);
    // To be called when a server stops because of its disk, just before it crashes.
    WAVETANK_RARE void on_disk_stop(uint32_t position, const char* why);
    // To be called when a server with another history has stopped: its configurations no longer
    // count.
    void on_forked();
    // The newest configuration that a server has in force and knows to be committed.
    const Configurations::Placed& committed_configuration() const { return committed_; }
    MemberHistory& member_history() { return member_history_; }
    const MemberHistory& member_history() const { return member_history_; }
    // Increases whenever a node starts, crashes, is paused or resumed, its disk changes, a link is
    // cut or clogged, or another configuration is in force or committed.
    uint64_t condition_version() const { return condition_version_ + network_.version(); }

    // --- For the servers of an executable ---
    // Null for other servers. Set it before any server starts, and to null before it is destroyed.
    void set_commands(CommandRunner* commands);
    CommandRunner* commands() { return commands_; }
    // An executable does not show its members, so the steps say who they are. Only a member starts.
    enum class Standing : uint8_t { Member, Outside, WithoutDisk };
    Standing standing(uint32_t position) const {
        return standings_.empty() ? Standing::Member : standings_[position];
    }
    void set_standing(uint32_t position, Standing standing);
    // One of the two is the id zero, which stands for the machine of the commands.
    void send_for_commands(ServerId from, ServerId to, std::string_view message);
    uint64_t messages_of_commands() const { return messages_of_commands_; }
    LogWatch& logs() { return logs_; }
    const LogWatch& logs() const { return logs_; }

    // --- Digest and trace ---
    void note(uint64_t word) { digest_.add(word); }
    bool tracing() const { return trace_ != nullptr; }
    TraceSink* trace_sink() { return trace_; }
    struct TraceLine {
        TraceKind kind;
        ServerId server;
        ServerId peer;
        FaultKind fault = FaultKind::Process;
        std::vector<ServerId> concerned = {};
        TraceTopic topic = TraceTopic::None;
        std::string gist = {};
    };
    WAVETANK_RARE void trace(TraceLine line, std::string words);
    // The input that a server was given last; only described while tracing.
    const TraceEvent& given_input() const { return given_input_; }
    // A server begins to handle this input.
    void begin_input(const TraceEvent& input) {
        ++inputs_;
        if (tracing()) trace_->on_input(input);
    }
    const uint64_t& inputs() const { return inputs_; }

 private:
    struct PeerFlight {
        uint32_t from = 0;
        uint32_t to = 0;
        Instant sent;
        Input input;  // always a Recv
    };
    // A message between our own servers that takes long on its link.
    struct SlowFlight {
        Network::Direction direction;
        Instant arrives;
    };
    // From a server of a library.
    struct BytesFlight {
        uint32_t from = 0;
        uint32_t to = 0;
        uint64_t name = 0;  // see Observer::on_library_send
        std::string message;
        std::string words;
    };
    struct RequestFlight {
        uint32_t client = 0;
        uint32_t to = 0;
        ClientRequest request;
    };
    struct ReplyFlight {
        uint32_t from = 0;
        uint32_t client = 0;
        uint64_t sent_in = 0;
        ClientReply reply;
    };

    void handle(const QueuedEvent& event);
    // Zero for the endpoint of a client.
    ServerId server_at(uint32_t endpoint) const {
        return endpoint < servers() ? nodes_[endpoint]->id() : ServerId();
    }
    void launch_bytes(BytesFlight flight);
    // False if it is for a server.
    WAVETANK_OUTLINE bool arrives_for_commands(const QueuedEvent& event);
    WAVETANK_OUTLINE void deliver_bytes(Node& node, uint32_t number);
    WAVETANK_OUTLINE void deliver_request(Node& node, const ClientRequest& request);
    WAVETANK_OUTLINE void deliver_reply(const QueuedEvent& event);
    void answer_operator(uint32_t from, ClientReply reply);
    bool makes_round_trip(uint64_t number) const;
    // Returns true if the event must wait because the link is clogged.
    bool held_by_link(Network::Direction direction, const QueuedEvent& event);
    // Stores an event of a paused node until the node is resumed.
    WAVETANK_RARE void defer(uint32_t position, const QueuedEvent& event);
    // A message has come to the end of its link. Its server takes it now or later, or it is lost.
    void arrive(Network::Direction direction, const QueuedEvent& event);
    // The receiver sees the bytes of a large message arrive, as from a socket (Receiving).
    WAVETANK_RARE void announce_parts(Network::Direction direction, uint64_t bytes,
                                      Instant arrives);
    WAVETANK_RARE void part_arrives(const QueuedEvent& event);
    WAVETANK_RARE void deliver_part(Node& node, uint32_t from);
    // See HeldMessages.
    WAVETANK_RARE void hold(Network::Direction direction, const QueuedEvent& event);
    WAVETANK_RARE void release_held(uint32_t sender, const Message* message);
    void at_node(const QueuedEvent& event);
    // The node handles this input now, or in a turn.
    void offer(Node& node, const EventQueue::What& input);
    WAVETANK_OUTLINE WAVETANK_FLATTEN void deliver(Node& node, const EventQueue::What& input);
    // Call this just before the node gets an input. `words` returns them, if they are needed.
    template <class Words>
    void give(const Node& node, TraceKind kind, ServerId from, const Words& words) {
        given_to_ = &node;
        if (tracing()) describe_input({kind, node.id(), from}, words());
        if (!node.capabilities().queues_inputs) begin_input(given_input_);
    }
    WAVETANK_RARE void describe_input(const TraceLine& line, std::string words);
    WAVETANK_OUTLINE uint64_t payload_of(const EventQueue::What& input);
    WAVETANK_RARE void lose(const EventQueue::What& what);
    WAVETANK_OUTLINE void begin_turn(Node& node);
    WAVETANK_OUTLINE void take_turn(Node& node, const std::vector<EventQueue::What>& inputs);
    WAVETANK_RARE void note_lost(Network::Direction direction, const char* what);
    void trace_fault(const Node& node, FaultKind kind, const char* what);
    void count_election(ServerId server, Term term);
    void note_events(const News& news, ServerId server);
    WAVETANK_OUTLINE void note_marks(uint64_t first);
    WAVETANK_RARE void note_leadership(uint32_t position, bool leads);
    // A server has this configuration in force, and knows this commit index.
    WAVETANK_RARE void note_configuration(const ServerFacts& facts);
    WAVETANK_RARE void trace_step(const Raft& raft, const Input& input, const Output& output,
                                  StepPart part);

    const Chance chance_;
    EventQueue queue_;
    Instant now_;
    Digest digest_;
    RunCounts counts_;
    uint64_t condition_version_ = 0;
    const bool encoded_links_;
    std::optional<HoldUps> hold_ups_;
    Configurations::Placed committed_;
    Configuration founders_;  // the first members of the present cluster
    Founding found_again_;
    uint32_t cluster_ = 0;  // the number of earlier clusters; the token of each message's event
    MemberHistory member_history_;
    MessageLoad library_traffic_;
    AdminRequests admin_requests_;
    Observer* observer_;
    LogIndex applied_;  // the highest index that any server has applied
    TraceSink* trace_;
    TraceEvent given_input_;
    uint64_t inputs_ = 0;
    ClientPort* client_port_ = nullptr;
    Fate fate_;  // empty: no write makes a server crash
    Network network_;
    Processor::Cores cores_;
    std::vector<std::unique_ptr<Node>> nodes_;
    std::vector<std::vector<EventQueue::What>> deferred_;  // of paused nodes, by position
    std::vector<uint32_t> possible_leaders_;
    std::vector<uint8_t> is_possible_leader_;  // by position
    HeldMessages held_;
    Slab<PeerFlight> peer_flights_;
    Slab<SlowFlight> slow_flights_;
    Slab<BytesFlight> bytes_flights_;
    Slab<RequestFlight> request_flights_;
    Slab<ReplyFlight> reply_flights_;
    uint64_t reply_sent_in_ = 0;
    ServerId reply_sender_;
    AnswerFilter* answer_filter_ = nullptr;
    ServerWatcher* watcher_ = nullptr;
    Reached reached_;
    Requirements requirements_;
    PairCoverage pair_coverage_;
    CommandRunner* commands_ = nullptr;
    std::vector<Standing> standings_;  // by position; empty without `commands_`
    uint64_t messages_of_commands_ = 0;
    LogWatch logs_;
    const Node* given_to_ = nullptr;  // the input of the present event
};

}  // namespace wavetank
