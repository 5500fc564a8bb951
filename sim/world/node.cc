// Starts and crashes of a node, and its timer.
#include "sim/world/node.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.h"
#include "sim/disk/node_disk.h"
#include "sim/world/own_server.h"
#include "sim/world/world.h"

namespace wavetank {

std::unique_ptr<HostedServer> Node::own_server(World& world, Node& node, const Setup& setup) {
    return std::make_unique<OwnServer>(world, node, setup);
}

Node::Node(World& world, const Setup& setup)
    : world_(world),
      position_(setup.position),
      options_(setup.options),
      own_priority_(setup.options.priority),
      sessions_(setup.sessions),
      clock_(setup.clock.offset, setup.clock.drift_ppm),
      standing_drift_ppm_(setup.clock.drift_ppm),
      clock_error_(setup.clock.error_bound.value_or(ClockReading::kUnknown)),
      drive_(world, setup.position, setup.disk),
      server_(setup.server(world, *this, setup)),
      capabilities_(server_->capabilities()) {
    if (setup.processor)
        processor_.emplace(*setup.processor, world.chance(), position_, world.cores());
    set_witness(setup.witness);
}

void Node::set_witness(bool witness) {
    CHECK(!running());
    witness_ = witness;
    options_.priority = witness ? 0 : own_priority_;
}

const Replica& Node::replica() const {
    const Replica* replica = server_->replica();
    CHECK(replica != nullptr);
    return *replica;
}

const MemoryStorage& Node::storage() const {
    CHECK(capabilities_.shows_core);
    return server_->disk()->contents();
}

const MemoryStorage& Node::saved_storage() const {
    CHECK(capabilities_.shows_core);
    return server_->disk()->saved();
}

bool Node::start() {
    CHECK(!running());
    const std::optional<Recovered> recovered = server_->recover();
    if (!recovered) return false;
    ++starts_;
    started_at_ = world_.now();
    if (world_.observer() != nullptr) world_.observer()->on_start(options_, *recovered);
    deadline_ = armed_at_ = Instant::never();
    running_ = true;
    running_ = server_->start(*recovered);
    if (running_) stop_if(server_->must_stop());
    return running_;
}

Duration Node::uptime() const {
    return running_ ? earlier_uptime_ + (world_.now() - started_at_) : earlier_uptime_;
}

void Node::crash() {
    CHECK(running());
    world_.before_crash(facts());
    earlier_uptime_ = uptime();
    running_ = paused_ = marked_for_crash_ = dies_now_ = false;
    before_crash_ = BeforeCrash{};
    stops_after_turn_ = nullptr;
    if (world_.observer() != nullptr) world_.observer()->on_crash(id());
    server_->crash();
    crash_cause_.reset();
    drive_.on_crash(++incarnation_);  // events from before the crash are ignored
    world_.on_crash(position_);
}

// Stops as a real server does when its disk fails. Unsynced data is lost.
inline bool Node::stop_if(const char* why) {
    if (why == nullptr) return false;
    if (in_turn_) {
        stops_after_turn_ = why;
        return true;
    }
    if (server_->stops_on_purpose()) {
        if (world_.tracing()) world_.trace({TraceKind::Fault, id(), {}}, why);
        world_.crash(position_);
        world_.start(position_);
        return true;
    }
    world_.on_disk_stop(position_, why);
    crash();
    return true;
}

void Node::wipe() {
    CHECK(!running());
    CHECK(capabilities_.starts_empty);
    server_->disk()->wipe();
    if (world_.observer() != nullptr) world_.observer()->on_wiped(id());
}

NodeDisk& Node::disk() {
    CHECK(!running());
    return *server_->disk();
}

std::optional<Error> Node::change_disk(const DiskChange& change, Node* other) {
    if (facts_of(change.kind).needs_stop) CHECK(!running());
    if (change.kind == DiskChangeKind::Slow) {
        drive_.slow_down(change);
        server_->on_disk_speed();
        return std::nullopt;
    }
    if (change.kind == DiskChangeKind::Mend && drive_.mend()) server_->on_disk_speed();
    const std::optional<Error> error =
        server_->change_disk(change, other != nullptr ? other->server_.get() : nullptr);
    if (!error) return std::nullopt;
    return Error{fmt::format("disk of server {}: {}", id().value(), error->message)};
}

void Node::crash_in_event() {
    if (world_.tracing()) world_.trace({TraceKind::Fault, id(), {}}, "crashes");
    crash();
}

// Handles one event. A node marked for crash crashes in it: before the event, at the write, after
// some messages, or at the end.
template <class Handle>
void Node::handle_or_die(Handle handle) {
    if (!in_turn_) CHECK(running_ && !paused_);
    if (in_turn_ || !marked_for_crash_) {
        handle();
        if (dies_now_) {
            crash_in_event();
        } else if (!stop_if(stops_after_turn_)) {
            stop_if(server_->must_stop());
        }
        return;
    }
    const uint64_t point =
        below(world_.chance().draw(ChanceKind::CrashPoint, position_, incarnation_), 8);
    if (point > 0) {
        if (world_.observer() != nullptr) world_.observer()->on_dying(id());
        before_crash_.write = point > 1;
        before_crash_.sends = point <= 2 ? 0 : (point < 7 ? point - 2 : UINT64_MAX);
        handle();
    }
    crash_in_event();
}

void Node::on_message(const PeerMessage& message) {
    handle_or_die([&] { server_->receive(message); });
}

void Node::on_request(const ClientRequest& request) {
    handle_or_die([&] {
        if (world_.observer() != nullptr) world_.observer()->on_request(id(), request);
        if (AnswerFilter* filter = world_.answer_filter()) filter->on_request(request);
        server_->request(request);
    });
}

void Node::take_snapshot() {
    handle_or_die([&] { server_->take_snapshot(); });
}

void Node::take_turn(const std::function<bool()>& next_input) {
    handle_or_die([&] {
        server_->begin_turn();
        in_turn_ = true;
        while (stops_after_turn_ == nullptr && next_input()) {
        }
        in_turn_ = false;
        server_->end_turn();
    });
}

bool Node::is_input(const QueuedEvent& event) {
    if (event.kind == EventKind::DiskDone) return !drive_.holds(event.kind);
    if (event.at != armed_at_) return false;  // a later call has scheduled another event
    armed_at_ = Instant::never();
    if (clock_.local(world_.now()) < deadline_) {
        set_deadline(deadline_);  // it was moved to a later time
        return false;
    }
    deadline_ = Instant::never();
    return true;
}

void Node::on_deadline() {
    handle_or_die([&] { server_->wake(); });
}

void Node::on_disk_done() {
    if (stop_if(server_->finish_write())) return;
    handle_or_die([&] { server_->on_written(); });
}

void Node::on_disk_idle() {
    if (!drive_.holds(EventKind::DiskIdle)) stop_if(server_->on_disk_idle());
}

ClockReading Node::now() const {
    ClockReading reading(clock_.local(world_.now()), clock_error_);
    reading.jumps = clock_.steps();
    return reading;
}

// Heartbeats move a follower's deadline to a later time again and again. So the scheduled event
// stays in the queue, and checks the deadline when it comes.
void Node::set_deadline(Instant deadline) {
    deadline_ = deadline;
    const Instant due = clock_.true_time_of(deadline, world_.now());
    if (due >= armed_at_) return;
    armed_at_ = due;
    world_.push(due, {EventKind::Deadline, position_, incarnation_});
}

void Node::rearm(bool set_back) {
    if (!running()) return;
    if (set_back) deadline_ = std::min(deadline_, clock_.local(world_.now()));
    armed_at_ = Instant::never();
    set_deadline(deadline_);
}

bool Node::message_leaves() {
    if (before_crash_.sends == 0) return false;
    if (before_crash_.sends != UINT64_MAX) --before_crash_.sends;
    return true;
}

void Node::reply(ClientReply reply) {
    if (before_crash_.sends != UINT64_MAX) return;
    AnswerFilter* const filter = world_.answer_filter();
    if (filter != nullptr && !filter->passes(world_, id(), reply)) return;
    if (world_.observer() != nullptr) world_.observer()->on_reply(id(), reply);
    world_.reply(position_, std::move(reply));
}

}  // namespace wavetank
