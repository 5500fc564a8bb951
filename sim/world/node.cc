// Starts and crashes of a node, and the actions of its server.
#include "sim/world/node.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/check.h"
#include "sim/observe/words.h"
#include "sim/world/library_server.h"
#include "sim/world/world.h"

namespace wavetank {

Node::Node(World& world, const Setup& setup)
    : world_(world),
      position_(setup.position),
      options_(setup.options),
      own_priority_(setup.options.priority),
      sessions_(setup.sessions),
      make_machine_(setup.machine),
      clock_(setup.clock.offset, setup.clock.drift_ppm),
      standing_drift_ppm_(setup.clock.drift_ppm),
      clock_error_(setup.clock.error_bound.value_or(ClockReading::kUnknown)),
      storage_(setup.initial, setup.snapshot),
      saved_(storage_),
      standing_disk_(setup.disk),
      disk_latency_(setup.disk.write),
      disk_bytes_per_second_(setup.disk.bytes_per_second) {
    set_witness(setup.witness);
    if (setup.libraries.first != nullptr) {
        const uint64_t seed = world_.chance().draw(ChanceKind::LibraryDisk, position_, 0);
        library_ = std::make_unique<LibraryServer>(
            world_, *this,
            LibraryServer::Setup{setup.libraries, options_, setup.initial.configuration,
                                 make_machine_, setup.disk.on_crash, seed});
        return;
    }
    if (setup.disk.storage == StorageKind::Memory) return;
    const uint64_t seed = world_.chance().draw(ChanceKind::SqliteDisk, position_, 0);
    const bool log_files = setup.disk.storage == StorageKind::LogFiles;
    sqlite_ = std::make_unique<SqliteHost>(SqliteHost::Setup{id(), seed, log_files}, setup.initial,
                                           setup.snapshot);
}

void Node::set_witness(bool witness) {
    CHECK(!running());
    CHECK(!of_library());
    witness_ = witness;
    options_.priority = witness ? 0 : own_priority_;
}

Node::~Node() = default;

bool Node::library_runs() const {
    return library_ && library_->running();
}

bool Node::goes_on_after_error() const {
    return library_runs() && library_->disk_has_failed();
}

uint64_t Node::machine_digest() const {
    return library_ ? library_->machine_digest() : replica_->machine_digest();
}

ServerFacts Node::facts() const {
    if (library_) return library_->facts();
    const Raft& raft = replica_->raft();
    return {.role = raft.role(),
            .term = raft.current_term(),
            .commit = raft.commit_index(),
            .applied = raft.last_applied(),
            .base = raft.log().base().index,
            .last = raft.log().last_index(),
            .members = raft.configuration(),
            .members_index = raft.configuration_index()};
}

bool Node::start() {
    CHECK(!running());
    if (lost_for_good()) return false;
    if (library_) {
        ++starts_;
        if (world_.observer() != nullptr) world_.observer()->on_start(options_, Recovered());
        deadline_ = armed_at_ = Instant::never();
        library_->start();
        look_for_damage();
        return running();
    }
    const std::optional<Recovered> found = recover();
    if (!found) return false;
    ++starts_;
    const Recovered& recovered = *found;
    if (world_.observer() != nullptr) world_.observer()->on_start(options_, recovered);
    const uint64_t seed = world_.chance().draw(ChanceKind::ServerSeed, position_, incarnation_);
    deadline_ = Instant::never();
    armed_at_ = Instant::never();
    disk_busy_until_ = world_.now();
    replica_.emplace(*this, Replica::Setup{options_, recovered, seed, sessions_}, make_machine_());
    replica_->start();
    arm_seal();
    look_for_damage();
    return running();
}

void Node::crash() {
    CHECK(running());
    replica_.reset();
    ++incarnation_;  // events from before the crash are ignored
    marked_for_crash_ = false;
    dies_now_ = false;
    write_failed_ = read_failed_ = false;
    paused_ = false;
    before_crash_ = BeforeCrash{};
    held_writes_ = 0;
    if (world_.observer() != nullptr) world_.observer()->on_crash(id());
    if (library_) {
        library_->crash();
    } else if (sqlite_) {
        disk_state_ = sqlite_->crash(draw_sqlite_crash(), storage_);
    } else {
        storage_.crash(draw_survivors());
    }
    seal_armed_ = sealing_ = seal_held_ = false;
    world_.on_crash(position_);
}

// Stops as a real server does when its disk fails. Unsynced data is lost.
void Node::stop(const char* why) {
    world_.on_disk_stop(position_, why);
    crash();
}

inline void Node::look_for_damage() {
    if (library_) {
        if (library_->stops()) stop("stops because of its disk");
        return;
    }
    if (read_failed_ || (sqlite_ && sqlite_->found_damage())) {
        stop("finds that its disk cannot be read");
    } else if (replica_->stuck()) {
        const bool snapshot_can_be_loaded = !replica_->snapshot_refused();
        CHECK(snapshot_can_be_loaded);
        CHECK(replica_->raft().forked());
        stop("finds that there are two histories");
        disk_state_ = DiskState::Forked;
        world_.on_forked();
    }
}

// Handles one event. A node marked for crash crashes in it: before the event, at the write, after
// some messages, or at the end.
template <class Handle>
void Node::handle_or_die(Handle handle) {
    if (!marked_for_crash_) {
        handle();
        if (dies_now_) {
            crash();
        } else {
            look_for_damage();
        }
        return;
    }
    const uint64_t point =
        below(world_.chance().draw(ChanceKind::CrashPoint, position_, crash_ordinal_), 8);
    if (point > 0) {
        before_crash_.write = point > 1;
        before_crash_.sends = point <= 2 ? 0 : (point < 7 ? point - 2 : UINT64_MAX);
        handle();
    }
    crash();
}

void Node::on_input(const Input& input) {
    handle_or_die([&] { replica_->handle(input); });
}

void Node::on_request(const ClientRequest& request) {
    handle_or_die([&] {
        if (world_.observer() != nullptr) world_.observer()->on_request(id(), request);
        if (library_) {
            library_->request(request);
        } else {
            replica_->request(request);
        }
    });
}

void Node::on_bytes(ServerId from, std::string_view message) {
    handle_or_die([&] { library_->receive(from, message); });
}

void Node::take_snapshot() {
    handle_or_die([&] { library_->take_snapshot(); });
}

void Node::on_deadline(Instant at) {
    if (at != armed_at_) return;  // a later call has scheduled another event
    armed_at_ = Instant::never();
    if (clock_.local(world_.now()) >= deadline_) {
        if (library_) {
            deadline_ = Instant::never();
            handle_or_die([&] { library_->wake(); });
            return;
        }
        handle_or_die([&] { replica_->handle(Wake{}); });
    } else {
        set_deadline(deadline_);  // it was moved to a later time
    }
}

void Node::on_disk_done() {
    if (disk_stalled_) {
        ++held_writes_;
        return;
    }
    if (library_) {
        handle_or_die([&] { library_->on_synced(); });
        return;
    }
    if (write_failed_) {
        stop("cannot write to its disk");
        return;
    }
    if (errors_.write || errors_.sync || (sqlite_ && !sqlite_->sync_one())) {
        on_write_failed();
        return;
    }
    const WriteId id = storage_.sync_one();
    if (sqlite_) sqlite_->compare(storage_);
    arm_seal();
    if (world_.observer() != nullptr) world_.observer()->on_durable(this->id(), id);
    handle_or_die([&] { replica_->handle(Written{id}); });
}

// The server learns of the failed write and stops, but not at once. Events that arrive meanwhile
// are still handled, and must not lead to any acknowledgement.
void Node::on_write_failed() {
    write_failed_ = true;
    const uint64_t bits = world_.chance().draw(ChanceKind::DiskLatency, position_, disk_ordinal_++);
    world_.push(world_.now() + disk_latency_.sample(bits),
                {EventKind::DiskDone, position_, incarnation_});
    const WriteId failed = storage_.oldest();
    handle_or_die([&] { replica_->handle(WriteFailed{failed}); });
}

ClockReading Node::now() {
    return {clock_.local(world_.now()), clock_error_};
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

void Node::send(Send& send) {
    if (before_crash_.sends == 0) return;
    if (before_crash_.sends != UINT64_MAX) --before_crash_.sends;
    if (world_.observer() != nullptr) world_.observer()->on_send(id(), send);
    world_.send(position_, send);
}

void Node::send_bytes(ServerId to, std::string_view message) {
    if (before_crash_.sends == 0) return;
    if (before_crash_.sends != UINT64_MAX) --before_crash_.sends;
    world_.send_bytes(position_, to, message);
}

void Node::reply(ClientReply reply) {
    if (before_crash_.sends != UINT64_MAX) return;
    if (world_.observer() != nullptr) world_.observer()->on_reply(id(), reply);
    world_.reply(position_, std::move(reply));
}

void Node::write(Write& write) {
    if (!before_crash_.write) return;
    if (sqlite_) sqlite_->submit(write);
    const Duration takes = time_of(write);
    if (world_.dies_at(position_, write)) dies_now_ = true;
    storage_.submit(write);
    disk_busy_until_ = std::max(disk_busy_until_, world_.now()) + takes;
    world_.push(disk_busy_until_, {EventKind::DiskDone, position_, incarnation_});
}

void Node::stepped(const Raft& raft, const Input& input, const Output& output) {
    world_.stepped(raft, input, output, before_crash_.write);
}

std::optional<EntryRange> Node::read_entries(LogIndex first, uint32_t count) {
    if (sqlite_) return sqlite_->read_entries(first, count);
    read_failed_ |= errors_.read;
    return errors_.read ? std::nullopt : storage_.read_entries(first, count);
}

std::optional<Payload> Node::read_snapshot(LogIndex index, Payload::Part part) {
    if (sqlite_) return sqlite_->read_snapshot(index, part);
    read_failed_ |= errors_.read;
    if (errors_.read) return std::nullopt;
    return storage_.read_snapshot(index, part);
}

void Node::applied(const Applied& what) {
    if (world_.observer() == nullptr) return;
    const SessionTable& sessions = replica_->sessions();
    AppliedEntry application{what.index, what.entry, what.executed, what.machine_digest,
                             sessions.size()};
    application.time = sessions.time();
    // All servers must come to the same reply, so the first one is enough.
    if (world_.applies_first(what.index) && what.executed) {
        const auto command = decode_session_command(what.entry.payload.bytes());
        const std::string* reply =
            command ? sessions.find(command->session, command->sequence).reply : nullptr;
        if (reply != nullptr) application.reply_bytes = reply->size();
    }
    world_.observer()->on_apply(id(), application);
}

void Node::restored(const SnapshotMeta& snapshot, uint64_t machine_digest) {
    if (world_.observer() != nullptr) {
        world_.observer()->on_restored(id(), snapshot, machine_digest);
    }
}

std::string words_of_state(const Node& node) {
    const std::string disk = words_of_disk(node.storage(), node.disk_stalled());
    if (node.lost_for_good()) return "  down, because its disk is lost\n";
    if (!node.running()) return "  down\n" + (node.of_library() ? "" : disk);
    if (node.of_library()) {
        const ServerFacts facts = node.facts();
        return fmt::format(
            "  {}{} in term {}\n  members: {}\n  log: up to {}, committed {}, applied {}\n",
            name_of(facts.role), node.paused() ? " (paused)" : "", facts.term.value(),
            facts.members.to_string(), facts.last.value(), facts.commit.value(),
            facts.applied.value());
    }
    return words_of_core(node.replica().raft(), node.paused(), disk);
}

}  // namespace wavetank
