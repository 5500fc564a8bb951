// Uses the threads of C++ on each start of a server, and aborts if anything is wrong. The variable
// TROUBLE of the environment chooses a mistake that Wavetank must report.
#undef NDEBUG
#include <pthread.h>
#include <wavetank/system.h>
#include <wavetank/threads.h>

#include <atomic>
#include <cassert>
#include <condition_variable>
#include <cstdlib>
#include <future>
#include <latch>
#include <random>
#include <semaphore>
#include <shared_mutex>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

// Of dependency.c.
extern "C" uint64_t use_threads_of_c();
extern "C" void spin_at_entry();
extern "C" thread_local int local_of_c;

using namespace std::chrono;

// A variable of an inline function is one that the loader would share between all servers.
inline int& starts() {
    static int count = 0;
    return count;
}

namespace {

wt_host* host;
const uint64_t drawn_at_start = std::random_device()();
// A constructor may start a thread, and wait for it.
const int made_by_a_thread = std::async(std::launch::async, [] { return 7; }).get();
std::atomic<int> ended_locals;

struct Local {
    char name = '-';
    ~Local() { ++ended_locals; }
};
thread_local Local local;

int slow_static() {
    static int runs = 0;
    static const int value = (std::this_thread::sleep_for(1ms), ++runs);
    return value;
}

void keep_own_exception(char name) {
    try {
        throw std::runtime_error({name});
    } catch (const std::exception&) {
        errno = static_cast<unsigned char>(name);
        std::this_thread::sleep_for(1ms);  // the others throw meanwhile
        assert(errno == static_cast<unsigned char>(name));
        try {
            throw;
        } catch (const std::exception& again) {
            assert(again.what()[0] == name);
        }
    }
}

// Returns the order in which three threads got a lock.
std::string run_workers() {
    std::shared_mutex shared;
    std::recursive_mutex mutex;
    std::once_flag once;
    std::latch done(3);
    std::string order;
    int attempts = 0;
    const auto work = [&](char name) {
        assert(std::exchange(local.name, name) == '-' && std::exchange(local_of_c, name) == 5);
        keep_own_exception(name);
        assert(slow_static() == 1);
        try {
            std::call_once(once, [&] {
                std::this_thread::sleep_for(1ms);
                if (++attempts == 1) throw std::runtime_error("the next thread tries it");
            });
        } catch (const std::runtime_error&) {
            assert(attempts >= 1);
        }
        const std::shared_lock reading(shared);
        assert(!shared.try_lock());
        const std::lock_guard outer(mutex);
        const std::lock_guard inner(mutex);
        const std::string before = order;
        std::this_thread::yield();
        order = before + local.name;
        done.count_down();
    };
    const std::jthread a(work, 'a'), b(work, 'b'), c(work, 'c');
    done.wait();
    assert(attempts == 2 && order.size() == 3);
    return order;
}

template <class Clock>
void time_out() {
    std::mutex mutex;
    std::condition_variable never;
    std::timed_mutex held;
    std::shared_timed_mutex shared;
    std::promise<void> promise;
    std::binary_semaphore empty(0);
    std::unique_lock lock(mutex);
    const std::scoped_lock both(held, shared);
    const auto began = Clock::now();
    assert(never.wait_until(lock, began + 1h / 3600) == std::cv_status::timeout);
    assert(promise.get_future().wait_until(began + 2s) == std::future_status::timeout);
    assert(!empty.try_acquire_until(began + 3s));
    std::thread([&] {
        assert(!held.try_lock_until(began + 4s) && !shared.try_lock_shared_until(began + 5s));
    }).join();
    assert(Clock::now() - began >= 5s && Clock::now() - began < 6s);
}

// Loops that never block must let the time go on.
void spin() {
    for (const auto end = steady_clock::now() + 1ms; steady_clock::now() < end;) {
    }
    std::mutex mutex;
    bool is_set = false;
    const std::jthread setter([&] {
        std::this_thread::sleep_for(1ms);
        const std::lock_guard lock(mutex);
        is_set = true;
    });
    for (bool seen = false; !seen;) {
        const std::lock_guard lock(mutex);
        seen = is_set;
    }
}

// A thread that always takes its lock again at once must not keep it for ever.
void share_a_busy_lock() {
    std::mutex mutex;
    bool stops = false;
    const std::jthread busy([&] {
        for (bool seen = false; !seen;) {
            const std::lock_guard lock(mutex);
            std::this_thread::sleep_for(1ms);
            seen = stops;
        }
    });
    std::this_thread::sleep_for(1500us);
    const std::lock_guard lock(mutex);
    stops = true;
}

void leave_early() {
    const Local on_stack;
    pthread_exit(nullptr);
}

[[gnu::noinline]] void wait_for_nobody() {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable().wait(lock);
}

[[gnu::noinline]] void spin_for_ever() {
    for (std::atomic<bool> never; !never;) {
    }
}

void make_trouble(const std::string& trouble) {
    pthread_setname_np(pthread_self(), "troubled");
    if (trouble == "waits") wait_for_nobody();
    if (trouble == "spins") spin_for_ever();
    if (trouble == "spins_at_entry") spin_at_entry();
    if (trouble == "throws") throw std::runtime_error("nobody catches this");
    if (trouble != "frees_twice") return;
    void* volatile kept = std::malloc(1);
    std::free(kept);
    std::free(kept);
}

// Nobody frees this block. The next start gets its addresses only if the crash has.
void leak() {
    auto* block = static_cast<char*>(std::malloc(8 << 20));
    char* before = block;
    wt_read(host, "block", 0, &before, sizeof before);
    assert(before == block && std::exchange(block[0], 1) == 0);
    wt_write(host, "block", 0, &block, sizeof block);
    wt_sync(host);
}

uint64_t use_everything() {
    leak();
    assert(++starts() == 1 && made_by_a_thread == 7);
    assert(std::thread::hardware_concurrency() == 4);
    const std::string order = run_workers();
    assert(ended_locals == 3);
    std::thread(leave_early).join();
    assert(ended_locals == 4);
    spin();
    share_a_busy_lock();
    const uint64_t of_c = use_threads_of_c();
    auto failing = std::async(std::launch::async, [] { throw std::range_error("passed on"); });
    try {
        failing.get();
        std::abort();
    } catch (const std::range_error&) {
        wt_log(host, ("order " + order).c_str());
    }
    time_out<steady_clock>();
    time_out<system_clock>();
    return of_c + drawn_at_start + std::hash<std::thread::id>()(std::this_thread::get_id()) +
           reinterpret_cast<uintptr_t>(order.data()) + reinterpret_cast<uintptr_t>(new char);
}

std::atomic<uint64_t> result;

}  // namespace

int wavetank_threads() {
    return 0;
}

void* wavetank_create(wt_host* own_host) {
    host = own_host;
    if (const char* trouble = std::getenv("TROUBLE")) {
        std::thread(make_trouble, std::string(trouble)).detach();
        return &host;
    }
    std::thread([] { result = use_everything() % 1000000 + 1; }).detach();
    std::this_thread::sleep_for(2ms);
    wt_wake_at(host, wt_now(host) + 1000000);
    return &host;
}

void wavetank_wake(void*) {
    wt_sync_later(host, 42);
    assert(wt_sync(host) == 0);
}

void wavetank_synced(void*, uint64_t token) {
    assert(token == 42);
    while (result == 0) std::this_thread::sleep_for(100ms);
    result += 1000000;
}

void wavetank_receive(void*, uint32_t, wt_bytes) {}
void wavetank_request(void*, uint64_t, wt_bytes, int) {}

// A server leads when all is done. The commit index is a part of the digest.
void wavetank_look(void*, wt_state* state) {
    if (result > 1000000) state->role = WT_LEADER;
    state->commit = result;
}
