// A disk for tests: MemoryStorage protected by a mutex. It outlives the servers that use it, and
// fails or stalls on request.
#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>

#include "core/raft/payload_budget.h"
#include "core/storage/store.h"
#include "sim/storage/memory_storage.h"

namespace wavetank {

class MemoryDisk {
 public:
    explicit MemoryDisk(const Configuration& configuration) : storage_(fresh(configuration)) {}

    Recovered recover() {
        const std::lock_guard lock(mutex_);
        storage_.crash({});
        Recovered found = storage_.recover().value();
        PayloadBudget budget(hides_entries_ ? 1 : 0);
        for (Entry& entry : found.entries) budget.charge(entry);
        return found;
    }
    void fail() {
        const std::lock_guard lock(mutex_);
        fails_ = true;
    }
    // From now on a start leaves commands on the disk, and reads find none but report no damage.
    void hide_entries() {
        const std::lock_guard lock(mutex_);
        hides_entries_ = true;
    }
    void stall(bool stalls) {
        const std::lock_guard lock(mutex_);
        stalls_ = stalls;
        changed_.notify_all();
    }
    Result<WriteId> commit(std::span<const Write> writes) {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] { return !stalls_; });
        if (fails_) return Error{"the disk of this test is broken"};
        WriteId last;
        for (Write write : writes) {
            storage_.submit(write);
            last = storage_.sync_one();
        }
        return last;
    }
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) {
        const std::lock_guard lock(mutex_);
        return hides_entries_ ? std::nullopt : storage_.read_entries(first, count);
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) {
        const std::lock_guard lock(mutex_);
        return storage_.read_snapshot(index, part);
    }

 private:
    static Recovered fresh(const Configuration& configuration) {
        Recovered nothing;
        nothing.configuration = configuration;
        return nothing;
    }
    std::mutex mutex_;
    MemoryStorage storage_;
    std::condition_variable changed_;
    bool fails_ = false;
    bool stalls_ = false;
    bool hides_entries_ = false;
};

// The Store interface of this disk for one server.
class MemoryStore final : public Store {
 public:
    explicit MemoryStore(MemoryDisk& disk) : disk_(disk) {}
    Result<Recovered> recover() override { return disk_.recover(); }
    Result<WriteId> commit(std::span<const Write> writes) override { return disk_.commit(writes); }
    bool commits_at_once(std::span<const Write>) const override { return true; }
    std::optional<EntryRange> read_entries(LogIndex first, uint32_t count) override {
        return disk_.read_entries(first, count);
    }
    std::optional<Payload> read_snapshot(LogIndex index, Payload::Part part) override {
        return disk_.read_snapshot(index, part);
    }

 private:
    MemoryDisk& disk_;
};

}  // namespace wavetank
