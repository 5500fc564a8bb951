// Opens the storage, commits writes, and finds out what a crash has left.
#include "sim/disk/sqlite_host.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/check.h"
#include "core/storage/log_file_storage.h"
#include "core/storage/sqlite_storage.h"
#include "core/storage/wal_audit.h"
#include "sim/disk/sim_directory.h"
#include "sim/disk/sqlite_leftovers.h"
#include "sim/disk/sqlite_places.h"
#include "sim/disk/write_size.h"

namespace wavetank {
namespace {

constexpr uint64_t kCluster = 1;
constexpr uint32_t kLogBytes = 256 << 10;  // small, so that SQLite's log often starts again
constexpr uint64_t kComparedEvery = 64;

bool same(const Recovered& a, const Recovered& b) {
    return a.configuration == b.configuration && a.hard_state == b.hard_state &&
           a.entries == b.entries && a.base == b.base && a.snapshot == b.snapshot &&
           a.partial == b.partial;
}

// True if an entry differs from the written one with the same index and term (paper 5.3: there is
// only one). A disk may be older than before, but no entry on it may have changed unnoticed.
bool holds_changed_entry(const Recovered& found, const Recovered& written) {
    for (std::size_t i = 0; i < found.entries.size(); ++i) {
        const uint64_t index = found.base.index.value() + i + 1;
        if (index <= written.base.index.value()) continue;
        const uint64_t place = index - written.base.index.value() - 1;
        if (place >= written.entries.size()) break;
        const Entry& was = written.entries[place];
        const Entry& now = found.entries[i];
        if (now.term != was.term) continue;
        // Compares digests, which are computed from the data that was read.
        if (now.kind != was.kind || now.payload.digest() != was.payload.digest()) return true;
    }
    return false;
}

template <class Storage>
Result<std::unique_ptr<Store>> as_store(Result<std::unique_ptr<Storage>> opened) {
    if (!opened.ok()) return opened.error();
    return std::unique_ptr<Store>(std::move(opened.value()));
}

}  // namespace

SqliteHost::SqliteHost(const Setup& setup, const Recovered& initial, const Payload& snapshot)
    : setup_(setup),
      disk_(setup.seed),
      vfs_(disk_, fmt::format("wavetank_sim_{}", fmt::ptr(&disk_))) {
    CHECK(!initial.partial);
    SimVfs::seed_sqlite(setup.seed);
    open_new(initial.configuration);
    Write write;
    write.id = WriteId(1);
    write.hard_state = initial.hard_state;
    if (initial.snapshot) {
        write.pieces.push_back({*initial.snapshot, 0, snapshot});
        write.snapshot = initial.snapshot;
        write.compaction = Compaction{initial.base, true};
    }
    std::vector<Entry> chunk;
    for (std::size_t i = 0; i < initial.entries.size(); ++i) {
        chunk.push_back(initial.entries[i]);
        if (chunk.size() < LogChunk::kEntries && i + 1 < initial.entries.size()) continue;
        write.append.push_back(
            EntryRange::of(initial.base.index.plus(i + 2 - chunk.size()), chunk));
        chunk.clear();
    }
    submit(write);
    CHECK(sync_one());
    saved_ = disk_.image();
}

SqliteHost::Opened SqliteHost::open_at(const Place& place,
                                       const Configuration& configuration) const {
    SqliteStorage::Setup setup;
    setup.directory = kSqliteDirectory;
    setup.cluster = kCluster;
    setup.server = setup_.server;
    setup.configuration = configuration;
    setup.vfs = place.vfs;
    setup.page_bytes = 1024;
    setup.log_bytes = kLogBytes;
    if (!setup_.log_files) return as_store(SqliteStorage::open(setup));
    // Small files, so that the log often continues in another one.
    return as_store(LogFileStorage::open(
        {.database = setup,
         .directory = std::make_shared<SimDirectory>(place.disk, kSqliteDirectory),
         .file_bytes = uint64_t{4 << 10} << (setup_.seed % 4)}));
}

// Opens an empty disk without faults.
void SqliteHost::open_new(const Configuration& configuration) {
    Opened opened = open_at({disk_, vfs_.name()}, configuration);
    CHECK(opened.ok());
    storage_ = std::move(opened.value());
    CHECK(storage_->recover().ok());
    commit_failed_ = false;
    calls_failed_ = disk_.failing();
}

// Opens the storage as a server does when it starts.
Result<Recovered> SqliteHost::reopen() {
    storage_.reset();
    Opened opened = open_at({disk_, vfs_.name()}, {});
    if (!opened.ok()) return opened.error();
    Result<Recovered> found = opened.value()->recover();
    if (!found.ok()) return found;
    storage_ = std::move(opened.value());
    unsealed_ = false;
    commit_failed_ = false;
    calls_failed_ = disk_.failing();
    if (is_sound()) {
        // Remains of an interrupted transaction must be removed before the next one begins.
        const Result<WalExtent> log = audit_wal({kDatabaseFile, vfs_.name()});
        CHECK(log.ok());
        CHECK(log.value().committed == log.value().bytes);
    }
    return found;
}

// What the storage would find if no call failed. Uses a copy of the durable data.
Result<Recovered> SqliteHost::look() {
    SimDisk copy(setup_.seed);
    copy.replace(disk_.image());
    const SimVfs vfs(copy, vfs_.name() + "_copy");
    const Opened opened = open_at({copy, vfs.name()}, {});
    if (!opened.ok()) return opened.error();
    return opened.value()->recover();
}

DiskState SqliteHost::judge(const Result<Recovered>& found, const MemoryStorage& shadow) const {
    DiskState state = DiskState::Refused;
    if (found.ok()) {
        const Recovered written = shadow.recover().value();
        state = same(found.value(), written) ? DiskState::Sound : DiskState::Outdated;
        CHECK(state == DiskState::Sound || !holds_changed_entry(found.value(), written));
    }
    if (!damaged_) CHECK(state == DiskState::Sound);
    if (!may_be_older_) CHECK(state != DiskState::Outdated);
    return state;
}

SqliteHost::Found SqliteHost::recover(const MemoryStorage& shadow) {
    Result<Recovered> found = storage_ ? storage_->recover() : reopen();
    if (!found.ok()) storage_.reset();
    const bool in_doubt = !found.ok() && disk_.failing();
    return {found, judge(in_doubt ? look() : found, shadow)};
}

bool SqliteHost::sync(std::size_t count) {
    CHECK(count > 0 && count <= queue_.size());
    const std::span<Write> writes(queue_.data(), count);
    if (!storage_->commit(writes).ok()) {
        CHECK(damaged_ || calls_failed_);
        commit_failed_ = true;
        return false;
    }
    uint64_t bytes = 0;
    compare_due_ = false;
    for (const Write& written : writes) {
        bytes += bytes_of(written);
        compare_due_ |= written.truncate_from || written.snapshot || written.compaction;
    }
    largest_write_ = std::max(largest_write_, bytes);
    check_log();
    queue_.erase(queue_.begin(), queue_.begin() + static_cast<std::ptrdiff_t>(count));
    return true;
}

// When SQLite's log is long, it is copied to the database and starts again. This can happen some
// writes late, and each write adds every page that it changes.
void SqliteHost::check_log() const {
    const uint64_t longest = 2 * (kLogBytes + 2 * largest_write_);
    if (is_sound()) CHECK(disk_.durable_bytes(kWalFile) <= longest);
}

void SqliteHost::compare(const MemoryStorage& shadow) {
    if (!std::exchange(compare_due_, false) || !is_sound()) return;
    if (compared_++ % kComparedEvery == 0) judge(look(), shadow);
}

void SqliteHost::check_leftovers() {
    if (!storage_ || !is_sound()) return;
    SnapshotMeta draft;
    draft.last.index = LogIndex(1);
    uint64_t pieces = 0;
    uint64_t left = UINT64_MAX;
    // The last row of an empty log stays until the next compaction.
    while (left > 1) {
        // Each new piece of a snapshot also removes some unused rows.
        for (int i = 0; i < 8; ++i, ++pieces) {
            Write write;
            write.id = WriteId(1);
            write.pieces.push_back({draft, pieces, Payload::copy_of("x")});
            CHECK(storage_->commit(std::span(&write, 1)).ok());
        }
        const Result<uint64_t> rows = leftover_rows(disk_.image(), vfs_.name() + "_copy");
        CHECK(rows.ok());
        CHECK(rows.value() < left);
        left = rows.value();
    }
}

bool SqliteHost::seal() {
    commit_failed_ = storage_->seal().has_value();
    if (commit_failed_) CHECK(damaged_ || calls_failed_);
    return !commit_failed_;
}

DiskState SqliteHost::crash(const Crash& crash, MemoryStorage& shadow) {
    CHECK(queue_.size() == shadow.pending());
    const bool seal_is_cut = crash.sealing && crash.whole == 0;
    if (crash.sealing && !seal_is_cut) (void)seal();
    for (std::size_t i = 0; i < crash.whole && !commit_failed_; ++i) {
        if (sync_one()) shadow.sync_one();
    }
    const bool cut = !queue_.empty() && (commit_failed_ || crash.calls_of_next.has_value());
    unsealed_ = end_unknown_ = seal_due() || cut || commit_failed_;
    may_be_older_ |= damaged_ && unsealed_;
    if (crash.calls_of_next && !commit_failed_) {
        disk_.die_after(*crash.calls_of_next);
        if (seal_is_cut) (void)storage_->seal();
        if (cut) (void)storage_->commit(std::span(&queue_.front(), 1));
    }
    queue_.clear();
    storage_.reset();
    if (crash.process_only && !damaged_ && !calls_failed_) {
        disk_.end_process();
    } else {
        disk_.crash();
    }
    const Result<Recovered> found = disk_.failing() ? look() : reopen();
    MemoryStorage without = shadow;
    without.crash({});
    if (cut && found.ok() && !same(found.value(), without.recover().value())) {
        shadow.crash({.whole = 1, .parts = 0});
        if (same(found.value(), shadow.recover().value())) return DiskState::Sound;
    }
    shadow = std::move(without);
    return judge(found, shadow);
}

void SqliteHost::wipe() {
    CHECK(queue_.empty());
    storage_.reset();
    disk_.fail({});
    disk_.limit(std::nullopt);
    disk_.replace({});
    damaged_ = false;
    unsealed_ = false;
    may_be_older_ = false;
    open_new({});
}

// Changes nothing if the given place does not exist. Without a given place this is no error, also
// if the disk is empty.
std::optional<Error> SqliteHost::rot(const RotPlace& place, uint32_t bits) {
    if (place.entry) {
        const Result<std::vector<SimDisk::Place>> places =
            setup_.log_files
                ? places_in_log_files(disk_.image(), place.entry, vfs_.name() + "_copy")
                : places_of_entry(disk_.image(), place.entry, vfs_.name() + "_copy");
        if (!places.ok()) return Error{"no bit was changed: " + places.error().message};
        for (const SimDisk::Place& last_byte : places.value()) disk_.rot_at(last_byte, bits);
        return std::nullopt;
    }
    std::string file;
    if (place.file) {
        file = *place.file == RotPlace::File::Wal ? kWalFile : kDatabaseFile;
        const uint64_t there = disk_.durable_bytes(file);
        if (place.offset.value_or(0) >= there) {
            return Error{fmt::format("no bit was changed: {} has {} bytes, so there is none at {}",
                                     file, there, place.offset.value_or(0))};
        }
    }
    if (place.offset) {
        disk_.rot_at({file, *place.offset}, bits);
    } else {
        for (uint32_t i = 0; i < bits; ++i) (void)disk_.rot(file);
    }
    return std::nullopt;
}

std::optional<Error> SqliteHost::lose_log(LogPart part) {
    if (!setup_.log_files) return Error{"no file was lost: its log is in the database"};
    may_be_older_ |= damaged_ || (end_unknown_ && part == LogPart::Recent);
    damaged_ = true;
    SimDisk::Image left = disk_.image();
    const auto newest = left.files.find(newest_log_file(left, vfs_.name() + "_copy"));
    if (newest == left.files.end()) return std::nullopt;
    const auto before = saved_.files.find(newest->first);
    if (part == LogPart::End) {
        newest->second.resize(newest->second.size() / 2);
    } else if (part == LogPart::Recent && before != saved_.files.end()) {
        newest->second = before->second;
    } else {
        left.files.erase(newest);
    }
    storage_.reset();
    disk_.replace(left);
    return std::nullopt;
}

Result<DiskState> SqliteHost::change(const DiskChange& change, const MemoryStorage& shadow,
                                     const SqliteHost* other) {
    switch (change.kind) {
        case DiskChangeKind::Fail:
            disk_.fail(change.errors);
            calls_failed_ = true;
            return DiskState::Sound;
        case DiskChangeKind::Fill:
            disk_.limit(disk_.bytes_used());
            calls_failed_ = true;
            return DiskState::Sound;
        case DiskChangeKind::Mend:
            disk_.fail({});
            disk_.limit(std::nullopt);
            return DiskState::Sound;
        case DiskChangeKind::Rot:
            may_be_older_ |= damaged_ || unsealed_ || change.bits > 1;
            if (auto error = rot(change.place, change.bits)) return *std::move(error);
            damaged_ = true;
            return DiskState::Sound;
        case DiskChangeKind::Misplace:
            may_be_older_ |= damaged_;
            damaged_ = true;
            disk_.misplace_next(change.where);
            return DiskState::Sound;
        case DiskChangeKind::Save:
            saved_ = disk_.image();
            return DiskState::Sound;
        case DiskChangeKind::RollBack:
        case DiskChangeKind::Restore:
        case DiskChangeKind::Clone:
        case DiskChangeKind::Lose:
            break;
        case DiskChangeKind::LoseLog:
            if (auto error = lose_log(change.lost)) return *std::move(error);
            return judge(look(), shadow);
        case DiskChangeKind::Slow:
            CHECK(false);
    }
    CHECK(queue_.empty());
    damaged_ = change.kind != DiskChangeKind::Restore;
    may_be_older_ = damaged_;
    storage_.reset();
    disk_.replace(change.kind == DiskChangeKind::Lose    ? SimDisk::Image()
                  : change.kind == DiskChangeKind::Clone ? other->disk_.image()
                                                         : saved_);
    if (change.kind == DiskChangeKind::Lose) return DiskState::Lost;
    return judge(look(), shadow);
}

}  // namespace wavetank
