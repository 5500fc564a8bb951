// Opens the storage, commits writes, and finds out what a crash has left.
#include "sim/disk/sqlite_host.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/sometimes.h"
#include "core/storage/log_file_storage.h"
#include "core/storage/sqlite_storage.h"
#include "core/storage/wal_audit.h"
#include "sim/disk/read_back.h"
#include "sim/disk/recovered_difference.h"
#include "sim/disk/sim_directory.h"
#include "sim/disk/sqlite_leftovers.h"
#include "sim/disk/sqlite_places.h"
#include "sim/disk/traced_calls.h"
#include "sim/disk/trials/side_trials.h"
#include "sim/disk/write_size.h"
#include "sim/observe/differences.h"

namespace wavetank {
namespace {

constexpr uint32_t kLogBytes = 256 << 10;  // small, so that SQLite's log often starts again
constexpr uint64_t kComparedEvery = 64;
// A side trial costs as much as dozens of commits. The first one follows within this number of
// commits, and the distances then grow.
constexpr uint64_t kCommitsBeforeTrial = 64;

using Counted = SimDisk::Counted;

// `writes`, if the storage has found the state after this number of queued writes; otherwise zero.
std::size_t survivors(const Result<Recovered>& found, const MemoryStorage& shadow,
                      std::size_t writes) {
    if (writes == 0 || !found.ok()) return 0;
    MemoryStorage with = shadow;
    with.crash({.whole = writes});
    return same(found.value(), with.recover().value()) ? writes : 0;
}

std::string wal_of(SimDisk::Image image) {
    return std::move(image.files[kWalFile]);
}

template <class Storage>
Result<std::unique_ptr<Store>> as_store(Result<std::unique_ptr<Storage>> opened) {
    if (!opened.ok()) return opened.error();
    return std::unique_ptr<Store>(std::move(opened.value()));
}

// For each storage apart: a commit that only the model has met proves nothing about the others.
void probe_commit(std::span<const Write> writes, bool log_files) {
    for (const Write& write : writes) {
        if (!removes_entries(write)) continue;
        const bool is_later = &write != writes.data();
        if (log_files) {
            if (write.truncate_from) SOMETIMES("log files commit a truncation");
            if (is_later) SOMETIMES("log files remove entries after another write of one commit");
        } else {
            if (write.truncate_from) SOMETIMES("SQLite commits a truncation");
            if (is_later) SOMETIMES("SQLite removes entries after another write of one commit");
        }
    }
}

// Small files, so that the log often continues in another one.
LogFileStorage::Setup storage_setup(const SqliteHost::Setup& host, SimDisk& disk,
                                    const std::string& vfs) {
    SqliteStorage::Setup database;
    database.directory = kSqliteDirectory;
    database.cluster = host.cluster;
    database.server = host.server;
    database.vfs = vfs;
    database.page_bytes = 1024;
    database.log_bytes = kLogBytes;
    database.sizes = host.sizes;
    return {.database = database,
            .directory = std::make_shared<SimDirectory>(disk, kSqliteDirectory),
            .file_bytes = uint64_t{4 << 10} << (host.seed % 4)};
}

}  // namespace

SqliteHost::SqliteHost(const Setup& setup)
    : setup_(setup),
      disk_(
          setup.seed,
          {.short_writes = true, .garbage = true, .destroyed_sectors = !setup.powersafe_overwrite}),
      vfs_(disk_, fmt::format("wavetank_sim_{}", fmt::ptr(&disk_))),
      commits_before_trial_(below(mix(setup.seed, 0), kCommitsBeforeTrial)) {
    SimVfs::seed_sqlite(setup.seed);
    disk_.account_in(&ledger_);
}

SqliteHost::SqliteHost(const Setup& setup, const Recovered& initial, const Payload& snapshot)
    : SqliteHost(setup) {
    CHECK(!initial.partial);
    open_new(initial.configuration);
    write_initial(initial, snapshot);
    saved_.image = disk_.image();
    saved_.ledger = ledger_;
    saved_.cluster = setup.cluster;
}

void SqliteHost::write_initial(const Recovered& initial, const Payload& snapshot) {
    Write write;
    write.id = WriteId(1);
    write.hard_state = initial.hard_state;
    // A log can only begin at a snapshot. If the given one is later, a second write replaces that.
    if (initial.snapshot && initial.base.index) {
        write.snapshot = initial.snapshot;
        write.snapshot->last = initial.base;
        write.pieces.push_back({*write.snapshot, 0, snapshot});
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
    if (!storage_) return;
    submit(write);
    if (initial.snapshot && initial.snapshot->index() > initial.base.index) {
        write.clear();
        write.id = WriteId(2);
        write.pieces.push_back({*initial.snapshot, 0, snapshot});
        write.snapshot = initial.snapshot;
        submit(write);
    }
    (void)sync(queue_.size());  // reports its failure
    queue_.clear();
}

SqliteHost::Opened SqliteHost::open_at(const Place& place, const Configuration& configuration,
                                       std::optional<StoreStart> start) const {
    LogFileStorage::Setup setup = storage_setup(setup_, place.disk, place.vfs);
    setup.database.configuration = configuration;
    if (start) setup.database = setup_for(*start, std::move(setup.database));
    return setup_.log_files ? as_store(LogFileStorage::open(setup))
                            : as_store(SqliteStorage::open(setup.database));
}

void SqliteHost::report(const StorageDefect& defect) {
    const auto bit = static_cast<uint8_t>(1 << static_cast<int>(defect.kind));
    if ((reported_ & bit) == 0) setup_.report(defect);
    reported_ |= bit;
}

void SqliteHost::blame(const char* what, const Error& error) {
    if (ledger_.explains_refusal(setup_.server) || calls_failed()) return;
    report({.what = fmt::format("cannot {} on a disk without faults: {}", what, error.message)});
}

// Opens an empty disk without faults.
void SqliteHost::open_new(const Configuration& configuration) {
    commit_failed_ = false;
    failures_before_opening_ = disk_.failures();
    ledger_ = {};
    Opened opened = open_at({disk_, vfs_.name()}, configuration);
    if (!opened.ok()) return blame("be created", opened.error());
    const Result<Recovered> found = opened.value()->recover();
    if (!found.ok()) return blame("be created", found.error());
    ledger_.on_start(setup_.server, found.value());
    storage_ = std::move(opened.value());
}

// Opens the storage as a server does when it starts.
Result<Recovered> SqliteHost::reopen() {
    storage_.reset();
    const TracedCalls traced(setup_.trace, disk_, "opens its storage");
    failures_before_opening_ = disk_.failures();
    const std::string salts(salts_of_wal(wal_of(files())));
    Opened opened = open_at({disk_, vfs_.name()}, {});
    if (!opened.ok()) return opened.error();
    Result<Recovered> found = opened.value()->recover();
    if (!found.ok()) return found;
    storage_ = std::move(opened.value());
    unsealed_ = cached_ = false;
    commit_failed_ = false;
    ledger_.on_start(setup_.server, found.value());
    before_doubt_.reset();
    if (is_sound()) check_end_of_log(salts);
    return found;
}

// Remains of an interrupted transaction must be removed before the next one begins.
void SqliteHost::check_end_of_log(std::string_view salts_before) {
    const Result<WalExtent> log = audit_wal({kDatabaseFile, vfs_.name()});
    if (!log.ok()) return blame("read what its start has left", log.error());
    if (log.value().committed == log.value().bytes) return;
    const std::string wal = wal_of(disk_.cached_image());
    const uint64_t left =
        leftover_wal_bytes({.wal = wal,
                            .committed = static_cast<uint64_t>(log.value().committed),
                            .salts_before = salts_before});
    if (left == 0) return;
    report({.what = fmt::format("leaves {} bytes of an interrupted transaction in SQLite's log",
                                left)});
}

Result<Recovered> SqliteHost::find_at(const Place& place) const {
    const Opened opened = open_at(place, {});
    if (!opened.ok()) return opened.error();
    return opened.value()->recover();
}

// What the storage would find if no call failed. Uses a copy of the files.
Result<Recovered> SqliteHost::look() {
    SimDisk copy(setup_.seed);
    copy.replace_contents(cached_ ? disk_.cached_contents() : disk_.contents());
    const SimVfs vfs(copy, vfs_.name() + "_copy");
    return find_at({copy, vfs.name()});
}

DiskState SqliteHost::judge(const Result<Recovered>& found, const MemoryStorage& shadow) {
    if (!found.ok() && ledger_.explains_refusal(setup_.server)) return DiskState::Refused;
    const Recovered written = shadow.recover().value();
    if (!found.ok()) {
        report({.what = "refuses a disk that no fault has damaged: " + found.error().message,
                .written = words_of_state(written)});
        return DiskState::Refused;
    }
    const FoundAndWritten states{.found = found.value(), .written = written};
    const std::string parts = differing_parts(states);
    if (parts.empty()) return DiskState::Sound;
    const std::optional<LogIndex> changed = changed_entry(states);
    const bool lacks_only_doubt = damaged_ && before_doubt_ && same(found.value(), *before_doubt_);
    const std::string excess =
        may_be_older_ ? ledger_.unexplained(setup_.server, found.value()) : "";
    if (changed || !((may_be_older_ && excess.empty()) || lacks_only_doubt)) {
        report({.what = changed ? fmt::format("returns entry {} with other content than it has "
                                              "written",
                                              changed->value())
                                : fmt::format("{}; the difference is in: {}",
                                              damaged_ ? "does not notice that its disk is damaged"
                                                       : "does not find what it has made durable",
                                              parts),
                .written = words_of_state(written),
                .found = words_of_state(found.value()) + differences(found.value(), written) +
                         (excess.empty() ? "" : "; " + excess)});
    }
    return DiskState::Outdated;
}

SqliteHost::Found SqliteHost::recover(const MemoryStorage& shadow) {
    Result<Recovered> found = storage_ ? storage_->recover() : reopen();
    if (!found.ok()) storage_.reset();
    const bool in_doubt = !found.ok() && calls_failed();
    return {found, judge(in_doubt ? look() : found, shadow)};
}

Result<WriteId> SqliteHost::commit(std::span<const Write> writes) {
    if (!aimed_) return storage_->commit(writes);
    const uint64_t before = disk_.failures();
    disk_.fail(*aimed_);
    Result<WriteId> done = storage_->commit(writes);
    disk_.fail({.fault = aimed_->fault});
    if (disk_.failures() != before) struck_fault_ = std::exchange(aimed_, std::nullopt)->fault;
    return done;
}

bool SqliteHost::sync(std::size_t count) {
    CHECK(count > 0 && count <= queue_.size());
    const std::span<Write> writes(queue_.data(), count);
    const TracedCalls traced(setup_.trace, disk_, "stores", writes);
    if (!commit_failed_) ledger_.begin_commit(writes);
    if (const Result<WriteId> done = commit(writes); !done.ok()) {
        blame("commit", done.error());
        if (!commit_failed_) failed_writes_ = count;
        commit_failed_ = true;
        return false;
    }
    ledger_.end_commit();
    probe_commit(writes, setup_.log_files);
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

std::size_t SqliteHost::left_by_failed_commit(const MemoryStorage& shadow) {
    return failed_writes_ == 0 ? 0 : survivors(look(), shadow, failed_writes_);
}

std::optional<EntryRange> SqliteHost::read_entries(LogIndex first, uint32_t count) {
    std::optional<EntryRange> entries = storage_->read_entries(first, count);
    if (!entries) check_read();
    return entries;
}

std::optional<Payload> SqliteHost::read_snapshot(LogIndex index, Payload::Part part) {
    std::optional<Payload> bytes = storage_->read_snapshot(index, part);
    if (!bytes) check_read();
    return bytes;
}

void SqliteHost::check_read() {
    if (const std::optional<Error> damage = storage_->damage()) blame("read", *damage);
}

// When SQLite's log is long, it is copied to the database and starts again. This can happen some
// writes late, and each write adds every page that it changes.
void SqliteHost::check_log() {
    const uint64_t longest = 2 * (kLogBytes + 2 * largest_write_);
    const uint64_t bytes = disk_.durable_bytes(kWalFile);
    if (!is_sound() || bytes <= longest) return;
    // Another policy may make its checkpoints later, but not this much.
    report({.kind = bytes > 16 * longest ? StorageDefect::Kind::Growth : StorageDefect::Kind::Space,
            .what = fmt::format("lets SQLite's log grow to {} bytes; checkpoints should keep it "
                                "below {}",
                                bytes, longest)});
}

void SqliteHost::compare(const MemoryStorage& shadow) {
    // The storage has gone on after a failed call. A power cut must still find all its commits.
    const uint64_t known = std::exchange(failures_at_comparison_, disk_.failures());
    if (known != disk_.failures() && calls_failed() && !damaged_) judge(look(), shadow);
    const uint64_t bits = mix(setup_.seed, disk_.syncs());
    if (is_sound() && (compare_due_ || below(bits, 16) == 0)) {
        const std::string wrong = read_back_some(*storage_, shadow, bits);
        if (!wrong.empty()) report({.what = wrong});
    }
    if (is_sound() && commits_before_trial_-- == 0) make_side_trial(shadow);
    if (!std::exchange(compare_due_, false) || !is_sound()) return;
    if (compared_++ % kComparedEvery == 0) judge(look(), shadow);
}

// The loss of SQLite's log is not tried, because it can stay unnoticed (docs/data.md).
void SqliteHost::make_side_trial(const MemoryStorage& shadow) {
    enum Choice : uint64_t { Distance, Kind, File, Seed };
    const uint64_t bits = mix(setup_.seed, ++trials_);
    commits_before_trial_ = below(mix(bits, Distance), kCommitsBeforeTrial << (2 * trials_));
    const auto start = [this](SimDisk& disk, const std::string& vfs, bool log_files) {
        const LogFileStorage::Setup setup = storage_setup(setup_, disk, vfs);
        const Opened opened = log_files ? as_store(LogFileStorage::open(setup))
                                        : as_store(LogFileStorage::open_database(setup));
        return opened.ok() ? opened.value()->recover() : opened.error();
    };
    const SideTrial trial{disk_.contents(), shadow.recover().value(), setup_.log_files, start,
                          mix(bits, Seed)};
    std::vector<std::string> names = disk_.names();
    std::erase(names, kWalFile);
    // Only log files have the last kinds.
    const uint64_t kind = below(mix(bits, Kind), setup_.log_files ? 7 : 3);
    const std::optional<StorageDefect> defect =
        kind < 2   ? try_interrupted_start(trial, kind == 1)
        : kind < 4 ? try_lost_file(trial, names[below(mix(bits, File), names.size())])
                   : try_lost_file(trial, newest_log_file(disk_.image(), vfs_.name() + "_copy"));
    if (defect) report(*defect);
}

void SqliteHost::read_back(const MemoryStorage& shadow) {
    const std::string wrong = storage_ && is_sound() ? read_back_all(*storage_, shadow) : "";
    if (!wrong.empty()) report({.what = wrong});
}

void SqliteHost::verify(const MemoryStorage& shadow) {
    read_back(shadow);
    judge(look(), shadow);
}

void SqliteHost::lose_power() {
    const TracedCalls traced(setup_.trace, disk_, "loses its power");
    disk_.crash();
}

// Appends an entry after `last`, and replaces the log by a snapshot. Requires a term above zero.
bool SqliteHost::compact_all(const Recovered& state, LogIndex* last) {
    const Payload data = Payload::copy_of("x");
    const std::vector<Entry> entries = {{.term = state.hard_state.current_term}};
    *last = last->next();
    const SnapshotMeta meta{{*last, entries[0].term},
                            Configuration::of_voters({setup_.server}),
                            data.size(),
                            data.digest()};
    Write writes[2];
    writes[0].append.push_back(EntryRange::of(*last, entries));
    writes[1].pieces.push_back({meta, 0, data});
    writes[1].snapshot = meta;
    writes[1].compaction = Compaction{meta.last, false};
    return std::ranges::all_of(writes, [&](Write& write) {
        write.id = WriteId(1);
        return storage_->commit(std::span(&write, 1)).ok();
    });
}

// Another policy may remove unused rows only with a later snapshot, or when there are many. So rows
// stay for good only if their number never falls during many further snapshots.
bool SqliteHost::keeps_for_good(uint64_t rows) {
    constexpr int kSnapshots = 256;
    constexpr uint64_t kFewRows = 4;  // the last snapshots may leave these
    const Result<Recovered> found = look();
    if (!found.ok() || !found.value().snapshot) return false;
    LogIndex last = found.value().base.index.plus(found.value().entries.size());
    for (int i = 0; i < kSnapshots; ++i) {
        if (!compact_all(found.value(), &last)) return false;
        const Result<LeftoverRows> left = leftover_rows(disk_.image(), vfs_.name() + "_copy");
        if (!left.ok() || left.value().all() < rows) return false;
        rows = left.value().all();
    }
    return rows > kFewRows;
}

void SqliteHost::check_leftovers() {
    if (storage_ && is_sound() && check_rows()) check_folder();
}

// A server whose snapshot covers its whole log needs two files each for its lock, its database and
// its log, and may keep spare ones. Whatever else a start leaves, under any name, stays for good.
void SqliteHost::check_folder() {
    const uint64_t files_max = 6 + setup_.sizes.spare_files;
    const auto restart = [this] {
        storage_.reset();
        Opened opened = open_at({disk_, vfs_.name()}, {});
        if (!opened.ok()) return Result<Recovered>(opened.error());
        storage_ = std::move(opened.value());
        return storage_->recover();
    };
    const Result<Recovered> found = restart();
    if (!found.ok()) return blame("start again", found.error());
    if (!found.value().hard_state.current_term) return;
    LogIndex last = found.value().base.index.plus(found.value().entries.size());
    if (!compact_all(found.value(), &last) || !restart().ok())
        return report({.what = "cannot compact its log and start again on a disk without faults"});
    const std::vector<std::string> names = disk_.names();
    if (names.size() <= files_max) return;
    report(
        {.kind = StorageDefect::Kind::Growth,
         .what = fmt::format("keeps {} files with {} bytes, although its log is empty and it has "
                             "started again; it needs at most {}",
                             names.size(), disk_.bytes_used(), files_max),
         .found = fmt::format("{}", fmt::join(names, ", "))});
}

// The storage removes unused rows step by step. Returns false if they stay.
bool SqliteHost::check_rows() {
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
            const Result<WriteId> done = storage_->commit(std::span(&write, 1));
            if (done.ok()) continue;
            blame("commit", done.error());
            return false;
        }
        const Result<LeftoverRows> rows = leftover_rows(disk_.image(), vfs_.name() + "_copy");
        if (!rows.ok()) {
            blame("read its database", rows.error());
            return false;
        }
        const LeftoverRows& unused = rows.value();
        if (unused.all() >= left) {
            report(
                {.kind = keeps_for_good(unused.all()) ? StorageDefect::Kind::Growth
                                                      : StorageDefect::Kind::Space,
                 .what = fmt::format("never removes {} unused rows of its database: {} in the "
                                     "table runs (log entries), {} in the table pieces (snapshots)",
                                     unused.all(), unused.runs, unused.pieces)});
            return false;
        }
        left = unused.all();
    }
    return true;
}

bool SqliteHost::seal() {
    const TracedCalls traced(setup_.trace, disk_, "seals its storage");
    const std::optional<Error> error = storage_->seal();
    if (error) blame("write a seal", *error);
    commit_failed_ = error.has_value();
    return !commit_failed_;
}

std::size_t SqliteHost::interrupt(const Crash& crash, MemoryStorage& shadow) {
    const bool seal_is_cut = crash.sealing && crash.whole == 0;
    if (crash.sealing && !seal_is_cut) (void)seal();
    if (crash.whole > 0 && !commit_failed_ && sync(crash.whole)) {
        for (std::size_t i = 0; i < crash.whole; ++i) shadow.sync_one();
    }
    const std::size_t cut = crash.calls_of_next ? std::min(crash.writes_of_next, queue_.size()) : 0;
    unsealed_ = end_unknown_ = seal_due() || cut > 0 || commit_failed_;
    may_be_older_ |= damaged_ && unsealed_;
    if (commit_failed_) return std::exchange(failed_writes_, 0);
    if (!crash.calls_of_next) return 0;
    const TracedCalls traced(setup_.trace, disk_,
                             cut > 0       ? "crashes while it stores"
                             : seal_is_cut ? "crashes in a seal"
                                           : "crashes between commits",
                             std::span(queue_).first(cut));
    disk_.die_after(*crash.calls_of_next, Counted::Changes);
    if (seal_is_cut) (void)storage_->seal();
    if (cut > 0) {
        ledger_.begin_commit(std::span(queue_).first(cut));
        (void)storage_->commit(std::span(queue_).first(cut));
    }
    if (cut > 1 && disk_.dead()) SOMETIMES("a crash interrupts a commit of several writes");
    return cut;
}

DiskState SqliteHost::crash(const Crash& crash, MemoryStorage& shadow) {
    CHECK(queue_.size() == shadow.pending());
    std::size_t in_doubt = interrupt(crash, shadow);
    queue_.clear();
    storage_.reset();
    cached_ = crash.process_only && !damaged_;
    if (cached_) {
        if (commit_failed_) SOMETIMES("the system's cache outlives a failed commit");
        const TracedCalls traced(setup_.trace, disk_,
                                 "ends its process; the cache keeps what is not synced");
        disk_.end_process();
    } else {
        lose_power();
    }
    // A commit is there completely or not at all. The first start that succeeds decides this.
    const auto settle = [&](const Result<Recovered>& found) {
        shadow.crash({.whole = survivors(found, shadow, std::exchange(in_doubt, 0))});
        return judge(found, shadow);
    };
    if (crash.calls_of_start && !damaged_) {
        disk_.die_after(*crash.calls_of_start, Counted::Changes);
        failures_before_opening_ = disk_.failures();
        const Result<Recovered> found = [&] {
            const TracedCalls traced(setup_.trace, disk_, "opens its storage");
            return find_at({disk_, vfs_.name()});
        }();
        if (disk_.dead()) SOMETIMES("the power fails while a storage is opened");
        if (found.ok() || !(disk_.dead() || calls_failed())) settle(found);
        lose_power();
        cached_ = false;
        unsealed_ = true;
    }
    if (in_doubt > 0) before_doubt_ = shadow.recover().value();
    return settle(look());
}

void SqliteHost::mend() {
    aimed_.reset();
    disk_.fail({});
    disk_.limit(std::nullopt);
}

void SqliteHost::erase() {
    CHECK(queue_.empty());
    storage_.reset();
    mend();
    ledger_ = {};
    disk_.replace({});
    damaged_ = false;
    unsealed_ = cached_ = false;
    may_be_older_ = false;
    before_doubt_.reset();
}

void SqliteHost::wipe(const Recovered& initial, const Payload& snapshot) {
    erase();
    open_new(initial.configuration);
    if (!initial.configuration.all().empty() || initial.hard_state != HardState())
        write_initial(initial, snapshot);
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
    SimDisk::Image left = files();
    const auto newest = left.files.find(newest_log_file(left, vfs_.name() + "_copy"));
    if (newest == left.files.end()) return std::nullopt;
    const auto before = saved_.image.files.find(newest->first);
    const bool has_copy = part == LogPart::Recent && before != saved_.image.files.end();
    const std::string was = newest->second;
    std::string& now = newest->second;
    now = has_copy ? before->second : was.substr(0, part == LogPart::End ? was.size() / 2 : 0);
    const auto intact = static_cast<uint64_t>(std::ranges::mismatch(was, now).in1 - was.begin());
    ledger_.on_damage(newest->first, {intact, std::max(was.size(), now.size()) - intact});
    if (!has_copy && part != LogPart::End) left.files.erase(newest);
    storage_.reset();
    disk_.replace(left);
    cached_ = false;
    return std::nullopt;
}

void SqliteHost::save(const MemoryStorage& shadow) {
    const bool unsealed = storage_ ? seal_due() || commit_failed_ : unsealed_;
    saved_ = {.image = files(),
              .ledger = ledger_,
              .damaged = damaged_,
              .unsealed = unsealed,
              .may_be_older = may_be_older_ || (damaged_ && unsealed),
              .before_doubt = before_doubt_,
              .cluster = setup_.cluster};
    if (failed_writes_ > 0) saved_.before_doubt = shadow.recover().value();
}

Result<DiskState> SqliteHost::change(const DiskChange& change, const MemoryStorage& shadow,
                                     const SqliteHost* other) {
    switch (change.kind) {
        case DiskChangeKind::Fail:
            aimed_.reset();
            if (!change.in_one_commit || change.errors.only_call == 0) {
                disk_.fail(change.errors);
            } else if (change.errors.fault == 0 || change.errors.fault != struck_fault_) {
                aimed_ = change.errors;
            }
            return DiskState::Sound;
        case DiskChangeKind::Fill:
            disk_.limit(disk_.bytes_used());
            return DiskState::Sound;
        case DiskChangeKind::Mend:
            mend();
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
            save(shadow);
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
    const bool accepted = change.kind == DiskChangeKind::Restore;
    damaged_ = !accepted || saved_.damaged;
    may_be_older_ = !accepted || saved_.may_be_older;
    unsealed_ = saved_.unsealed;
    before_doubt_ = saved_.before_doubt;
    cached_ = false;
    storage_.reset();
    const Copy copy = change.kind == DiskChangeKind::Lose ? Copy()
                      : change.kind == DiskChangeKind::Clone
                          ? Copy{.image = other->disk_.image(),
                                 .ledger = other->ledger_,
                                 .cluster = other->setup_.cluster}
                          : saved_;
    disk_.replace(copy.image);
    ledger_ = copy.ledger;
    setup_.cluster = copy.cluster;
    if (change.kind == DiskChangeKind::Lose) return DiskState::Lost;
    return judge(look(), shadow);
}

}  // namespace wavetank
