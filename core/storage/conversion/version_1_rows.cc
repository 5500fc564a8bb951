// This format never changes, so it shares no code with today's.
#include "core/storage/conversion/version_1_rows.h"

#include <fmt/format.h>

#include "core/base/bytes.h"
#include "core/base/hash.h"

namespace wavetank {
namespace {

constexpr uint8_t kOldKindMask = 3;
constexpr uint8_t kOldStub = 4;
constexpr uint8_t kOldAsBefore = 8;

// Adds the next entry to the run, and returns the bytes after it. Nothing if it is damaged.
std::optional<std::string_view> read_old_entry(std::string_view bytes, RunOfVersion1& run) {
    Decoder in(bytes);
    const uint8_t flags = in.u8();
    const bool stub = (flags & kOldStub) != 0;
    Entry entry = run.entries.empty() ? Entry() : run.entries.back();
    entry.kind = static_cast<EntryKind>(flags & kOldKindMask);
    if ((flags & kOldAsBefore) == 0) {
        entry.term = Term(in.u64());
        entry.time.nanos = static_cast<int64_t>(in.u64());
        entry.error.nanos = static_cast<int64_t>(in.u64());
    }
    const uint64_t stub_digest = stub ? in.u64() : 0;
    const uint32_t size = stub ? 0 : in.u32();
    const uint64_t check = in.u64();
    const std::string_view rest = in.rest();
    const bool known_flags = flags < 2 * kOldAsBefore && (flags & kOldKindMask) != kOldKindMask;
    if (!in.ok() || size > rest.size() || !known_flags) return std::nullopt;
    entry.payload = Payload::copy_of(rest.substr(0, size));

    const RunHeader& header = run.header;
    const uint64_t start = mix(mix(header.first.value(), header.seal), header.chain);
    const uint64_t index = header.first.value() + run.entries.size();
    const uint64_t kind = static_cast<uint64_t>(entry.kind) << 1U | (stub ? 1U : 0U);
    const uint64_t place = mix(mix(start, index), mix(entry.term.value(), kind));
    const uint64_t clock =
        mix(static_cast<uint64_t>(entry.time.nanos), static_cast<uint64_t>(entry.error.nanos));
    if (mix(mix(place, clock), stub ? stub_digest : entry.payload.digest()) != check) {
        return std::nullopt;
    }
    run.has_stubs |= stub;
    run.entries.push_back(std::move(entry));
    return rest.substr(size);
}

}  // namespace

Result<std::vector<int64_t>> keys_of_runs(SqliteDatabase& database) {
    Result<SqliteStatement> query = database.prepare("SELECT first FROM runs ORDER BY first");
    if (!query.ok()) return query.error();
    std::vector<int64_t> keys;
    SqliteStatement::Step step = query.value().step();
    for (; step == SqliteStatement::Step::Row; step = query.value().step()) {
        keys.push_back(query.value().integer(0));
    }
    if (step == SqliteStatement::Step::Failed) return database.error("read the log of");
    return keys;
}

Result<RunOfVersion1> read_run_of_version_1(SqliteDatabase& database, int64_t key) {
    Result<SqliteStatement> query = database.prepare("SELECT entries FROM runs WHERE first = ?1");
    if (!query.ok()) return query.error();
    if (query.value().bind(1, key).step() != SqliteStatement::Step::Row) {
        return database.error("read the log of");
    }
    Decoder in(query.value().bytes(0));
    RunOfVersion1 run;
    run.header.first = LogIndex(static_cast<uint64_t>(key));
    run.header.seal = in.u64();
    run.header.chain = in.u64();
    std::optional<std::string_view> rest = in.rest();
    do {
        rest = run.entries.size() < LogChunk::kEntries ? read_old_entry(*rest, run) : std::nullopt;
    } while (rest && !rest->empty());
    if (rest) return run;
    return Error{fmt::format("entry {} does not fit its checksum",
                             run.header.first.value() + run.entries.size())};
}

Result<std::string> read_snapshot_of_version_1(SqliteDatabase& database,
                                               const StoredSnapshot& snapshot) {
    Result<SqliteStatement> pieces = database.prepare(
        "SELECT content FROM pieces WHERE place >= ?1 AND place < ?2 ORDER BY place");
    if (!pieces.ok()) return pieces.error();
    SqliteStatement& query = pieces.value();
    query.bind(1, static_cast<int64_t>(snapshot.start));
    query.bind(2, static_cast<int64_t>(snapshot.end()));
    const SnapshotMeta& meta = snapshot.meta;
    const uint64_t whose = mix(mix(meta.digest, meta.bytes), meta.index().value());
    std::string data;
    SqliteStatement::Step step = query.step();
    for (; step == SqliteStatement::Step::Row; step = query.step()) {
        Decoder in(query.bytes(0));
        const uint64_t check = in.u64();
        const std::string_view bytes = in.rest();
        if (mix(mix(whose, data.size()), mix(hash_bytes(bytes), bytes.size())) != check) break;
        data.append(bytes);
    }
    if (step == SqliteStatement::Step::Failed) return database.error("read the snapshot of");
    if (data.size() == meta.bytes && (data.empty() || hash_bytes(data) == meta.digest)) return data;
    return Error{fmt::format("the snapshot at {} is damaged at byte {} of {}", meta.index().value(),
                             data.size(), meta.bytes)};
}

}  // namespace wavetank
