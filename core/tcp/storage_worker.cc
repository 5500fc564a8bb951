// Passing writes to the thread, and the thread's loop.
#include "core/tcp/storage_worker.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace wavetank {

namespace {

// Larger batches follow each other closely. The loop prepares the next one while the other thread
// commits, which gains more than the wake-ups cost.
constexpr uint64_t kQuickBytesMax = 64 << 10;
// A look at the files takes some tens of microseconds.
constexpr std::chrono::milliseconds kBetweenLooks{50};
constexpr std::chrono::milliseconds kBetweenIdleLooks{1000};

}  // namespace

Duration StorageWorker::silence_max(const Options& options) {
    const Duration slack = options.election_timeout_min - options.heartbeat_interval;
    return std::clamp(std::min(options.heartbeat_interval, slack) / 5, kHeldUp, milliseconds(20));
}

StorageWorker::StorageWorker(Store& store, Events events, Duration quick, Duration held_up)
    : store_(store),
      events_(std::move(events)),
      quick_(std::chrono::nanoseconds(quick.nanos)),
      held_up_(std::chrono::nanoseconds(held_up.nanos)),
      thread_([this] { run(); }) {}

StorageWorker::~StorageWorker() {
    {
        const std::lock_guard lock(mutex_);
        ending_ = true;
    }
    wake_.notify_one();
    thread_.join();
}

void StorageWorker::submit(std::vector<Write>& writes) {
    if (writes.empty()) return;
    {
        const std::lock_guard lock(mutex_);
        if (queued_.empty()) {
            std::swap(queued_, writes);
        } else {
            std::move(writes.begin(), writes.end(), std::back_inserter(queued_));
        }
    }
    writes.clear();
    wake_.notify_one();
}

void StorageWorker::resume() {
    wake_.notify_one();
    thread_.join();
    has_lost_file_ = failed_ = false;
    busy_ = true;
    thread_ = std::thread([this] { run(); });
}

// Requires the lock.
bool StorageWorker::is_quick(const std::vector<Write>& writes) const {
    if (writes.empty() || !events_.stand_in) return false;
    if (loop_ != Loop::Runs || busy_ || failed_ || !queued_.empty()) return false;
    if (usual_commit_ >= quick_ || !store_.commits_at_once(writes)) return false;
    uint64_t bytes = 0;
    for (const Write& write : writes) {
        for (const EntryRange& range : write.append) bytes += range.payload_bytes();
    }
    return bytes <= kQuickBytesMax;
}

bool StorageWorker::may_commit_here(const std::vector<Write>& writes) {
    const std::lock_guard lock(mutex_);
    return is_quick(writes);
}

std::optional<Result<WriteId>> StorageWorker::commit_here(std::vector<Write>& writes) {
    std::unique_lock lock(mutex_);
    if (!is_quick(writes)) {
        lock.unlock();
        submit(writes);
        return std::nullopt;
    }
    std::swap(here_, writes);
    loop_ = Loop::Commits;
    since_ = Clock::now();
    const bool wakes = std::exchange(sleeps_, false);
    lock.unlock();
    if (wakes) wake_.notify_one();
    Result<WriteId> upto = timed_commit(here_);
    if (upto.ok()) store_.checkpoint();
    here_.clear();
    lock.lock();
    since_ = Clock::now();
    failed_ = !upto.ok();
    if (loop_ == Loop::Commits) {
        loop_ = Loop::Runs;
        return upto;
    }
    loop_ = Loop::Waits;
    events_.wake();
    loop_changed_.notify_all();
    loop_changed_.wait(lock, [this] { return loop_ == Loop::Runs; });
    return upto;
}

bool StorageWorker::held_up() {
    const std::lock_guard lock(mutex_);
    return loop_ == Loop::HeldUp;
}

void StorageWorker::stand_in(std::unique_lock<std::mutex>& lock) {
    loop_ = Loop::HeldUp;
    lock.unlock();
    events_.stand_in();
    lock.lock();
    loop_changed_.wait(lock, [this] { return loop_ == Loop::Waits; });  // if the loop has ended
    loop_ = Loop::Runs;
    loop_changed_.notify_all();
}

void StorageWorker::run() {
    std::vector<Write> writes;
    while (wait(writes)) {
        if (!(writes.empty() ? seal() : commit(writes))) return;
        writes.clear();
    }
}

bool StorageWorker::wait(std::vector<Write>& writes) {
    std::unique_lock lock(mutex_);
    busy_ = false;
    since_ = Clock::now();
    while (!failed_) {
        const Clock::time_point now = Clock::now();
        if (loop_ == Loop::Commits) {
            if (now - since_ >= held_up_) {
                stand_in(lock);
            } else {
                wake_.wait_until(lock, since_ + held_up_);
            }
            continue;
        }
        const std::optional<Duration> seal_after = store_.seal_due_after();
        const Clock::time_point seal_at =
            since_ + std::chrono::nanoseconds(seal_after.value_or(Duration{}).nanos);
        if (!queued_.empty() || (seal_after && (ending_ || now >= seal_at))) {
            std::swap(writes, queued_);
            busy_ = true;
            return true;
        }
        if (ending_) break;
        if (seal_after) {
            wake_.wait_until(lock, std::min(seal_at, now + held_up_));
        } else {
            sleep(lock);
        }
    }
    return false;
}

void StorageWorker::sleep(std::unique_lock<std::mutex>& lock) {
    if (const Clock::time_point due = looked_at_ + kBetweenIdleLooks; Clock::now() < due) {
        sleeps_ = true;
        wake_.wait_until(lock, due);
        sleeps_ = false;
        return;
    }
    busy_ = true;
    lock.unlock();
    const std::optional<Error> loss = look_at_files();
    if (loss) events_.failed(durable_.next(), *loss);
    lock.lock();
    busy_ = failed_ = loss.has_value();
}

std::optional<Error> StorageWorker::look_at_files() {
    looked_at_ = Clock::now();
    std::optional<Error> loss = store_.lost_file();
    has_lost_file_ = loss.has_value();
    return loss;
}

Result<WriteId> StorageWorker::timed_commit(const std::vector<Write>& writes) {
    const Clock::time_point began = Clock::now();
    if (began - looked_at_ >= kBetweenLooks) {
        if (auto loss = look_at_files()) {
            const std::lock_guard lock(mutex_);
            queued_.insert(queued_.begin(), writes.begin(), writes.end());
            return *std::move(loss);
        }
    }
    Result<WriteId> upto = store_.commit(writes);
    if (!upto.ok()) return upto;
    if (store_.commits_at_once(writes)) {
        // One long commit does not change the choice; some in a row do.
        const Clock::duration took = std::min(Clock::now() - began, quick_ * 4);
        usual_commit_ += (took - usual_commit_) / 16;
    }
    durable_ = upto.value();
    durable_writes_.fetch_add(writes.size(), std::memory_order_relaxed);
    return upto;
}

bool StorageWorker::commit(std::vector<Write>& writes) {
    const WriteId first = writes.front().id;
    const Result<WriteId> upto = timed_commit(writes);
    if (!upto.ok()) {
        events_.failed(first, upto.error());
        return false;
    }
    events_.written(upto.value());
    store_.checkpoint();
    return true;
}

bool StorageWorker::seal() {
    if (const std::optional<Error> error = store_.seal()) {
        events_.failed(durable_.next(), *error);
        return false;
    }
    store_.checkpoint();
    return true;
}

}  // namespace wavetank
