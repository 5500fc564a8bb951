// StorageWorker: makes writes durable, in a thread of its own or in that of the event loop.
//
// Writes submitted during a commit are queued, and the next commit includes all of them. So the
// batches grow with the load, and no write waits for a timer. After a short time without writes it
// seals the store; then it sleeps until the next write. Before commits and while it is idle, it
// looks now and then for files that the store has lost. A loss counts as a failed write,
// but that write was not begun, so the worker can resume.
//
// On a fast disk, waking the thread and the loop in turn costs as much as the sync. So the loop may
// commit by itself. If the disk stalls meanwhile, the two threads change places: the worker's
// thread runs the loop until that commit returns. So a stalled disk never silences a server.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "core/raft/options.h"
#include "core/storage/store.h"

namespace wavetank {

class StorageWorker {
 public:
    struct Events {
        // Called in the worker's thread; they must pass the event on to another thread.
        std::function<void(WriteId upto)> written;
        // The last event. `id` is the first write that is not durable; it may not be submitted yet.
        std::function<void(WriteId id, const Error& why)> failed;
        // Called in the worker's thread: runs the loop for as long as held_up() is true. If it is
        // empty, the loop never commits.
        std::function<void()> stand_in = {};
        // Called in the loop's own thread while the other one stands in: wakes the loop.
        std::function<void()> wake = {};
    };
    // `store` must outlive the worker. The loop commits only while commits usually take less than
    // `quick`.
    static constexpr Duration kQuickCommit = milliseconds(1);
    // The worker's thread stands in if a commit of the loop is older than `held_up`.
    static constexpr Duration kHeldUp = milliseconds(5);
    StorageWorker(Store& store, Events events, Duration quick = kQuickCommit,
                  Duration held_up = kHeldUp);
    // For how long a commit may silence a server with these timeouts, without risk of an election.
    static Duration silence_max(const Options& options);
    StorageWorker(const StorageWorker&) = delete;
    StorageWorker& operator=(const StorageWorker&) = delete;
    // First commits all queued writes and seals the store.
    ~StorageWorker();

    // Takes the writes, and leaves an empty vector. Requires increasing ids.
    void submit(std::vector<Write>& writes);
    // True if `commit_here` would commit these writes now.
    bool may_commit_here(const std::vector<Write>& writes);
    // Like `submit`, but it commits in this thread if it may. Then it returns the result, and there
    // is no event for it. Requires that the loop is between two turns.
    std::optional<Result<WriteId>> commit_here(std::vector<Write>& writes);
    // True until the commit of the loop's own thread has returned.
    bool held_up();

    // True if the last event was about a lost file.
    bool has_lost_file() const { return has_lost_file_; }
    // Goes on with the writes that are not durable. Requires that event. Between the event and this
    // call, the caller may use the store.
    void resume();
    // The number of durable writes.
    uint64_t writes() const { return durable_writes_.load(std::memory_order_relaxed); }

 private:
    using Clock = std::chrono::steady_clock;
    // What the loop's own thread does.
    enum class Loop : uint8_t {
        Runs,
        Commits,
        HeldUp,  // it commits, and the other thread runs the loop
        Waits,   // until the other thread has left the loop
    };

    void run();
    // Waits for work. Returns true if there is some: commit `writes`, or seal if there are none.
    bool wait(std::vector<Write>& writes);
    void stand_in(std::unique_lock<std::mutex>& lock);
    bool is_quick(const std::vector<Write>& writes) const;
    Result<WriteId> timed_commit(const std::vector<Write>& writes);
    bool commit(std::vector<Write>& writes);
    bool seal();
    std::optional<Error> look_at_files();
    void sleep(std::unique_lock<std::mutex>& lock);

    Store& store_;
    const Events events_;
    const Clock::duration quick_;
    const Clock::duration held_up_;
    std::mutex mutex_;
    std::condition_variable wake_;
    std::condition_variable loop_changed_;
    std::vector<Write> queued_;
    Loop loop_ = Loop::Runs;
    bool busy_ = true;     // the worker's thread uses the store, or has ended
    bool sleeps_ = false;  // until its next look at the files
    bool failed_ = false;  // a commit of the loop, or a look
    bool ending_ = false;
    Clock::time_point since_;  // the beginning of the loop's commit, or the end of the last one
    std::atomic<uint64_t> durable_writes_ = 0;
    std::atomic<bool> has_lost_file_ = false;
    // These belong to the thread that uses the store.
    WriteId durable_;
    Clock::time_point looked_at_;
    Clock::duration usual_commit_{};  // a moving average
    std::vector<Write> here_;         // the writes that the loop commits
    std::thread thread_;
};

}  // namespace wavetank
