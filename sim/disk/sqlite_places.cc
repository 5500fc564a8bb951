// SQLite gives the bytes of the entry, from a copy of the disk. Then these bytes are searched in
// the files. For a log in files, the records of all batches are read.
#include "sim/disk/sqlite_places.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

#include "core/storage/entry_run.h"
#include "core/storage/log_batch.h"
#include "core/storage/sqlite/sqlite.h"
#include "core/storage/storage_recovery.h"
#include "sim/disk/sim_vfs.h"

namespace wavetank {
namespace {

// The bytes of the entry as stored in its run. They include its checksum, so they are unique. Empty
// if the log has no such entry.
std::string bytes_of_entry(SqliteDatabase& database, LogIndex entry) {
    Result<SqliteStatement> query = database.prepare(
        "SELECT first, entries FROM runs WHERE first <= ? ORDER BY first DESC LIMIT 1");
    if (!query.ok()) return {};
    SqliteStatement& run = query.value();
    run.bind(1, static_cast<int64_t>(entry.value()));
    if (run.step() != SqliteStatement::Step::Row) return {};
    EntryRunReader reader(LogIndex(static_cast<uint64_t>(run.integer(0))), run.bytes(1));
    while (reader.index() < entry && reader.skip()) {
    }
    const std::size_t begin = reader.position();
    if (reader.index() != entry || !reader.skip()) return {};
    return std::string(run.bytes(1).substr(begin, reader.position() - begin));
}

// The place of the entry's last byte in a run of the log's files. Nothing if it is not in this run.
std::optional<std::size_t> last_byte_in(const LogRecord& run, LogIndex entry) {
    if (entry < run.first || entry >= run.first.plus(run.count)) return std::nullopt;
    EntryRunReader reader(run.first, run.bytes);
    while (reader.index() <= entry) {
        if (!reader.skip()) return std::nullopt;
    }
    return reader.position() - 1;
}

// True for a state of the log without this entry.
bool removes(const LogRecord& record, LogIndex entry) {
    if (record.count > 0) return false;
    const std::optional<StoredState> state = decode_state(record.bytes);
    return state && (entry <= state->base.index || entry > state->log_end);
}

Result<StoredState> state_of(const SimDisk::Image& image, const std::string& vfs) {
    SimDisk copy(0);
    copy.replace(image);
    const SimVfs registered(copy, vfs);
    Result<SqliteDatabase> database =
        SqliteDatabase::open({kDatabaseFile, vfs}, SQLITE_OPEN_READWRITE);
    if (!database.ok()) return database.error();
    return read_state(database.value());
}

}  // namespace

Result<std::vector<SimDisk::Place>> places_of_entry(const SimDisk::Image& image, LogIndex entry,
                                                    const std::string& vfs) {
    SimDisk copy(0);
    copy.replace(image);
    const SimVfs registered(copy, vfs);
    std::string wanted;
    {
        Result<SqliteDatabase> database =
            SqliteDatabase::open({kDatabaseFile, vfs}, SQLITE_OPEN_READWRITE);
        if (!database.ok()) return database.error();
        wanted = bytes_of_entry(database.value(), entry);
    }
    if (wanted.empty()) {
        return Error{fmt::format("its durable log has no entry {}", entry.value())};
    }
    std::vector<SimDisk::Place> places;
    for (const auto& [name, bytes] : image.files) {
        for (std::size_t at = bytes.find(wanted); at != std::string::npos;
             at = bytes.find(wanted, at + 1)) {
            places.push_back({name, at + wanted.size() - 1});
        }
    }
    if (places.empty()) {
        return Error{
            fmt::format("entry {} lies on several pages; choose another one, or a file "
                        "and an offset",
                        entry.value())};
    }
    return places;
}

Result<std::vector<SimDisk::Place>> places_in_log_files(const SimDisk::Image& image, LogIndex entry,
                                                        const std::string& vfs) {
    const Result<StoredState> state = state_of(image, vfs);
    if (!state.ok()) return state.error();
    std::map<uint64_t, SimDisk::Place> found;  // by the number of the batch; no file: removed there
    for (const auto& [name, bytes] : image.files) {
        std::string_view rest = bytes;
        while (const std::optional<BatchHeader> header = read_header(rest, state.value().log_key)) {
            std::string_view records = read_records(*header, rest).value_or("");
            while (const std::optional<LogRecord> record = next_record(records)) {
                if (const auto end = last_byte_in(*record, entry)) {
                    const char* const at = record->bytes.data() + *end;
                    found[header->number] = {name, static_cast<uint64_t>(at - bytes.data())};
                } else if (removes(*record, entry)) {
                    found[header->number] = {};
                }
            }
            rest.remove_prefix(std::min<std::size_t>(rest.size(), header->bytes()));
        }
    }
    if (!found.empty() && !found.rbegin()->second.file.empty()) {
        return std::vector{found.rbegin()->second};
    }
    return Error{fmt::format("its durable log has no entry {}", entry.value())};
}

std::string newest_log_file(const SimDisk::Image& image, const std::string& vfs) {
    const Result<StoredState> state = state_of(image, vfs);
    if (!state.ok()) return {};
    std::pair<uint64_t, std::string> newest;  // the number of its first batch, and its name
    for (const auto& [name, bytes] : image.files) {
        const std::optional<BatchHeader> header = read_header(bytes, state.value().log_key);
        if (header) newest = std::max(newest, {header->number, name});
    }
    return newest.second;
}

}  // namespace wavetank
