// What all kinds of storage have in common, and the one place that chooses between them.
#include "sim/disk/node_disk.h"

#include <fmt/format.h>

#include "core/base/hash.h"
#include "sim/disk/memory_disk.h"
#include "sim/disk/production_disk.h"
#include "sim/disk/recovered_difference.h"

namespace wavetank {

std::unique_ptr<NodeDisk> NodeDisk::create(const Setup& setup) {
    if (setup.quality.storage == StorageKind::Memory) return std::make_unique<MemoryDisk>(setup);
    return std::make_unique<ProductionDisk>(setup);
}

NodeDisk::NodeDisk(const Setup& setup)
    : quality_(setup.quality),
      contents_(setup.initial, setup.snapshot),
      server_(setup.server),
      chance_(setup.chance),
      report_(setup.report),
      trace_(setup.trace),
      sizes_(setup.sizes),
      saved_(contents_) {}

std::optional<Recovered> NodeDisk::recover() {
    const bool for_good =
        state_ == DiskState::Outdated || state_ == DiskState::Lost || state_ == DiskState::Forked;
    return for_good ? std::nullopt : open();
}

void NodeDisk::wipe() {
    contents_ = MemoryStorage(Recovered{});
    state_ = DiskState::Sound;
}

SqliteHost::Setup NodeDisk::other_storage(const char* purpose) {
    const uint64_t bits = draw(ChanceKind::SqliteDisk, ++draws_);
    return {.server = server_,
            .seed = bits,
            .log_files = below(mix(bits, 0), 5) < 2,
            .report = report_,
            .trace = {trace_.is_on,
                      [this, purpose](const std::string& line) { trace_.line(purpose + line); }},
            .sizes = sizes_};
}

Recovered NodeDisk::durable_state() const {
    Recovered state = contents_.recover().value();
    state.partial.reset();
    return state;
}

Payload NodeDisk::durable_snapshot() const {
    const std::optional<SnapshotMeta>& meta = contents_.snapshot();
    return meta ? contents_.read_snapshot(meta->index(), {0, meta->bytes}).value() : Payload();
}

bool NodeDisk::run(const DiskCommand& command) {
    SqliteHost host(other_storage(""));
    if (command.start == StoreStart::Again) host.wipe(durable_state(), durable_snapshot());
    return run_on(host, command);
}

bool NodeDisk::run_on(SqliteHost& host, const DiskCommand& command) {
    const auto error = host.run(command, draw(ChanceKind::SqliteDisk, ++draws_), true);
    Result<MemoryStorage> left = error ? *error : host.left_by_command();
    if (!left.ok()) {
        report_({.what = fmt::format("is not usable after `{}` on a disk without faults: {}",
                                     command.name, left.error().message)});
        state_ = DiskState::Lost;
        return false;
    }
    contents_ = std::move(left.value());
    state_ = DiskState::Sound;
    return true;
}

// A second `restore` may raise the term of a server that has never had its vote.
void NodeDisk::try_by_mistake(const DiskCommand& command) {
    if (!contents_.last_index()) return;
    SqliteHost::Setup setup = other_storage("in a trial on a copy: ");
    if (command.cluster != 0) setup.cluster = command.cluster;
    Recovered before = durable_state();
    SqliteHost host(setup, before, durable_snapshot());
    const bool refuses = host.run(command, setup.seed, false).has_value();
    const Result<MemoryStorage> left = host.left_by_command();
    const Result<Recovered> after = left.ok() ? left.value().recover() : left.error();
    if (after.ok() && before.hard_state.unproven && before.entries.empty()) {
        before.hard_state.current_term =
            std::max(before.hard_state.current_term, after.value().hard_state.current_term);
    }
    if (after.ok() && same(after.value(), before) && (refuses || before.entries.empty())) return;
    report_({.what = fmt::format("is not refused and left alone by `{}`, in a trial on a copy",
                                 command.name),
             .written = words_of_state(before),
             .found = after.ok() ? words_of_state(after.value()) : after.error().message});
}

std::optional<Error> NodeDisk::change(const Change& change) {
    if (change.what.kind == DiskChangeKind::Lose) {
        state_ = DiskState::Lost;
    } else if (change.what.kind == DiskChangeKind::Save) {
        saved_ = contents_;
        saved_.crash({.whole = left_by_failed_commit()});
    } else if (change.what.kind == DiskChangeKind::Restore) {
        contents_ = saved_;
        state_ = DiskState::Sound;
    }
    return std::nullopt;
}

}  // namespace wavetank
