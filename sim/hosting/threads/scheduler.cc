// No frame here catches exceptions or is noexcept, so one that leaves a thread ends the process in
// the library's own runtime, with its message.
#include "sim/hosting/threads/scheduler.h"

#include <fmt/format.h>

#include <algorithm>
#include <boost/context/detail/fcontext.hpp>
#include <cerrno>
#include <cstring>

#include "core/base/hash.h"
#include "core/base/text.h"
#include "sim/hosting/threads/thread_words.h"

namespace wavetank {
namespace {

namespace fcontext = boost::context::detail;

// What a wait takes whose time is over already, as with the timer slack of Linux. Otherwise a loop
// that polls would keep the time from going on.
constexpr Duration kMoment = microseconds(50);
// After so many steps at one instant, the present thread yields.
constexpr uint32_t kStepsOfSlice = 5000;
// A thread that unlocks and at once locks again may overtake a waiting one so often.
constexpr uint32_t kLossesMax = 8;
// Hold-ups take at most this part of the time, so that a correct server still makes progress.
constexpr int64_t kTimeForEachHoldUp = 10;

// Gives an address inside each function on the stack. A return address may lie behind the end of
// its function, whereas a signal may have interrupted a function at its first byte.
void fill_with_stack(std::vector<uintptr_t>& stack) {
    constexpr std::size_t kFramesMax = 48;
    const auto at_frame = [](_Unwind_Context* frame, void* data) {
        auto& found = *static_cast<std::vector<uintptr_t>*>(data);
        int interrupted = 0;
        const uintptr_t next = _Unwind_GetIPInfo(frame, &interrupted);
        if (next != 0) found.push_back(interrupted != 0 ? next : next - 1);
        return found.size() < kFramesMax ? _URC_NO_REASON : _URC_END_OF_STACK;
    };
    stack.reserve(kFramesMax);
    _Unwind_Backtrace(at_frame, &stack);
}

}  // namespace

struct ThreadScheduler::Entry {
    [[noreturn]] static void enter(fcontext::transfer_t from) {
        auto& scheduler = *static_cast<ThreadScheduler*>(from.data);
        SimThread& thread = scheduler.self();
        thread.annotations.after_resume();
        thread.resumer = from.fctx;
        thread.has_run = true;
        thread.body();
        scheduler.end_thread();
    }
};

ThreadScheduler::ThreadScheduler(Options options, const LibraryCopy& copy, ServerHeap& heap)
    : options_(std::move(options)), copy_(copy), heap_(heap), stacks_(options_.server) {
    constexpr uint64_t kSwitchOdds[] = {0, 2, 4, 32};
    constexpr uint64_t kHoldUpOdds[] = {0, 8, 64, 512};
    if (options_.switches) switch_odds_ = kSwitchOdds[draw(std::size(kSwitchOdds))];
    if (options_.hold_up_max > Duration())
        hold_up_odds_ = kHoldUpOdds[draw(std::size(kHoldUpOdds))];
    onlooker_.number = -1;
    onlooker_.locals = new_locals();
}

ThreadScheduler::~ThreadScheduler() {
    onlooker_.annotations.close();
    for (auto& [number, thread] : threads_) {
        if (!thread.ended) thread.annotations.close();
    }
}

void* ThreadScheduler::new_locals() {
    const std::string& first = copy_.first_locals();
    void* locals = heap_.allocate(first.size(), copy_.alignment_of_locals());
    return std::memcpy(locals, first.data(), first.size());
}

uint64_t ThreadScheduler::draw(uint64_t bound) {
    return below(mix(options_.seed, ++draws_), bound);
}

SimThread& ThreadScheduler::spawn(std::function<void()> body, std::size_t stack_bytes) {
    SimThread& thread = threads_.try_emplace(threads_.end(), ++last_number_)->second;
    thread.number = last_number_;
    thread.body = std::move(body);
    thread.locals = new_locals();
    thread.stack = stacks_.acquire(stack_bytes);
    thread.context = fcontext::make_fcontext(thread.stack.top(), thread.stack.size, Entry::enter);
    ready_.push_back(&thread);
    return thread;
}

SimThread* ThreadScheduler::find(int number) {
    if (number == self_->number) return self_;
    const auto found = threads_.find(number);
    return found == threads_.end() ? nullptr : &found->second;
}

void ThreadScheduler::set_timer(SimThread& thread) {
    const ThreadDeadline& until = thread.wait.until;
    thread.wakes_at = until.is_on_wall ? until.at - wall_ahead_ : until.at;
    if (thread.wakes_at <= now_) thread.wakes_at = now_ + kMoment;
    if (until != Instant::never()) thread.among_timers = timers_.emplace(thread.wakes_at, &thread);
}

void ThreadScheduler::follow_wall_clock(Duration wall_ahead) {
    if (std::exchange(wall_ahead_, wall_ahead) == wall_ahead) return;
    for (auto& [number, thread] : threads_) {
        if (!thread.waits || !thread.wait.until.is_on_wall) continue;
        timers_.erase(thread.among_timers);
        set_timer(thread);
    }
}

void ThreadScheduler::run(Instant now, Duration wall_ahead) {
    CHECK(!in_thread());
    if (now != now_) steps_ = 0;
    now_ = now;
    follow_wall_clock(wall_ahead);
    while (!timers_.empty() && timers_.begin()->first <= now) {
        SimThread& thread = *timers_.begin()->second;
        if (++thread.timeouts % 1000 == 0) thread.thousands = {thread.thousands[1], now};
        make_ready(thread, false);
    }
    for (int last = 0; !ready_.empty() && !has_ended_;) {
        const bool chooses = options_.switches && ready_.size() > 1;
        const auto next =
            ready_.begin() + static_cast<ptrdiff_t>(chooses ? draw(ready_.size()) : 0);
        SimThread& thread = **next;
        ready_.erase(next);
        if (options_.tell && std::exchange(last, thread.number) != thread.number) {
            options_.tell(name_of(thread), thread.has_run ? "continues" : "begins", false);
        }
        errno = thread.error_number;
        must_switch_ = false;
        on_stack_ = &thread;
        resume(thread);
        on_stack_ = nullptr;
        thread.error_number = errno;
        if (!thread.ended) continue;
        thread.annotations.close();
        stacks_.release(thread.stack);
        if (!heap_.release(thread.locals)) end_process(*this, "the heap is damaged");
        if (thread.detached) forget(thread);
    }
}

Instant ThreadScheduler::next_timer() const {
    return timers_.empty() ? Instant::never() : timers_.begin()->first;
}

void ThreadScheduler::resume(SimThread& thread) {
    SimThread& before = become(thread);
    thread.annotations.before_resume(thread.stack);
    thread.context = fcontext::jump_fcontext(thread.context, this).fctx;
    thread.annotations.after_suspend_or_end();
    become(before);
}

void ThreadScheduler::suspend() {
    SimThread& thread = *self_;
    while (true) {
        thread.annotations.before_suspend();
        thread.resumer = fcontext::jump_fcontext(thread.resumer, nullptr).fctx;
        thread.annotations.after_resume();
        if (wanted_stack_ == nullptr) return;
        fill_with_stack(*wanted_stack_);
    }
}

std::vector<LibraryCopy::Place> ThreadScheduler::calls_of(int number) {
    SimThread& thread = *find(number);
    std::vector<uintptr_t> stack;
    if (&thread == on_stack_) {
        fill_with_stack(stack);
    } else if (thread.has_run) {
        wanted_stack_ = &stack;
        resume(thread);
        wanted_stack_ = nullptr;
    }
    std::vector<LibraryCopy::Place> calls;
    for (const uintptr_t code : stack) {
        const LibraryCopy::Place place = copy_.place_of(code);
        if (!place.file.empty()) calls.push_back(place);
    }
    return calls;
}

void ThreadScheduler::make_ready(SimThread& thread, bool woken) {
    if (thread.wait.object != nullptr) waiting_.erase(thread.among_waiting);
    if (thread.wait.until != Instant::never()) timers_.erase(thread.among_timers);
    thread.waits = false;
    thread.woken = woken;
    must_switch_ |= woken && thread.losses >= kLossesMax;
    ready_.push_back(&thread);
}

int ThreadScheduler::wake(const void* object, int count) {
    int woken = 0;
    for (auto next = waiting_.lower_bound(object); woken < count; ++woken) {
        if (next == waiting_.end() || next->first != object) break;
        make_ready(*next++->second, true);
    }
    return woken;
}

void ThreadScheduler::wake_any(const void* object) {
    const auto [first, end] = waiting_.equal_range(object);
    if (first == end) return;
    const auto count = static_cast<uint64_t>(std::distance(first, end));
    const uint64_t chosen = options_.switches && in_thread() ? draw(count) : 0;
    make_ready(*std::next(first, static_cast<ptrdiff_t>(chosen))->second, true);
}

void ThreadScheduler::interrupt(SimThread& thread) {
    constexpr ThreadWait::Kind kCancellable[] = {ThreadWait::Condition, ThreadWait::Descriptor,
                                                 ThreadWait::Semaphore, ThreadWait::Join,
                                                 ThreadWait::Sleep};
    if (thread.waits && std::ranges::count(kCancellable, thread.wait.kind) > 0)
        make_ready(thread, true);
}

bool ThreadScheduler::wait(ThreadWait wait) {
    if (!in_thread()) {
        end_process(*this, "wavetank_look or wavetank_entry waits; in Rust, use try_lock there");
    }
    SimThread& thread = *self_;
    const bool is_lock = wait.owner != nullptr || wait.kind == ThreadWait::Futex;
    if (wait.object != nullptr) {
        thread.losses = is_lock && wait.object == thread.wait.object ? thread.losses + 1 : 0;
    }
    thread.wait = wait;
    thread.waits = true;
    if (wait.object != nullptr) {
        thread.among_waiting = waiting_.emplace(wait.object, &thread);
        thread.yields = 0;
    }
    set_timer(thread);
    if (wait.owner != nullptr) look_for_deadlock();
    // A thread may keep a lock for all its life.
    count_inside(thread, thread.locks > 0 && wait.kind < ThreadWait::Condition);
    suspend();
    count_inside(thread, thread.locks > 0);
    return thread.woken;
}

// A cycle can only be closed by the thread that begins to wait.
void ThreadScheduler::look_for_deadlock() {
    const auto awaited_by = [this](const SimThread& thread) -> const SimThread* {
        const ThreadWait& wait = thread.wait;
        if (!thread.waits || wait.owner == nullptr || wait.until != Instant::never())
            return nullptr;
        return find(*wait.owner);
    };
    const SimThread* thread = awaited_by(*self_);
    while (thread != nullptr && thread != self_) thread = awaited_by(*thread);
    if (thread == nullptr) return;
    std::vector<int> cycle;
    do {
        cycle.push_back(thread->number);
        thread = awaited_by(*thread);
    } while (thread != self_);
    end_by_deadlock(*this, cycle);
}

void ThreadScheduler::switch_point(const char* where) {
    if (!in_thread()) return;
    if (hold_up_odds_ != 0 && now_ >= next_hold_up_ && draw(hold_up_odds_) == 0) {
        hold_up(where);
    } else if (!ready_.empty() &&
               (must_switch_ || (switch_odds_ != 0 && draw(switch_odds_) == 0))) {
        if (options_.tell) tell_interruption("is interrupted", where);
        ready_.push_back(self_);
        suspend();
    }
    step();
}

void ThreadScheduler::hold_up(const char* where) {
    const Duration span{1 + (options_.hold_up_max.nanos >> draw(8))};
    next_hold_up_ = now_ + span * kTimeForEachHoldUp;
    if (options_.tell) tell_interruption("is held up for " + rounded(span), where);
    ++held_up_;
    wait({.kind = ThreadWait::HeldUp, .until = now_ + span});
    --held_up_;
}

void ThreadScheduler::tell_interruption(const std::string& what, const char* where) {
    const int error_number = errno;
    options_.tell(name_of(*self_), fmt::format("{} {}{}", what, where, in_function(*this)), true);
    errno = error_number;
}

void ThreadScheduler::step() {
    if (in_thread() && ++steps_ >= kStepsOfSlice) yield();
}

// A thread that yields again and again waits longer each time, which saves events.
void ThreadScheduler::yield() {
    if (!in_thread()) return;
    const uint32_t doublings = std::min(self_->yields++ / 8, 4U);
    ++yielding_;
    wait({.kind = ThreadWait::Yield, .until = now_ + kMoment * (int64_t{1} << doublings)});
    --yielding_;
}

void ThreadScheduler::count_inside(SimThread& thread, bool is_inside) {
    if (std::exchange(thread.is_inside, is_inside)) --inside_locks_;
    if (is_inside) ++inside_locks_;
}

void ThreadScheduler::on_locked() {
    ++self_->locks;
    self_->losses = 0;
    count_inside(*self_, true);
}

void ThreadScheduler::on_unlocked(int owner) {
    SimThread* thread = find(owner);
    if (thread == nullptr || thread->ended || --thread->locks > 0) return;
    count_inside(*thread, false);
    if (!is_changing()) options_.on_quiet();
}

void ThreadScheduler::end_thread() {
    options_.before_its_end();
    SimThread& thread = *self_;
    count_inside(thread, false);
    thread.ended = true;
    wake(&thread);
    thread.annotations.before_end();
    fcontext::jump_fcontext(thread.resumer, nullptr);
    std::terminate();  // Not reached: nobody resumes a thread that has ended.
}

void ThreadScheduler::end_all() {
    has_ended_ = true;
    wait({});
    std::terminate();
}

}  // namespace wavetank
