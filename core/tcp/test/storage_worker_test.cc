// How the worker handles writes, idle time and its end. No test waits for time to pass: the store
// says that a seal is due at once, or almost never.
#include "core/tcp/storage_worker.h"

#include <gtest/gtest.h>

#include <future>
#include <optional>
#include <vector>

namespace wavetank {
namespace {

class RecordingStore final : public Store {
 public:
    explicit RecordingStore(Duration idle_before_seal) : idle_before_seal_(idle_before_seal) {}

    Result<Recovered> recover() override { return Recovered(); }
    Result<WriteId> commit(std::span<const Write> writes) override {
        if (during_commit) std::exchange(during_commit, nullptr)();
        for (const Write& write : writes)
            calls.push_back("write " + std::to_string(write.id.value()));
        seal_due_ = true;
        return writes.back().id;
    }
    bool commits_at_once(std::span<const Write>) const override { return true; }
    std::optional<Duration> seal_due_after() const override {
        return seal_due_ ? std::optional(idle_before_seal_) : std::nullopt;
    }
    std::optional<Error> seal() override {
        calls.emplace_back("seal");
        seal_due_ = false;
        sealed.set_value();
        return seal_error;
    }
    std::optional<EntryRange> read_entries(LogIndex, uint32_t) override { return std::nullopt; }
    std::optional<Payload> read_snapshot(LogIndex, Payload::Part) override { return std::nullopt; }

    std::vector<std::string> calls;  // read after the worker has ended
    std::function<void()> during_commit;
    std::promise<void> sealed;
    std::optional<Error> seal_error;

 private:
    const Duration idle_before_seal_;
    bool seal_due_ = false;
};

std::vector<Write> write(uint64_t id) {
    std::vector<Write> writes(1);
    writes[0].id = WriteId(id);
    return writes;
}

TEST(StorageWorker, SealsWhenItIsIdle) {
    RecordingStore store(Duration{});
    {
        StorageWorker worker(store, {.written = [](WriteId) {}, .failed = {}});
        std::vector<Write> writes = write(1);
        worker.submit(writes);
        store.sealed.get_future().wait();
        EXPECT_EQ(worker.writes(), 1U) << "a seal is none";
    }
    EXPECT_EQ(store.calls, (std::vector<std::string>{"write 1", "seal"})) << "once";
}

TEST(StorageWorker, SealsWhenItEnds) {
    RecordingStore store(seconds(100'000));
    {
        StorageWorker worker(store, {.written = [](WriteId) {}, .failed = {}});
        std::vector<Write> writes = write(1);
        worker.submit(writes);
    }
    EXPECT_EQ(store.calls, (std::vector<std::string>{"write 1", "seal"}));
}

TEST(StorageWorker, WithoutWritesThereIsNothingToSeal) {
    RecordingStore store(Duration{});
    {
        const StorageWorker worker(store, {.written = [](WriteId) {}, .failed = {}});
    }
    EXPECT_TRUE(store.calls.empty());
}

TEST(StorageWorker, ASealThatFailsIsTheEnd) {
    RecordingStore store(Duration{});
    store.seal_error = Error{"the disk of this test is broken"};
    std::promise<std::pair<WriteId, std::string>> failed;
    {
        StorageWorker worker(store, {.written = [](WriteId) {},
                                     .failed =
                                         [&](WriteId id, const Error& why) {
                                             failed.set_value({id, why.message});
                                         }});
        std::vector<Write> writes = write(4);
        worker.submit(writes);
        const auto [id, why] = failed.get_future().get();
        EXPECT_EQ(id, WriteId(5)) << "what was written is durable";
        EXPECT_EQ(why, "the disk of this test is broken");
        writes = write(5);
        worker.submit(writes);
    }
    EXPECT_EQ(store.calls, (std::vector<std::string>{"write 4", "seal"}));
}

TEST(StorageWorker, StandsInWhileACommitOfTheLoopStalls) {
    RecordingStore store(seconds(100'000));
    std::promise<void> stands_in;
    std::promise<void> woken;
    std::promise<WriteId> written;
    store.during_commit = [&] { stands_in.get_future().wait(); };
    {
        std::optional<StorageWorker> worker;
        const auto stand_in = [&] {
            std::vector<Write> more = write(2);
            EXPECT_FALSE(worker->may_commit_here(more));
            worker->submit(more);
            EXPECT_TRUE(worker->held_up());
            stands_in.set_value();
            woken.get_future().wait();
            EXPECT_FALSE(worker->held_up());
        };
        worker.emplace(store,
                       StorageWorker::Events{.written = [&](WriteId id) { written.set_value(id); },
                                             .failed = {},
                                             .stand_in = stand_in,
                                             .wake = [&] { woken.set_value(); }});
        std::vector<Write> writes = write(1);
        while (!worker->may_commit_here(writes)) std::this_thread::yield();  // the thread starts
        EXPECT_EQ(worker->commit_here(writes).value().value(), WriteId(1));
        EXPECT_EQ(written.get_future().get(), WriteId(2));
    }
    EXPECT_EQ(store.calls, (std::vector<std::string>{"write 1", "write 2", "seal"}));
}

TEST(StorageWorker, TheLoopDoesNotCommitToASlowDisk) {
    RecordingStore store(seconds(100'000));
    std::promise<WriteId> written;
    StorageWorker worker(store,
                         {.written = [&](WriteId id) { written.set_value(id); },
                          .failed = {},
                          .stand_in = [] {},
                          .wake = [] {}},
                         Duration{});
    std::vector<Write> writes = write(1);
    EXPECT_FALSE(worker.commit_here(writes).has_value());
    EXPECT_EQ(written.get_future().get(), WriteId(1));
}

TEST(StorageWorker, ShortTimeoutsAllowLessSilence) {
    const auto silence = [](int heartbeat, int timeout) {
        Options options;
        options.heartbeat_interval = milliseconds(heartbeat);
        options.election_timeout_min = milliseconds(timeout);
        return StorageWorker::silence_max(options);
    };
    EXPECT_EQ(silence(1000, 6000), milliseconds(20));
    EXPECT_EQ(silence(50, 600), milliseconds(10));
    EXPECT_EQ(silence(100, 130), milliseconds(6));
    EXPECT_EQ(silence(10, 40), milliseconds(5));
}

TEST(StorageWorker, TheLoopLeavesLargeBatchesToTheThread) {
    RecordingStore store(seconds(100'000));
    StorageWorker worker(store, {.written = {}, .failed = {}, .stand_in = [] {}, .wake = [] {}});
    std::vector<Write> writes = write(1);
    while (!worker.may_commit_here(writes)) std::this_thread::yield();  // the thread starts
    const std::vector<Entry> large = {
        {Term(1), EntryKind::Command, Payload::copy_of(std::string(100'000, 'x'))}};
    writes[0].append.push_back(EntryRange::of(LogIndex(1), large));
    EXPECT_FALSE(worker.may_commit_here(writes));
}

}  // namespace
}  // namespace wavetank
