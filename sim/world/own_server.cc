#include "sim/world/own_server.h"

#include <utility>

#include "core/base/check.h"
#include "core/base/sometimes.h"
#include "core/raft/payload_budget.h"
#include "core/storage/sqlite_storage.h"
#include "sim/disk/write_size.h"
#include "sim/observe/words.h"
#include "sim/world/world.h"

namespace wavetank {
namespace {

constexpr const char* kCannotWrite = "cannot write to its disk";

StorageDefectSink tell_observer(World& world, ServerId server) {
    return [&world, server](const StorageDefect& defect) {
        if (world.observer() != nullptr) world.observer()->on_storage_defect(server, defect);
    };
}

StorageTrace tell_trace(World& world, ServerId server) {
    return {
        .is_on = [&world] { return world.tracing(); },
        .line =
            [&world, server](std::string words) {
                world.trace(
                    {.kind = TraceKind::Durable, .server = server, .topic = TraceTopic::Storage},
                    std::move(words));
            }};
}

}  // namespace

OwnServer::OwnServer(World& world, Node& node, const Node::Setup& setup)
    : world_(world),
      node_(node),
      drive_(node.drive()),
      make_machine_(setup.machine),
      disk_(NodeDisk::create({.server = setup.options.id,
                              .quality = setup.disk,
                              .chance = world.chance(),
                              .initial = setup.initial,
                              .snapshot = setup.snapshot,
                              .report = tell_observer(world, setup.options.id),
                              .trace = tell_trace(world, setup.options.id),
                              .sizes = setup.options.sizes})) {}

Capabilities OwnServer::capabilities() const {
    return capabilities_of_own_core(disk_->has_files());
}

ServerFacts OwnServer::facts() const {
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

std::string OwnServer::describe() const {
    const std::string disk = words_of_disk(disk_->contents(), drive_.stalled());
    return replica_ ? words_of_core(replica_->raft(), node_.paused(), disk) : "  down\n" + disk;
}

bool OwnServer::start(const Recovered& recovered) {
    const uint64_t seed =
        world_.chance().draw(ChanceKind::ServerSeed, node_.position(), node_.incarnation());
    drive_.occupy_until(world_.now());
    Replica::Setup setup{node_.options(), recovered, seed, node_.session_limits()};
    for (uint32_t i = 1; i <= world_.servers() && recovered.hard_state.unproven; ++i) {
        setup.options.known_servers.emplace_back(i);
    }
    if (recovered.hard_state.unproven) {
        static constexpr const char* kUnproven = "a server starts in a cluster that may not be new";
        SOMETIMES(kUnproven);
        world_.pair_coverage().on_state(node_.position(), kUnproven, world_.now());
    }
    PayloadBudget budget(setup.options.log_memory_bytes);  // as the store of a real server
    for (Entry& entry : setup.recovered.entries) budget.charge(entry);
    replica_ = std::make_unique<Replica>(*this, std::move(setup), make_machine_());
    replica_->start();
    arm_seal();
    return true;
}

void OwnServer::crash() {
    replica_.reset();
    disk_->crash(
        {.ordinal = node_.incarnation(), .sealing = sealing_, .cause = node_.crash_cause()});
    write_failed_ = seal_armed_ = sealing_ = false;
    probes_.on_crash();
    turn_ = {};
    told_sends_ = committing_ = waiting_bytes_ = 0;
    if (!std::exchange(forked_, false)) return;
    disk_->mark_forked();
    world_.on_forked();
}

void OwnServer::request(const ClientRequest& request) {
    const bool is_optional =
        request.kind == RequestKind::TakeSnapshot || request.kind == RequestKind::ReadSnapshot;
    must_not_snapshot_ = is_optional && disk_->is_full();
    replica_->request(request);
    must_not_snapshot_ = false;
}

void OwnServer::judge_room(const Input& input) {
    if (!must_not_snapshot_ || !std::holds_alternative<BeginSnapshot>(input)) return;
    tell_observer(world_, node_.id())(
        {.kind = StorageDefect::Kind::Growth,
         .what = "is full, but the server begins a snapshot that an operator has only asked for"});
}

const char* OwnServer::must_stop() {
    if (disk_->unreadable()) return "finds that its disk cannot be read";
    if (!replica_->stuck()) return nullptr;
    if (replica_->snapshot_refused() || !replica_->raft().forked()) {
        tell_observer(world_, node_.id())(
            replica_->snapshot_refused()
                ? StorageDefect{StorageDefect::Kind::Snapshot,
                                "has a snapshot that cannot be loaded"}
                : StorageDefect{.what = "does not return the snapshot or entries to be applied"});
        return "cannot load its state";
    }
    forked_ = true;
    return "finds that there are two histories";
}

std::optional<Error> OwnServer::change_disk(const DiskChange& change, HostedServer* source) {
    if (change.kind == DiskChangeKind::Save) saved_at_ = world_.now();
    if (change.kind == DiskChangeKind::Restore && world_.observer() != nullptr) {
        world_.observer()->on_disk_restored(change.loses_nothing ? Instant::never() : saved_at_);
    }
    return disk_->change({.what = change,
                          .server_runs = replica_ != nullptr,
                          .source = source != nullptr ? source->disk() : nullptr});
}

// --- Writes ---

void OwnServer::write(Write& write) {
    if (!node_.write_leaves()) return;
    if (drive_.has_rate()) waiting_bytes_ += bytes_of(write);
    if (world_.dies_at(node_.position(), write)) node_.crash_after_event();
    const WriteProbes::Parts& parts = probes_.on_write(write);
    const auto changes = [this](ServerChange change) {
        world_.pair_coverage().on_change(node_.position(), change, world_.now());
    };
    if (parts.truncation) changes(ServerChange::Truncation);
    if (parts.configuration) changes(ServerChange::Members);
    if (parts.snapshot) changes(ServerChange::Snapshot);
    disk_->submit(write);
    if (committing_ == 0) begin_commit();
}

// As a real server's disk thread does, it commits all writes that wait at once.
void OwnServer::begin_commit() {
    committing_ = disk_->contents().pending();
    if (committing_ > 1) SOMETIMES("a disk commits several writes at once");
    const Instant done = drive_.free_at() + drive_.time_of(std::exchange(waiting_bytes_, 0));
    drive_.occupy_until(done);
    drive_.finish_at(done);
}

// After a failed write the server stops, but not at once. Events that arrive meanwhile are still
// handled, and must not lead to any acknowledgement.
const char* OwnServer::finish_write() {
    if (write_failed_) return kCannotWrite;
    written_ = disk_->sync(committing_);
    if (!written_) {
        write_failed_ = true;
        drive_.on_error();
        drive_.finish_at(world_.now() + drive_.time_of(0));
        return nullptr;
    }
    probes_.on_durable(committing_);
    committing_ = 0;
    if (disk_->contents().pending() > 0) begin_commit();
    arm_seal();
    if (world_.observer() != nullptr) world_.observer()->on_durable(node_.id(), written_);
    return nullptr;
}

void OwnServer::on_written() {
    if (written_) {
        replica_->handle(Written{written_});
    } else {
        replica_->handle(WriteFailed{disk_->contents().oldest()});
    }
}

// The disk is idle from now on, unless a write is under way.
void OwnServer::arm_seal() {
    disk_idle_since_ = world_.now();
    if (seal_armed_ || !disk_->seal_due()) return;
    seal_armed_ = true;
    drive_.remind_at(disk_idle_since_ + SqliteStorage::kIdleBeforeSeal);
}

// Like the storage worker of a real server: after some idle time the disk is sealed, which takes as
// long as a write. New writes wait for it.
const char* OwnServer::on_disk_idle() {
    if (sealing_) {
        seal_armed_ = sealing_ = false;
        return disk_->seal() ? nullptr : kCannotWrite;
    }
    seal_armed_ = disk_->contents().pending() == 0;  // otherwise scheduled again after the write
    if (!seal_armed_) return nullptr;
    Instant next = disk_idle_since_ + SqliteStorage::kIdleBeforeSeal;
    if (next <= world_.now()) {
        sealing_ = true;
        next = world_.now() + drive_.time_of_seal();
        drive_.occupy_until(next);
    }
    drive_.remind_at(next);
    return nullptr;
}

// --- Messages, and what the observer sees ---

void OwnServer::send(Send& send) {
    const bool told = told_sends_ > 0;
    if (told) --told_sends_;
    if (!node_.message_leaves()) return;
    if (!told && world_.observer() != nullptr) world_.observer()->on_send(node_.id(), send);
    world_.send(node_.position(), send);
}

void OwnServer::held(const Raft& raft, const Input& input) {
    judge_room(input);
    const Output& part = turn_.of_input(raft);
    world_.stepped(raft, input, part, StepPart::Held);
    if (world_.observer() == nullptr) return;
    for (const Send& send : part.sends) world_.observer()->on_send(node_.id(), send);
}

void OwnServer::stepped(const Raft& raft, const Input& input, const Output& output) {
    judge_room(input);
    told_sends_ = 0;
    if (!turn_.open()) return world_.stepped(raft, input, output, StepPart::Whole);
    const Output& part = turn_.of_drain(output);
    told_sends_ = output.sends.size() - part.sends.size();
    world_.stepped(raft, input, part, StepPart::Drain);
}

void OwnServer::applied(const Applied& what) {
    if (world_.observer() == nullptr) return;
    const SessionTable& sessions = replica_->sessions();
    AppliedEntry application{what.index, what.entry, what.executed, what.machine_digest,
                             sessions.size()};
    application.time = sessions.time();
    if (world_.tracing()) application.sessions_digest = sessions.digest();
    application.due = replica_->machine().due();
    // All servers must come to the same reply, so the first one is enough.
    if (world_.applies_first(what.index) && what.executed) {
        const auto command = decode_session_command(what.entry.payload.bytes());
        const std::string* reply =
            command ? sessions.find(command->session, command->sequence).reply : nullptr;
        if (reply != nullptr) application.reply_bytes = reply->size();
    }
    world_.observer()->on_apply(node_.id(), application);
}

void OwnServer::restored(const SnapshotMeta& snapshot, uint64_t machine_digest) {
    if (world_.observer() != nullptr) {
        world_.observer()->on_restored(node_.id(), snapshot, machine_digest);
    }
}

}  // namespace wavetank
