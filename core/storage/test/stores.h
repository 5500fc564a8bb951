// Both kinds of storage for tests that hold for each of them: the log in the database, and the log
// in files.
#pragma once

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <span>
#include <utility>

#include "core/storage/files/system_directory.h"
#include "core/storage/log_file_storage.h"
#include "core/storage/test/test_directory.h"

namespace wavetank {

// The system's files without syncs, for tests without crashes.
class DirectoryWithoutSync final : public SystemDirectory {
 public:
    explicit DirectoryWithoutSync(const std::string& path) : SystemDirectory(path), path_(path) {}
    Result<FileRef> open(const std::string& name) override {
        Result<FileRef> file = SystemDirectory::open(name);
        if (!file.ok()) return file;
        return FileRef(std::make_shared<WithoutSync>(std::move(file.value())));
    }
    void fill(const std::string& name, uint64_t bytes, Zeros) override {
        const std::string path = path_ + "/" + name;
        if (std::filesystem::exists(path)) return;
        std::ofstream out(path, std::ios::binary);
        out << std::string(bytes, '\0');
    }
    std::optional<Error> sync() override { return std::nullopt; }

 private:
    class WithoutSync final : public File {
     public:
        explicit WithoutSync(FileRef file) : file_(std::move(file)) {}
        Result<std::size_t> read(uint64_t offset, std::span<char> out) override {
            return file_->read(offset, out);
        }
        std::optional<Error> write(uint64_t offset, std::string_view bytes) override {
            return file_->write(offset, bytes);
        }
        std::optional<Error> sync() override { return std::nullopt; }
        Result<uint64_t> size() override { return file_->size(); }

     private:
        const FileRef file_;
    };

    const std::string path_;
};

struct LogInDatabase {
    using Storage = SqliteStorage;
    static Result<std::unique_ptr<Storage>> open(const SqliteStorage::Setup& setup) {
        return Storage::open(setup);
    }
};

// Small files, so that the log often continues in another one.
struct LogInFiles {
    using Storage = LogFileStorage;
    static constexpr uint64_t kFileBytes = 16 << 10;
    static Storage::Setup with_files(const SqliteStorage::Setup& setup) {
        return {.database = setup,
                .directory = std::make_shared<DirectoryWithoutSync>(setup.directory),
                .file_bytes = kFileBytes};
    }
    static Result<std::unique_ptr<Storage>> open(const SqliteStorage::Setup& setup) {
        return Storage::open(with_files(setup));
    }
};

template <class Kind>
void reopen(const SqliteStorage::Setup& setup, std::unique_ptr<typename Kind::Storage>& storage) {
    storage.reset();
    auto opened = Kind::open(setup);
    ASSERT_TRUE(opened.ok()) << opened.error().message;
    storage = std::move(opened.value());
    const Result<Recovered> found = storage->recover();
    ASSERT_TRUE(found.ok()) << found.error().message;
}

// Adds the queue that the contract requires. A crash closes the storage and opens it again.
template <class Kind>
class QueuedStorage {
 public:
    explicit QueuedStorage(const Recovered& initial) {
        setup_ = setup_in(directory_.path());
        setup_.vfs = vfs_without_sync();
        setup_.configuration = initial.configuration;
        open();
        Write write;
        write.id = WriteId(1);
        write.hard_state = initial.hard_state;
        if (!initial.entries.empty())
            write.append.push_back(EntryRange::of(LogIndex(1), initial.entries));
        submit(write);
        sync_one();
    }
    void submit(Write& write) { queue_.push_back(std::move(write)); }
    WriteId sync_one() {
        const Result<WriteId> done = storage_->commit(std::span(&queue_.front(), 1));
        EXPECT_TRUE(done.ok()) << done.error().message;
        queue_.pop_front();
        return done.value();
    }
    std::size_t pending() const { return queue_.size(); }
    struct Survivors {};
    void crash(Survivors) {
        queue_.clear();
        open();
    }
    Result<Recovered> recover() const { return storage_->recover(); }
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) {
        return storage_->read_entries(first, count);
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) {
        return storage_->read_snapshot(index, part);
    }

 private:
    void open() { reopen<Kind>(setup_, storage_); }

    TestDirectory directory_;
    SqliteStorage::Setup setup_;
    std::unique_ptr<typename Kind::Storage> storage_;
    std::deque<Write> queue_;
};

}  // namespace wavetank
