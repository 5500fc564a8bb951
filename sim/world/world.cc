// The event loop: one event at a time, in order.
#include "sim/world/world.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/failed_check.h"
#include "core/base/sometimes.h"
#include "core/base/visit.h"
#include "sim/kernel/bandwidth.h"
#include "sim/network/message_digest.h"
#include "sim/network/payloads.h"
#include "sim/network/round_trip.h"
#include "sim/observe/observe_step.h"
#include "sim/observe/words.h"
#include "sim/world/books/counting.h"
#include "sim/world/command_runner.h"

namespace wavetank {
namespace {

// Messages identify clients by ClientId; position p is client p + 1.
uint32_t client_position(ClientId client) {
    return static_cast<uint32_t>(client.value() - 1);
}

// The approximate size of a message on the wire: its fields and its payloads.
uint64_t wire_bytes(const Message& message) {
    return kMessageHeadBytes + payload_bytes(message);
}

// Servers that are not members yet start without a configuration.
Configuration first_configuration(const WorldSetup& setup) {
    for (const Node::Setup& node : setup.nodes) {
        if (!node.initial.configuration.all().empty()) return node.initial.configuration;
    }
    return {};
}

}  // namespace

World::World(const WorldSetup& setup, uint64_t seed, Observer* observer, TraceSink* trace)
    : chance_(seed),
      encoded_links_(setup.encoded_links),
      hold_ups_(setup.hold_ups),
      committed_{LogIndex(), first_configuration(setup)},
      founders_(committed_.configuration),
      observer_(observer),
      trace_(trace),
      network_({setup.servers, setup.clients}, setup.network, chance_),
      deferred_(setup.servers),
      is_possible_leader_(setup.servers, 1) {
    CHECK(setup.nodes.size() == setup.servers);
    for (const Node::Setup& node : setup.nodes) {
        possible_leaders_.push_back(static_cast<uint32_t>(nodes_.size()));
        nodes_.push_back(std::make_unique<Node>(*this, node));
        pair_coverage_.add_server(node.options.election_timeout_max,
                                  node.disk.storage != StorageKind::Memory);
    }
    for (uint32_t client = 0; client < setup.clients; ++client) {
        for (uint32_t server = 0; server < setup.servers; ++server) {
            const uint32_t endpoint = setup.servers + client;
            network_.set_standing({endpoint, server}, setup.client_network);
            network_.set_standing({server, endpoint}, setup.client_network);
        }
    }
}

inline void World::handle(const QueuedEvent& event) {
    switch (event.kind) {
        case EventKind::PeerMessage:
            arrive({peer_flights_[event.subject].from, peer_flights_[event.subject].to}, event);
            return;
        case EventKind::PeerBytes:
            if (commands_ != nullptr && arrives_for_commands(event)) return;
            arrive({bytes_flights_[event.subject].from, bytes_flights_[event.subject].to}, event);
            return;
        case EventKind::PeerPart:
            part_arrives(event);
            return;
        case EventKind::ClientRequest: {
            const RequestFlight& flight = request_flights_[event.subject];
            arrive({endpoint_of_client(flight.client), flight.to}, event);
            return;
        }
        case EventKind::ClientReply:
            deliver_reply(event);
            return;
        case EventKind::ClientTimer:
            client_port_->on_timer(event.subject, event.token);
            return;
        case EventKind::Deadline:
        case EventKind::DiskDone:
        case EventKind::DiskIdle:
        case EventKind::TurnEnd:
            at_node(event);
            return;
        case EventKind::Control:
        case EventKind::AdminRequest:
            return;
    }
}

World::Stepped World::step() {
    if (queue_.empty()) return {};
    const QueuedEvent event = queue_.pop();
    CHECK(event.at >= now_);
    now_ = event.at;
    ++counts_.events;
    digest_.add(static_cast<uint64_t>(now_.nanos),
                static_cast<uint64_t>(event.kind) << 32 | event.subject);
    if (observer_ != nullptr) observer_->on_event(counts_.events, now_);
    if (event.kind == EventKind::Control) return {true, true, event.subject};
    const uint64_t marks = recent_marks.count;
    given_to_ = nullptr;
    handle(event);
    if (recent_marks.count != marks && given_to_ != nullptr) note_marks(marks);
    return {true, false, 0};
}

void World::note_marks(uint64_t first) {
    if (!given_to_->running()) return;
    const uint64_t end = std::min(recent_marks.count, first + RecentMarks::kKept);
    for (uint64_t back = end - first; back > 0; --back) {
        const SometimesMark* mark =
            recent_marks.marks[(recent_marks.count - back) % RecentMarks::kKept];
        pair_coverage_.on_state(given_to_->position(), mark->name, now_);
    }
}

ServerId World::server_of_next_event() {
    if (queue_.empty()) return {};
    const QueuedEvent& next = queue_.first();
    switch (next.kind) {
        case EventKind::PeerMessage:
            return nodes_[peer_flights_[next.subject].to]->id();
        case EventKind::PeerBytes:
            return server_at(bytes_flights_[next.subject].to);
        case EventKind::PeerPart:
            return nodes_[slow_flights_[next.subject].direction.to]->id();
        case EventKind::ClientRequest:
            return nodes_[request_flights_[next.subject].to]->id();
        case EventKind::Deadline:
        case EventKind::DiskDone:
        case EventKind::DiskIdle:
        case EventKind::TurnEnd:
            return nodes_[next.subject]->id();
        case EventKind::ClientReply:
        case EventKind::ClientTimer:
        case EventKind::Control:
        case EventKind::AdminRequest:
            return {};
    }
    return {};
}

inline bool World::held_by_link(Network::Direction direction, const QueuedEvent& event) {
    if (!network_.is_clogged(direction)) return false;
    network_.hold(direction, {event.kind, event.subject, event.token});
    return true;
}

void World::defer(uint32_t position, const QueuedEvent& event) {
    deferred_[position].push_back({event.kind, event.subject, event.token});
}

inline void World::arrive(Network::Direction direction, const QueuedEvent& event) {
    if (held_by_link(direction, event)) return;
    Node& node = *nodes_[direction.to];
    if (network_.is_cut(direction) || !node.running() || event.token != cluster_) {
        lose({event.kind, event.subject});
    } else if (node.paused()) {
        defer(direction.to, event);
    } else if (network_.holds_next(direction)) {
        hold(direction, event);
    } else {
        ++counts_.deliveries;
        offer(node, {event.kind, event.subject});
    }
}

void World::announce_parts(Network::Direction direction, uint64_t bytes, Instant arrives) {
    const Duration takes =
        transfer_time(bytes, network_.present(direction).quality.bytes_per_second);
    const Duration interval = nodes_[direction.to]->options().heartbeat_interval;
    if (takes <= interval) return;
    const uint32_t number = slow_flights_.take();
    slow_flights_[number] = {direction, arrives};
    push(arrives - (takes - interval), {EventKind::PeerPart, number, cluster_});
}

void World::part_arrives(const QueuedEvent& event) {
    const auto [direction, arrives] = slow_flights_[event.subject];
    Node& node = *nodes_[direction.to];
    const Instant next = now_ + node.options().heartbeat_interval;
    if (next < arrives) {
        push(next, {event.kind, event.subject, event.token});
    } else {
        slow_flights_.give_back(event.subject);
    }
    if (network_.is_cut(direction) || network_.is_clogged(direction)) return;
    if (node.running() && !node.paused() && event.token == cluster_)
        offer(node, {EventKind::PeerPart, direction.from});
}

void World::deliver_part(Node& node, uint32_t from) {
    const ServerId sender = nodes_[from]->id();
    give(node, TraceKind::Deliver, sender, [&] {
        return fmt::format("receives a part of a large message from server {}", sender.value());
    });
    const Input input = Receiving{sender};
    node.on_message({.input = &input});
}

void World::hold(Network::Direction direction, const QueuedEvent& event) {
    const Message* message = event.kind == EventKind::PeerMessage
                                 ? &std::get<Recv>(peer_flights_[event.subject].input).message
                                 : nullptr;
    const Node& node = *nodes_[direction.to];
    if (tracing()) {
        trace({TraceKind::Lost, node.id(), server_at(direction.from)},
              fmt::format("{} is held back", message != nullptr ? name_of(*message) : "a message"));
    }
    const uint64_t bits = chance_.draw(ChanceKind::HeldFor, direction.to, counts_.deliveries);
    const EventQueue::What what{event.kind, event.subject, event.token};
    if (const auto oldest = held_.hold({direction, what, message}, node, bits)) lose(*oldest);
}

void World::release_held(uint32_t sender, const Message* message) {
    const Node& node = *nodes_[sender];
    const std::vector<EventQueue::What> due = held_.release(node, message, network_);
    if (due.empty()) return;
    SOMETIMES("a message from the past arrives");
    if (tracing()) {
        trace({TraceKind::Fault, node.id(), {}, FaultKind::Network},
              "gets messages that were held back in an earlier term, or before its restart");
    }
    for (const EventQueue::What& what : due) queue_.push(now_, what);
}

inline void World::at_node(const QueuedEvent& event) {
    Node& node = *nodes_[event.subject];
    const bool ends_turn = event.kind == EventKind::TurnEnd;
    const uint32_t token = ends_turn ? node.processor()->turn() : node.incarnation();
    if (!node.running() || event.token != token) return;
    if (node.paused()) {
        defer(event.subject, event);
    } else if (ends_turn) {
        if (const std::optional<Duration> more = node.processor()->extend()) {
            return push(now_ + *more, {event.kind, event.subject, event.token});
        }
        take_turn(node, node.processor()->end());
    } else if (event.kind == EventKind::DiskIdle) {
        node.on_disk_idle();
    } else if (node.is_input(event)) {
        offer(node, {event.kind, event.subject});
    }
    if (event.kind == EventKind::DiskDone && node.disk_slow_until() == now()) ++condition_version_;
}

inline void World::offer(Node& node, const EventQueue::What& input) {
    Processor* processor = node.processor();
    if (processor == nullptr) return deliver(node, input);
    processor->add(input, payload_of(input));
    begin_turn(node);
}

void World::deliver(Node& node, const EventQueue::What& input) {
    if (input.kind == EventKind::PeerMessage) {
        PeerFlight& flight = peer_flights_[input.subject];
        CHECK(flight.sent <= now_);  // so each copy arrives once
        if (node.processor() == nullptr) CHECK(!network_.is_cut({flight.from, flight.to}));
        const Input& message = flight.input;
        const Recv& recv = *std::get_if<Recv>(&message);
        give(node, TraceKind::Deliver, recv.from, [&] { return words_of_arrival(recv); });
        pair_coverage_.on_arrival(node.position(), recv.message, flight.sent);
        flight.sent = Instant::never();
        node.on_message({.input = &message});
        peer_flights_.give_back(input.subject);
    } else if (input.kind == EventKind::DiskDone) {
        give(node, TraceKind::Durable, {}, [] { return "learns the result of its last write"; });
        node.on_disk_done();
    } else if (input.kind == EventKind::Deadline) {
        give(node, TraceKind::Wake, {}, [] { return "its timer fires"; });
        node.on_deadline();
    } else if (input.kind == EventKind::ClientRequest) {
        deliver_request(node, request_flights_[input.subject].request);
        request_flights_.give_back(input.subject);
    } else if (input.kind == EventKind::PeerBytes) {
        deliver_bytes(node, input.subject);
    } else if (input.kind == EventKind::PeerPart) {
        deliver_part(node, input.subject);
    } else {
        CHECK(input.kind == EventKind::AdminRequest);
        deliver_request(node, admin_requests_.newest());
    }
}

void World::deliver_request(Node& node, const ClientRequest& request) {
    if (tracing()) trace({TraceKind::Deliver, node.id(), {}}, words_of(request));
    give(node, TraceKind::Deliver, {}, [&] { return "receives " + words_of(request); });
    node.on_request(request);
}

uint64_t World::payload_of(const EventQueue::What& input) {
    if (input.kind == EventKind::PeerMessage) {
        const Message& message = std::get<Recv>(peer_flights_[input.subject].input).message;
        const auto* append = std::get_if<AppendEntries>(&message);
        return payload_bytes(message) +
               (append != nullptr ? append->entries.size() * kMessageHeadBytes : 0);
    }
    if (input.kind == EventKind::PeerBytes) return bytes_flights_[input.subject].message.size();
    if (input.kind != EventKind::ClientRequest) return 0;
    return request_flights_[input.subject].request.body.size();
}

void World::begin_turn(Node& node) {
    Processor& processor = *node.processor();
    if (!processor.may_begin()) return;
    const Instant end = processor.begin(now_);
    push(end, {EventKind::TurnEnd, node.position(), processor.turn()});
}

void World::take_turn(Node& node, const std::vector<EventQueue::What>& inputs) {
    if (inputs.size() > 1) SOMETIMES("a server handles several inputs in one turn");
    std::size_t done = 0;
    const auto next_input = [&] {
        deliver(node, inputs[done]);
        if (++done < inputs.size()) return true;
        give(node, TraceKind::Wake, {}, [] { return kEndsTurn; });
        return false;
    };
    node.take_turn(std::cref(next_input));  // a copy would need memory from the heap
    for (; done < inputs.size(); ++done) lose(inputs[done]);
    if (node.running()) begin_turn(node);
}

void World::deliver_reply(const QueuedEvent& event) {
    ReplyFlight& flight = reply_flights_[event.subject];
    const Network::Direction direction{flight.from, endpoint_of_client(flight.client)};
    if (held_by_link(direction, event)) return;
    if (network_.is_cut(direction) || event.token != cluster_) {
        note_lost(direction, "a reply to a client");
    } else {
        ++counts_.deliveries;
        if (tracing()) {
            trace({TraceKind::Client, {}, nodes_[flight.from]->id()}, words_of(flight.reply));
        }
        reply_sent_in_ = flight.sent_in;
        reply_sender_ = ServerId(flight.from + 1);
        client_port_->on_reply(flight.client, std::move(flight.reply));
    }
    reply_flights_.give_back(event.subject);
}

// All messages on encoded links test the codec, otherwise one of 64.
inline bool World::makes_round_trip(uint64_t number) const {
    return encoded_links_ || number % kRoundTripEvery == 0;
}

void World::send(uint32_t from, Send& send) {
    const uint32_t to = send.to.value() - 1;
    CHECK_CORE(to < servers());
    ++counts_.messages_sent;
    counts_.payload_bytes_sent += payload_bytes(send.message);
    digest_.add(send.to.value(), digest_of(send.message));
    if (makes_round_trip(counts_.messages_sent)) {
        if (observer() == nullptr) {
            round_trip(send.message);
        } else if (const auto different = try_round_trip(send.message)) {
            return observer()->on_malformed(ServerId(from + 1), *different);
        }
    }
    if (!held_.empty()) release_held(from, &send.message);
    if (watcher_ != nullptr) [[unlikely]]
        watcher_->on_send({from, to}, payload_bytes(send.message));
    uint64_t bytes = 0;  // only on a link with a limited bandwidth
    const auto arrivals =
        network_.transit({from, to}, now_, [&] { return bytes = wire_bytes(send.message); });
    if (arrivals.count == 0) {
        note_lost({from, to}, name_of(send.message));
        return;
    }
    if (bytes > kMessageHeadBytes) announce_parts({from, to}, bytes, arrivals.at[0]);
    for (uint32_t copy = arrivals.count; copy-- > 0;) {
        const uint32_t number = peer_flights_.take();
        PeerFlight& flight = peer_flights_[number];
        flight.from = from;
        flight.to = to;
        flight.sent = now_;
        Recv& recv = std::get<Recv>(flight.input);
        recv.from = nodes_[from]->id();
        if (copy == 0) {
            visit_inline([&](auto& message) { recv.message = std::move(message); }, send.message);
        } else {
            recv.message = send.message;
        }
        if (arrivals.corrupt_bits[copy] != 0 &&
            corrupt_one_byte(recv.message, arrivals.corrupt_bits[copy])) {
            SOMETIMES("the network corrupts a payload");
            ++counts_.corrupted;
            network_.on_corrupted({from, to});
        }
        push(arrivals.at[copy], {EventKind::PeerMessage, number, cluster_});
    }
}

bool World::has_members_under_way(Term term) const {
    const LogIndex committed = committed_configuration().index;
    return peer_flights_.any_of([&](const PeerFlight& flight) {
        const auto* append = std::get_if<AppendEntries>(&std::get<Recv>(flight.input).message);
        if (append == nullptr) return false;
        for (uint32_t i = 0; i < append->entries.size(); ++i) {
            const Entry& entry = append->entries[i];
            const bool is_open = append->entries.first_index().plus(i) > committed;
            if (entry.kind == EntryKind::Configuration && entry.term == term && is_open)
                return true;
        }
        return false;
    });
}

void World::request(uint32_t client, ServerId to, const ClientRequest& request) {
    const Network::Direction direction{endpoint_of_client(client), to.value() - 1};
    digest_.add(request.request).add(request.session.value()).add(request.body.digest());
    ClientRequest arriving = request;
    if (makes_round_trip(request.request)) round_trip(arriving);
    const auto arrivals =
        network_.transit(direction, now_, [&] { return kMessageHeadBytes + request.body.size(); });
    if (arrivals.count == 0) note_lost(direction, "a client's request");
    for (uint32_t copy = 0; copy < arrivals.count; ++copy) {
        const uint32_t number = request_flights_.take();
        RequestFlight& flight = request_flights_[number];
        flight.client = client;
        flight.to = direction.to;
        flight.request = arriving;
        push(arrivals.at[copy], {EventKind::ClientRequest, number, cluster_});
    }
}

void World::reply(uint32_t from, ClientReply reply) {
    if (reply.client == AdminRequests::kOperator) {
        answer_operator(from, std::move(reply));
        return;
    }
    const uint32_t client = client_position(reply.client);
    const Network::Direction direction{from, endpoint_of_client(client)};
    CHECK_CORE(direction.to < network_.endpoints());
    if (Processor* processor = nodes_[from]->processor()) processor->on_reply(reply.body.size());
    digest_.add(reply.request << 8 | static_cast<uint64_t>(reply.status));
    if (makes_round_trip(reply.request)) round_trip(reply);
    if (reply.status == ReplyStatus::SessionExpired) ++counts_.sessions_expired;
    if (watcher_ != nullptr && reply.status == ReplyStatus::Ok) [[unlikely]]
        watcher_->on_send(direction, reply.body.size());
    const auto arrivals =
        network_.transit(direction, now_, [&] { return kMessageHeadBytes + reply.body.size(); });
    if (arrivals.count == 0) note_lost(direction, "a reply to a client");
    for (uint32_t copy = 0; copy < arrivals.count; ++copy) {
        const uint32_t number = reply_flights_.take();
        ReplyFlight& flight = reply_flights_[number];
        flight.from = from;
        flight.client = client;
        flight.sent_in = counts_.events;
        flight.reply = reply;
        push(arrivals.at[copy], {EventKind::ClientReply, number, cluster_});
    }
}

void World::before_crash(const ServerFacts& facts) {
    if (facts.leads()) reached_.led = std::max(reached_.led, facts.term);
    reached_.commit = std::max(reached_.commit, facts.commit);
}

void World::note_events(const News& news, ServerId server) {
    for (const Event& event : news.events) {
        if (std::holds_alternative<BecameLeader>(event)) {
            ++counts_.elections_won;
            pair_coverage_.on_win(server.value() - 1, now_);
        }
        if (std::holds_alternative<ConfigurationChanged>(event)) ++condition_version_;
    }
}

void World::note_configuration(const ServerFacts& facts) {
    if (facts.members_index <= committed_.index || facts.members_index > facts.commit) return;
    const Configuration& before = committed_.configuration;
    const bool is_change = before.joint() || before.voters() != facts.members.voters();
    if (is_change && !facts.members.joint()) ++counts_.voter_changes;
    committed_ = {facts.members_index, facts.members};
    ++condition_version_;
}

void World::note_leadership(uint32_t position, bool leads) {
    is_possible_leader_[position] = leads;
    const auto place = std::ranges::lower_bound(possible_leaders_, position);
    leads ? possible_leaders_.insert(place, position) : possible_leaders_.erase(place);
}

void World::stepped(const Raft& raft, const Input& input, const Output& output, StepPart part) {
    digest_.add(raft.current_term().value(), raft.commit_index().value());
    const uint32_t position = raft.id().value() - 1;
    const bool leads = raft.role() == Role::Leader;
    if (leads != (is_possible_leader_[position] != 0)) note_leadership(position, leads);
    if (output.any) {
        note_events(output, raft.id());
        count_news(counts_, output);
    }
    count_input(counts_, input, raft);
    if (raft.configuration_index() > committed_.index)
        note_configuration(nodes_[position]->facts());
    if (tracing()) trace_step(raft, input, output, part);
    if (observer_ == nullptr) return;
    Node& node = *nodes_[position];
    observe_step(*observer_, raft, input, output,
                 {.clock = node.now(),
                  .write_leaves = node.write_leaves(),
                  .dies = node.marked_for_crash(),
                  .part = part});
}

void World::start_all() {
    for (uint32_t i = 0; i < servers(); ++i) start(i);
}

void World::start(uint32_t position) {
    Node& node = *nodes_[position];
    if (node.marked_for_crash()) crash(position);
    if (node.running() || standing(position) != Standing::Member) return;
    if (commands_ != nullptr) commands_->release(position);
    digest_.add(position);
    if (tracing()) trace({TraceKind::Fault, node.id(), {}}, "starts");
    give(node, TraceKind::Fault, {}, [] { return "starts from its disk"; });
    const bool started = node.start();
    ++condition_version_;
    if (started) return;
    ++counts_.disks_refused;
    node.drive().on_error();
    const char* why =
        node.disk_state() == DiskState::Sound ? "failing" : words_of(node.disk_state());
    if (tracing()) {
        trace({TraceKind::Fault, node.id(), {}}, fmt::format("stays down: its disk is {}", why));
    }
}

void World::crash(uint32_t position) {
    Node& node = *nodes_[position];
    if (!node.running()) return;
    digest_.add(position);
    if (tracing()) trace({TraceKind::Fault, node.id(), {}}, "crashes");
    node.crash();
}

void World::pause(uint32_t position) {
    Node& node = *nodes_[position];
    if (!node.running() || node.paused()) return;
    if (tracing()) trace({TraceKind::Fault, node.id(), {}}, "is paused");
    node.pause();
    if (observer_ != nullptr) observer_->on_pause(node.id(), true);
    ++condition_version_;
}

void World::on_crash(uint32_t position) {
    ++counts_.crashes;
    pair_coverage_.on_change(position, ServerChange::Restart, now_);
    ++condition_version_;
    for (const EventQueue::What& what : deferred_[position]) lose(what);
    deferred_[position].clear();
    if (Processor* processor = nodes_[position]->processor()) {
        for (const EventQueue::What& what : processor->end_with_all()) lose(what);
    }
}

// Frees the place of a message that will not be delivered.
void World::lose(const EventQueue::What& what) {
    if (what.kind == EventKind::PeerMessage) {
        const PeerFlight& flight = peer_flights_[what.subject];
        note_lost({flight.from, flight.to}, name_of(std::get<Recv>(flight.input).message));
        peer_flights_.give_back(what.subject);
    } else if (what.kind == EventKind::PeerBytes) {
        const BytesFlight& flight = bytes_flights_[what.subject];
        note_lost({flight.from, flight.to}, "a message");
        library_traffic_ -= {1, flight.message.size()};
        bytes_flights_.give_back(what.subject);
    } else if (what.kind == EventKind::ClientRequest) {
        const RequestFlight& flight = request_flights_[what.subject];
        note_lost({endpoint_of_client(flight.client), flight.to}, "a client's request");
        request_flights_.give_back(what.subject);
    }
}

void World::resume(uint32_t position) {
    Node& node = *nodes_[position];
    if (!node.paused()) return;
    if (tracing()) trace({TraceKind::Fault, node.id(), {}}, "continues");
    node.resume();
    if (observer_ != nullptr) observer_->on_pause(node.id(), false);
    ++condition_version_;
    for (const EventQueue::What& what : deferred_[position]) queue_.push(now_, what);
    deferred_[position].clear();
    node.rearm();  // a deadline among them comes later than it was scheduled
}

void World::change_clock(uint32_t position, Duration step, const int64_t* drift_ppm) {
    Node& node = *nodes_[position];
    const bool changes =
        step != Duration{} || (drift_ppm != nullptr && *drift_ppm != node.clock().drift_ppm());
    node.clock().step(now_, step);
    if (drift_ppm != nullptr) node.clock().set_drift(now_, *drift_ppm);
    if (tracing() && changes) trace_fault(node, FaultKind::Clock, "its clock is changed");
    node.rearm(step < Duration{});
    ++condition_version_;
}

void World::freeze_clock(uint32_t position) {
    Node& node = *nodes_[position];
    node.clock().freeze(now_);
    if (tracing()) trace_fault(node, FaultKind::Clock, "its clock stops");
    node.rearm();
    ++condition_version_;
}

void World::unfreeze_clock(uint32_t position) {
    Node& node = *nodes_[position];
    node.clock().go_on(now_);
    if (tracing()) trace_fault(node, FaultKind::Clock, "its clock runs again");
    node.rearm();
    ++condition_version_;
}

void World::on_forked() {
    committed_.index = LogIndex();
    for (const auto& node : nodes_) {
        if (node->running()) note_configuration(node->facts());
    }
}

bool World::take_snapshot(uint32_t position) {
    Node& node = *nodes_[position];
    if (!node.running() || node.paused()) return false;
    if (node.capabilities().guards_admin_requests) {
        ask(position, RequestKind::TakeSnapshot, "");
    } else {
        give(node, TraceKind::Wake, {}, [] { return "is told to take a snapshot"; });
        node.take_snapshot();
    }
    return true;
}

void World::release(Network::Direction direction) {
    for (const EventQueue::What& what : network_.release(direction)) queue_.push(now_, what);
}

void World::trace(TraceLine line, std::string words) {
    if (trace_ == nullptr) return;
    trace_->on_event(TraceEvent{counts_.events, now_, line.kind, line.server, line.peer,
                                std::move(words), line.fault, std::move(line.concerned), line.topic,
                                std::move(line.gist)});
}

void World::describe_input(const TraceLine& line, std::string words) {
    given_input_ = {counts_.events, now_, line.kind, line.server, line.peer, std::move(words)};
}

void World::trace_fault(const Node& node, FaultKind kind, const char* what) {
    trace(
        {.kind = TraceKind::Fault, .server = node.id(), .fault = kind, .topic = TraceTopic::Device},
        what);
}

void World::note_lost(Network::Direction direction, const char* what) {
    network_.on_lost(direction);
    if (trace_ == nullptr) return;
    trace({TraceKind::Lost, server_at(direction.to), server_at(direction.from)},
          std::string(what) + " is lost");
}

void World::trace_step(const Raft& raft, const Input& input, const Output& output, StepPart part) {
    const auto* recv = std::get_if<Recv>(&input);
    TraceLine line{TraceKind::Wake, raft.id(), {}};
    if (recv != nullptr) line = {TraceKind::Deliver, raft.id(), recv->from};
    if (std::holds_alternative<Written>(input)) line.kind = TraceKind::Durable;
    if (std::holds_alternative<Propose>(input) || std::holds_alternative<Read>(input)) {
        line.kind = TraceKind::Client;
    }
    line.gist = words_of_leadership(output);
    if (!line.gist.empty()) {
        line.topic = raft.role() == Role::Leader ? TraceTopic::Elected : TraceTopic::StepsDown;
    }
    trace(line, words_of_step(raft, part == StepPart::Drain ? nullptr : &input, output));
}

}  // namespace wavetank
