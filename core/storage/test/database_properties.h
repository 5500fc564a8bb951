// What must hold for any bytes in place of a server's database and its write-ahead log, for tests
// and fuzzers. The bytes are either refused with a reason, or recovered; then they can be read, and
// opened again with the same result.
#pragma once

#include <cstring>
#include <filesystem>
#include <string>
#include <string_view>

#include "core/base/check.h"
#include "core/storage/inspection.h"
#include "core/storage/sqlite_storage.h"
#include "core/storage/test/test_directory.h"

namespace wavetank {

// Both files in one string: u32 size of the first file, then the files.
inline std::string joined(std::string_view database, std::string_view log) {
    const auto size = static_cast<uint32_t>(database.size());
    std::string bytes(sizeof size, '\0');
    std::memcpy(bytes.data(), &size, sizeof size);
    return bytes.append(database).append(log);
}

inline SqliteStorage::Setup small_setup_in(const TestDirectory& directory) {
    SqliteStorage::Setup setup = setup_in(directory.path());
    setup.vfs = vfs_without_sync();
    setup.page_bytes = 512;
    return setup;
}

// The recovered state; nothing if the files are refused.
inline std::optional<Recovered> recovered_in(const TestDirectory& directory) {
    auto opened = SqliteStorage::open(small_setup_in(directory));
    if (!opened.ok()) {
        CHECK(!opened.error().message.empty());
        return std::nullopt;
    }
    Result<Recovered> found = opened.value()->recover();
    if (!found.ok()) {
        CHECK(!found.error().message.empty());
        return std::nullopt;
    }
    return std::move(found.value());
}

// The reverse of `joined`. False if the bytes do not have that form.
inline bool write_joined(const TestDirectory& directory, std::string_view bytes) {
    uint32_t size = 0;
    if (bytes.size() < sizeof size) return false;
    std::memcpy(&size, bytes.data(), sizeof size);
    bytes.remove_prefix(sizeof size);
    if (size > bytes.size()) return false;
    directory.write("raft.db", bytes.substr(0, size));
    directory.write("raft.db-wal", bytes.substr(size));
    std::filesystem::remove(directory.file("raft.db-shm"));
    return true;
}

// True if `inspect` finds no damage. It also reads version 1, and converts a copy of it.
inline bool try_to_inspect(const TestDirectory& directory, std::string_view bytes) {
    if (!write_joined(directory, bytes)) return false;
    const Result<Inspection> found =
        inspect_storage({.path = directory.file("raft.db"), .vfs = vfs_without_sync()});
    CHECK(joined(directory.read("raft.db"), directory.read("raft.db-wal")) == bytes);
    return found.ok() && found.value().damage.empty();
}

// True if the bytes are accepted as a database.
inline bool try_as_database(const TestDirectory& directory, std::string_view bytes) {
    if (!write_joined(directory, bytes)) return false;
    const auto found = recovered_in(directory);
    if (!found) return false;
    // A process that stops without closing leaves files that the next process reads in the same
    // way.
    const auto again = recovered_in(directory);
    CHECK(again.has_value());
    CHECK(again->hard_state == found->hard_state);
    CHECK(again->entries.size() == found->entries.size());
    return true;
}

}  // namespace wavetank
