// The threads of one start of a server, as fibers of Boost.Context. One runs at a time, and takes
// no virtual time. The seed chooses the next one among those that are ready.
//
// Threads change only where one waits, or at a switch point: a lock, a signal, a message and the
// like. There the seed may let another thread run first, or hold this one up for some time, so that
// timers end and messages arrive meanwhile. Each start draws how often that happens.
//
// The class Fiber does not fit: it unwinds a fiber that is destroyed, but a crash runs no code.
#pragma once

#include <unwind.h>

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/fiber/sanitizer.h"
#include "sim/hosting/loader/library_copy.h"
#include "sim/hosting/threads/server_memory.h"

namespace wavetank {

// A time on the server's steady clock, or on its wall clock, which may be set.
struct ThreadDeadline {
    constexpr ThreadDeadline(Instant when, bool on_wall = false) : at(when), is_on_wall(on_wall) {}
    friend bool operator==(const ThreadDeadline&, const ThreadDeadline&) = default;
    Instant at;
    bool is_on_wall;
};

struct ThreadWait {
    enum Kind : uint8_t {
        // These end soon in a healthy server.
        HeldUp,
        Yield,
        Disk,
        Mutex,
        Reading,  // at a lock for readers and writers
        Writing,
        // These may take any time.
        Condition,
        Descriptor,
        Semaphore,
        Futex,
        Once,
        Barrier,
        Join,
        Sleep,
    };
    Kind kind = Sleep;
    const void* object = nullptr;  // for wake()
    ThreadDeadline until = Instant::never();
    const int* owner = nullptr;  // the number of the only thread that can end it; or zero
};

struct SimThread {
    int number = 0;              // from 1; unique in this start of the server
    std::string name;            // that the library has given it
    const char* call = nullptr;  // the exported function for which it was made
    std::function<void()> body;
    bool detached = false;
    bool ended = false;
    void* result = nullptr;
    uint32_t locks = 0;  // that it holds, without those for reading

    void* locals = nullptr;
    int error_number = 0;
    std::vector<void*> values;  // by pthread_key_t
    struct Ending {
        void (*run)(void*);
        void* argument;
    };
    std::vector<Ending> endings;        // the destructors of its thread-local variables
    std::string returned;               // the last bytes from the host
    _Unwind_Exception exit{};           // for pthread_exit
    const void* last_atomic = nullptr;  // the variable of its last atomic operation
    uint32_t atomic_repeats = 0;        // how many before were on the same
    uint64_t blocked_signals = 0;       // bit 0 is signal 1
    bool is_cancelled = false;
    bool allows_cancel = true;
    std::vector<void*> cleanups;  // of pthread_cleanup_push in C, as __pthread_unwind_buf_t
    bool must_cancel() const { return is_cancelled && allows_cancel; }

    // The rest belongs to the scheduler.
    bool waits = false;
    bool woken = false;
    bool has_run = false;
    bool is_inside = false;  // it counts for inside_locks_
    uint32_t yields = 0;     // since it last waited for something
    uint32_t losses = 0;     // how often it was woken, but then found its lock taken again
    ThreadWait wait;
    Instant wakes_at;  // the deadline of `wait` on the steady clock
    // How often a wait has ended by its deadline, and the times of the last two full thousands.
    uint64_t timeouts = 0;
    std::array<Instant, 2> thousands = {};
    std::multimap<const void*, SimThread*>::iterator among_waiting;
    std::multimap<Instant, SimThread*>::iterator among_timers;
    FiberStack stack;
    void* context = nullptr;
    void* resumer = nullptr;
    [[no_unique_address]] sanitizer::SwitchAnnotations annotations;
};

class ThreadScheduler {
 public:
    struct Options {
        uint32_t server = 0;
        uint64_t seed = 0;
        bool switches = true;
        Duration hold_up_max;  // zero: none
        // Gets what a thread does; `stops`: the seed stops it. Empty if there is no trace.
        std::function<void(const std::string& thread, const std::string& words, bool stops)> tell;
        std::function<void()> on_quiet;        // a thread has made is_changing() false
        std::function<void()> before_its_end;  // runs in each thread
    };
    // Thread-local variables are on `heap`. Both must outlive this object.
    ThreadScheduler(Options options, const LibraryCopy& copy, ServerHeap& heap);
    ~ThreadScheduler();
    ThreadScheduler(const ThreadScheduler&) = delete;
    ThreadScheduler& operator=(const ThreadScheduler&) = delete;

    // --- Called between threads ---

    // Runs threads until all of them wait. Times are on the server's steady clock, and
    // `wall_ahead` is its wall clock minus that one.
    void run(Instant now, Duration wall_ahead);
    Instant next_timer() const;
    // True if a thread may have left the server's state half changed.
    bool is_changing() const { return inside_locks_ + held_up_ > 0; }
    // True if one holds a lock meanwhile, so that even a getter which takes it may crash.
    bool is_inside_lock() const { return inside_locks_ > 0; }
    // True if a thread only pauses, and will go on by itself in a moment.
    bool is_busy() const { return held_up_ + yielding_ > 0; }
    // Calls code of the library that is in no thread. Returns false if it has passed a held lock.
    // An exception ends the process here, while the caller's AdapterCall exists.
    template <class Work>
    bool look(const Work& work) noexcept {
        SimThread& before = become(onlooker_);
        passed_lock_ = false;
        work();
        become(before);
        return !passed_lock_;
    }

    // --- Called anywhere ---

    SimThread& spawn(std::function<void()> body, std::size_t stack_bytes = 0);
    // Null if there is none, or no longer.
    SimThread* find(int number);
    void forget(const SimThread& ended) { threads_.erase(ended.number); }
    const std::map<int, SimThread>& all() const { return threads_; }
    SimThread& self() { return *self_; }
    bool in_thread() const { return self_ != &onlooker_; }
    Instant now() const { return now_; }
    // The present thread has taken time. Timers that are due end in the next `run`.
    void pass_time(Instant now) { now_ = now; }
    uint32_t server() const { return options_.server; }
    // Makes up to `count` threads ready that wait for `object`, the longest waiting first.
    int wake(const void* object, int count = INT32_MAX);
    // The same for one thread, which the seed chooses.
    void wake_any(const void* object);
    // Ends a wait that pthread_cancel(3) ends.
    void interrupt(SimThread& thread);

    // The calls that are on a thread's stack, the innermost first. Requires that it has not ended.
    std::vector<LibraryCopy::Place> calls_of(int number);

    // --- Called by a thread. Each may let others run. ---

    // False if the time was over. Ends the process if threads now wait for each other.
    bool wait(ThreadWait wait);
    // `where` is for the trace: "before a lock".
    void switch_point(const char* where);
    // Something that takes no time, but may be part of a loop that waits for the time to go on.
    void step();
    void yield();
    void on_locked();
    // `owner` need not be the present thread.
    void on_unlocked(int owner);
    void on_lock_passed() { passed_lock_ = true; }
    [[noreturn]] void end_thread();
    // No thread of this server runs again.
    [[noreturn]] void end_all();

 private:
    struct Entry;
    SimThread& become(SimThread& thread) {
        LibraryCopy::use_locals(thread.locals);
        return *std::exchange(self_, &thread);
    }
    void* new_locals();
    uint64_t draw(uint64_t bound);
    void resume(SimThread& thread);
    void suspend();
    void make_ready(SimThread& thread, bool woken);
    void set_timer(SimThread& thread);
    void follow_wall_clock(Duration wall_ahead);
    void hold_up(const char* where);
    void tell_interruption(const std::string& what, const char* where);
    void count_inside(SimThread& thread, bool is_inside);
    void look_for_deadlock();

    const Options options_;
    const LibraryCopy& copy_;
    ServerHeap& heap_;
    ServerStacks stacks_;
    std::map<int, SimThread> threads_;
    int last_number_ = 0;
    SimThread onlooker_;  // stands for the code that is in no thread
    SimThread* self_ = &onlooker_;
    SimThread* on_stack_ = nullptr;  // differs from self_ if a thread has called look()
    std::vector<SimThread*> ready_;
    std::multimap<const void*, SimThread*> waiting_;  // never walked in the order of addresses
    std::multimap<Instant, SimThread*> timers_;
    Instant now_;
    Duration wall_ahead_;
    bool has_ended_ = false;

    uint64_t draws_ = 0;
    // One of so many switch points is taken; zero: none.
    uint64_t switch_odds_ = 0;
    uint64_t hold_up_odds_ = 0;
    bool must_switch_ = false;  // a ready thread would starve otherwise
    Instant next_hold_up_;      // none begins earlier
    uint32_t steps_ = 0;        // at this instant

    uint32_t inside_locks_ = 0;  // threads that hold a lock, unless they wait for long
    uint32_t held_up_ = 0;
    uint32_t yielding_ = 0;
    bool passed_lock_ = false;
    std::vector<uintptr_t>* wanted_stack_ = nullptr;  // a thread is resumed only to fill this in
};

}  // namespace wavetank
