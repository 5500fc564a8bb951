// Reads all tables once and stops at the first error.
#include "core/storage/storage_recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "core/base/bytes_hash.h"
#include "core/raft/payload_budget.h"
#include "core/storage/entry_run.h"
#include "core/storage/snapshot_pieces.h"

namespace wavetank {
namespace {

using Step = SqliteStatement::Step;

template <class Record>
Result<Record> read_record(SqliteDatabase& database, int64_t id, const char* name,
                           std::optional<Record> (*decode)(std::string_view)) {
    const Result<std::string> bytes = read_record_bytes(database, id, name);
    if (!bytes.ok()) return bytes.error();
    std::optional<Record> record = decode(bytes.value());
    if (!record) return Error{fmt::format("the {} record does not fit its digest", name)};
    return *std::move(record);
}

// SQLite's own check: each page belongs to one table, keys increase, free pages are counted.
std::optional<Error> check_structure(SqliteDatabase& database) {
    Result<SqliteStatement> query = database.prepare("PRAGMA quick_check(1)");
    if (!query.ok()) return query.error();
    if (query.value().step() != Step::Row) return database.error("check the structure of");
    const std::string_view answer = query.value().bytes(0);
    if (answer == "ok") return std::nullopt;
    return Error{fmt::format("SQLite finds its structure damaged: {}", answer)};
}

// Reads the runs in order and collects the log.
class LogWalk {
 public:
    LogWalk(const StoredState& state, Recovered& recovered, PayloadBudget budget)
        : state_(state),
          recovered_(recovered),
          budget_(budget),
          last_(state.base.index),
          chain_(state.chain_end) {}

    std::optional<Error> run(LogIndex first, std::string_view bytes);
    std::optional<Error> end() const;
    LogIndex last() const { return last_; }
    uint64_t chain() const { return chain_; }

 private:
    std::optional<Error> place(const EntryRunReader& run) const;

    const StoredState& state_;
    Recovered& recovered_;
    PayloadBudget budget_;
    LogIndex last_;  // base.index until the first entry after the base is read
    uint64_t chain_;
    LogIndex next_;  // where the next run must begin; zero before the first run
};

std::optional<Error> LogWalk::place(const EntryRunReader& run) const {
    const LogIndex first = run.header().first;
    if (next_ && first != next_) {
        return Error{fmt::format("entry {} is missing: the next one there is {}", next_.value(),
                                 first.value())};
    }
    if (!next_ && first > state_.base.index.next()) {
        return Error{fmt::format("entry {} is missing: the first one there is {}",
                                 state_.base.index.next().value(), first.value())};
    }
    const bool known_before = next_ || first == state_.log_end.next();
    if (known_before && run.header().chain != chain_) {
        return Error{fmt::format("entry {} does not follow the log before it", first.value())};
    }
    const bool sealed = first <= state_.log_end;
    const uint64_t seal = run.header().seal;
    if (sealed ? seal > state_.seal : seal != state_.seal) {
        return Error{
            fmt::format("entry {} was written under seal {}, but the log is sealed up to "
                        "{} by seal {}: it is older or newer than the rest",
                        first.value(), seal, state_.log_end.value(), state_.seal)};
    }
    return std::nullopt;
}

std::optional<Error> LogWalk::run(LogIndex first, std::string_view bytes) {
    EntryRunReader run(first, bytes);
    if (!run.damaged()) {
        if (auto error = place(run)) return error;
    }
    while (const std::optional<Entry> entry = run.next()) {
        const LogIndex index = run.index().previous();
        if (index == state_.log_end && run.chain() != state_.chain_end) {
            return Error{fmt::format("entry {} is intact, but not the one that was sealed there",
                                     index.value())};
        }
        if (index <= state_.base.index) continue;
        budget_.charge(recovered_.entries.emplace_back(*entry));
        last_ = index;
    }
    if (run.damaged()) {
        return Error{fmt::format("entry {} does not fit its checksum", run.index().value())};
    }
    if (last_ == state_.base.index) return std::nullopt;  // the whole run is before the base
    chain_ = run.chain();
    next_ = run.index();
    return std::nullopt;
}

std::optional<Error> LogWalk::end() const {
    if (last_ >= state_.log_end) return std::nullopt;
    return Error{fmt::format("the log ends at {}, but entry {} was there when it was sealed",
                             last_.value(), state_.log_end.value())};
}

std::optional<Error> read_log(SqliteDatabase& database, PayloadBudget budget,
                              StorageContent& content) {
    // Start at the run that contains the first entry after the base. If there are no such entries,
    // this may be a run from before the base that is not deleted yet.
    Result<SqliteStatement> runs = database.prepare(
        "SELECT first, entries FROM runs WHERE first >= "
        "ifnull((SELECT max(first) FROM runs WHERE first <= ?1), 0) ORDER BY first");
    if (!runs.ok()) return runs.error();
    runs.value().bind(1, static_cast<int64_t>(content.state.base.index.next().value()));
    LogWalk walk(content.state, content.recovered, budget);
    SqliteStatement& query = runs.value();
    Step step = query.step();
    for (; step == Step::Row; step = query.step()) {
        const LogIndex first(static_cast<uint64_t>(query.integer(0)));
        if (auto error = walk.run(first, query.bytes(1))) return error;
    }
    if (step == Step::Failed) return database.error("read the log of");
    content.last = walk.last();
    content.chain = walk.chain();
    return walk.end();
}

// Reads all pieces of a snapshot, in order and without gaps, and returns the digest of them
// together.
Result<uint64_t> read_pieces(SqliteDatabase& database, const StoredSnapshot& snapshot) {
    Result<SqliteStatement> pieces = database.prepare(
        "SELECT place, content FROM pieces WHERE place >= ?1 AND place < ?2 ORDER BY place");
    if (!pieces.ok()) return pieces.error();
    SqliteStatement& query = pieces.value();
    query.bind(1, static_cast<int64_t>(snapshot.start));
    query.bind(2, static_cast<int64_t>(snapshot.end()));
    const uint64_t index = snapshot.meta.index().value();
    BytesHash hash;
    uint64_t next = 0;
    Step step = query.step();
    for (; step == Step::Row; step = query.step()) {
        const auto place = static_cast<uint64_t>(query.integer(0));
        const auto bytes = decode_piece(place, query.bytes(1));
        if (!bytes || place != snapshot.start + next) {
            return Error{fmt::format("the snapshot at {} is damaged at byte {} of {}", index, next,
                                     snapshot.bytes)};
        }
        hash.add(*bytes);
        next += bytes->size();
    }
    if (step == Step::Failed) return database.error("read the snapshot of");
    if (next != snapshot.bytes) {
        return Error{fmt::format("the snapshot at {} has {} bytes instead of {}", index, next,
                                 snapshot.bytes)};
    }
    return next == 0 ? 0 : hash.value();
}

std::optional<Error> read_snapshots(SqliteDatabase& database, const StoredState& state) {
    if (state.snapshot) {
        const SnapshotMeta& meta = state.snapshot->meta;
        const Result<uint64_t> digest = read_pieces(database, *state.snapshot);
        if (!digest.ok()) return digest.error();
        if (digest.value() != meta.digest) {
            return Error{
                fmt::format("the snapshot at {} of {} bytes does not fit its digest {:016x}",
                            meta.index().value(), meta.bytes, meta.digest)};
        }
    }
    // The digest of an incomplete snapshot can only be checked when all pieces have arrived. A
    // draft (a snapshot that this server was writing itself) is useless after a restart, so it is
    // not read.
    if (!state.collecting || state.collecting->meta.is_draft()) return std::nullopt;
    const Result<uint64_t> digest = read_pieces(database, *state.collecting);
    return digest.ok() ? std::nullopt : std::optional(digest.error());
}

// Checks that the record is the newest one.
std::optional<Error> check_state(SqliteDatabase& database, const StoredState& state) {
    const Result<int64_t> sealed = database.integer("SELECT seal FROM seals WHERE id = 1");
    if (!sealed.ok()) return sealed.error();
    if (static_cast<uint64_t>(sealed.value()) > state.seal) {
        return Error{
            fmt::format("the state record is of seal {}, but seal {} is written down: it "
                        "is an older one",
                        state.seal, sealed.value())};
    }
    return std::nullopt;
}

}  // namespace

Result<std::string> read_record_bytes(SqliteDatabase& database, int64_t id, const char* name) {
    Result<SqliteStatement> query = database.prepare("SELECT content FROM records WHERE id = ?1");
    if (!query.ok()) return query.error();
    const Step step = query.value().bind(1, id).step();
    if (step == Step::Failed) return database.error(fmt::format("read the {} record of", name));
    if (step == Step::Done) return Error{fmt::format("the {} record is missing", name)};
    return std::string(query.value().bytes(0));
}

Result<StoredIdentity> read_identity(SqliteDatabase& database) {
    return read_record<StoredIdentity>(database, 1, "identity", &decode_identity);
}

Result<StoredState> read_state(SqliteDatabase& database) {
    return read_record<StoredState>(database, 2, "state", &decode_state);
}

Result<std::string> read_application(SqliteDatabase& database, int64_t record) {
    const Result<int64_t> there =
        database.integer(fmt::format("SELECT count(*) FROM records WHERE id = {}", record));
    if (!there.ok()) return there.error();
    if (there.value() == 0) return std::string();
    return read_record<std::string>(database, record, "application", &decode_application);
}

Result<StorageContent> read_storage(SqliteDatabase& database, uint64_t payload_bytes_max) {
    if (auto error = check_structure(database)) return *std::move(error);
    StorageContent content;
    Result<StoredIdentity> identity = read_identity(database);
    if (!identity.ok()) return identity.error();
    Result<StoredState> state = read_state(database);
    if (!state.ok()) return state.error();
    content.identity = std::move(identity.value());
    content.state = std::move(state.value());
    if (auto error = read_log(database, PayloadBudget(payload_bytes_max), content))
        return *std::move(error);
    if (auto error = check_state(database, content.state)) return *std::move(error);
    if (auto error = read_snapshots(database, content.state)) return *std::move(error);
    Recovered& recovered = content.recovered;
    recovered.configuration = content.identity.configuration;
    recovered.hard_state = content.state.hard_state;
    recovered.base = content.state.base;
    if (content.state.snapshot) recovered.snapshot = content.state.snapshot->meta;
    const auto& collecting = content.state.collecting;
    if (collecting && !collecting->meta.is_draft()) {
        recovered.partial = Recovered::Partial{collecting->meta, collecting->bytes};
    }
    if (auto error = check_snapshot(recovered)) return *std::move(error);
    return content;
}

std::vector<EntryRange> ranges_of(const Recovered& log) {
    std::vector<EntryRange> ranges;
    std::span<const Entry> rest(log.entries);
    for (LogIndex next = log.base.index.next(); !rest.empty();
         next = next.plus(LogChunk::kEntries)) {
        const auto part = rest.first(std::min<std::size_t>(rest.size(), LogChunk::kEntries));
        ranges.push_back(EntryRange::of(next, part));
        rest = rest.subspan(part.size());
    }
    return ranges;
}

std::optional<Error> check_snapshot(const Recovered& found) {
    const LogIndex snapshot = found.snapshot ? found.snapshot->index() : LogIndex();
    const LogIndex last = found.base.index.plus(found.entries.size());
    if (found.base.index <= snapshot && snapshot <= last) return std::nullopt;
    return Error{fmt::format("log after {} up to {} and snapshot at {} do not fit",
                             found.base.index.value(), last.value(), snapshot.value())};
}

Error recovery_error(const Error& why, Recovery what) {
    if (what == Recovery::Refused) {
        return Error{fmt::format(
            "{}. Nothing on this disk was found damaged: keep the server's directory. Make room on "
            "the disk, or repair it, and start the server again",
            why.message)};
    }
    return Error{fmt::format(
        "{}: this disk cannot be trusted. Replace the server: remove it from the cluster, empty "
        "its directory, and add it again; it will get everything from the others",
        why.message)};
}

}  // namespace wavetank
