// Starting, ending and naming threads, their keys, and sleeps. A pthread_t is made of the numbers
// of the server and the thread, so every function that takes one is replaced.
#include <pthread.h>
#include <sched.h>
#include <sys/prctl.h>
#include <threads.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csetjmp>
#include <cstring>

#include "sim/hosting/threads/thread_words.h"
#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {
namespace {

// Each stack is two mappings, of which Linux allows 65,530.
constexpr std::size_t kThreadsMax = 4000;
constexpr std::size_t kNameBytes = 16;

pthread_t id_of(const SimThread& thread) {
    return pthread_t{scheduler().server()} << 32 | static_cast<uint32_t>(thread.number);
}
SimThread* thread_with(pthread_t id) {
    return scheduler().find(static_cast<int>(id));
}

int start_thread(pthread_t* id, const pthread_attr_t* how, std::function<void()> body) {
    int state = PTHREAD_CREATE_JOINABLE;
    void* stack = nullptr;
    std::size_t stack_bytes = 0;
    if (how != nullptr) {
        ::pthread_attr_getdetachstate(how, &state);
        // If none was set, pthread_attr_getstacksize would give that of the real machine.
        ::pthread_attr_getstack(how, &stack, &stack_bytes);
    }
    ThreadScheduler& threads = scheduler();
    if (!threads.in_thread())
        end_process(threads, "wavetank_look or wavetank_entry starts a thread");
    if (threads.all().size() >= kThreadsMax) return EAGAIN;
    SimThread& thread = threads.spawn(std::move(body), stack_bytes);
    thread.detached = state == PTHREAD_CREATE_DETACHED;
    thread.blocked_signals = threads.self().blocked_signals;
    *id = id_of(thread);
    threads.switch_point("after starting a thread");
    return 0;
}

int create_thread(pthread_t* id, const pthread_attr_t* how, void* (*run)(void*), void* argument) {
    return start_thread(id, how, [run, argument] {
        void* result = run(argument);
        scheduler().self().result = result;
    });
}

int join_on_clock(pthread_t id, void** result, clockid_t clock, const timespec* when) {
    ThreadScheduler& threads = scheduler();
    const SimThread* thread = thread_with(id);
    if (thread == nullptr) return ESRCH;
    if (thread == &threads.self()) return EDEADLK;
    if (thread->detached) return EINVAL;
    if (!thread->ended) {
        end_if_cancelled();
        threads.wait(
            {ThreadWait::Join, thread, ThreadedProcess::time_of(clock, when), &thread->number});
        end_if_cancelled();
    }
    if (thread_with(id) == nullptr) return ESRCH;  // another thread has joined it, too
    if (!thread->ended) return ETIMEDOUT;
    if (result != nullptr) *result = thread->result;
    threads.forget(*thread);
    return 0;
}
int join_until(pthread_t id, void** result, const timespec* when) {
    return join_on_clock(id, result, CLOCK_REALTIME, when);
}
int join_thread(pthread_t id, void** result) {
    return join_until(id, result, nullptr);
}
int try_join(pthread_t id, void** result) {
    scheduler().step();
    const SimThread* thread = thread_with(id);
    return thread != nullptr && !thread->ended ? EBUSY : join_thread(id, result);
}

int detach_thread(pthread_t id) {
    SimThread* thread = thread_with(id);
    if (thread == nullptr) return ESRCH;
    if (std::exchange(thread->detached, true)) return EINVAL;
    if (thread->ended) scheduler().forget(*thread);
    return 0;
}

// As glibc does, this runs the destructors of all frames. A cleanup handler of C is reached by a
// jump, and calls this again.
[[noreturn]] void unwind_thread() {
    const auto at_frame = [](int, _Unwind_Action actions, _Unwind_Exception_Class,
                             _Unwind_Exception*, _Unwind_Context* frame, void*) {
        std::vector<void*>& cleanups = scheduler().self().cleanups;
        const bool is_last = (actions & _UA_END_OF_STACK) != 0;
        if (!cleanups.empty() && (is_last || _Unwind_GetCFA(frame) > address_of(cleanups.back()))) {
            auto* place = static_cast<__jmp_buf_tag*>(cleanups.back());
            cleanups.pop_back();
            ::siglongjmp(place, 1);
        }
        if (is_last) scheduler().end_thread();
        return _URC_NO_REASON;
    };
    _Unwind_ForcedUnwind(&scheduler().self().exit, at_frame, nullptr);
    scheduler().end_thread();
}

[[noreturn]] void exit_thread(void* result) {
    scheduler().self().result = result;
    scheduler().self().allows_cancel = false;
    unwind_thread();
}

// It takes effect where the thread waits or sleeps, also if that asks for asynchronous
// cancellation.
int cancel_thread(pthread_t id) {
    SimThread* thread = thread_with(id);
    if (thread == nullptr) return ESRCH;
    thread->is_cancelled = true;
    if (thread->allows_cancel) scheduler().interrupt(*thread);
    return 0;
}
int set_cancel_state(int state, int* old) {
    const bool allowed =
        std::exchange(scheduler().self().allows_cancel, state == PTHREAD_CANCEL_ENABLE);
    if (old != nullptr) *old = allowed ? PTHREAD_CANCEL_ENABLE : PTHREAD_CANCEL_DISABLE;
    return 0;
}
int set_cancel_type(int, int* old) {
    if (old != nullptr) *old = PTHREAD_CANCEL_DEFERRED;
    return 0;
}

// Signal 0 only asks whether the thread exists.
int signal_thread(pthread_t id, int signal) {
    if (signal != 0) end_as_not_simulated("sends a signal to a thread");
    return thread_with(id) == nullptr ? ESRCH : 0;
}

// C11 has a number as the result of a thread.
void* as_result(int number) {
    return reinterpret_cast<void*>(intptr_t{number});  // NOLINT(performance-no-int-to-ptr)
}
int create_c11_thread(pthread_t* id, int (*run)(void*), void* argument) {
    return c11_result(start_thread(id, nullptr, [run, argument] {
        void* result = as_result(run(argument));
        scheduler().self().result = result;
    }));
}
int join_c11_thread(pthread_t id, int* number) {
    void* result = nullptr;
    const int error = join_thread(id, &result);
    if (error == 0 && number != nullptr) *number = static_cast<int>(address_of(result));
    return c11_result(error);
}

pthread_t own_id() {
    return id_of(scheduler().self());
}

int set_name(pthread_t id, const char* name) {
    SimThread* thread = thread_with(id);
    if (thread == nullptr) return ESRCH;
    // Linux refuses a longer name, but it is still the best one for a report.
    thread->name = name;
    return thread->name.size() < kNameBytes ? 0 : ERANGE;
}
int get_name(pthread_t id, char* name, std::size_t bytes) {
    const SimThread* thread = thread_with(id);
    if (thread == nullptr) return ESRCH;
    if (bytes < kNameBytes) return ERANGE;
    name[thread->name.copy(name, kNameBytes - 1)] = '\0';
    return 0;
}
int control_process(int option, char* first, long second, long third, long fourth) {
    if (option == PR_GET_NAME) return get_name(own_id(), first, kNameBytes);
    if (option != PR_SET_NAME) return ::prctl(option, first, second, third, fourth);
    scheduler().self().name.assign(first, ::strnlen(first, kNameBytes - 1));
    return 0;
}

int get_attributes(pthread_t id, pthread_attr_t* out) {
    const SimThread* thread = thread_with(id);
    if (thread == nullptr) return ESRCH;
    ::pthread_attr_init(out);
    if (thread->detached) ::pthread_attr_setdetachstate(out, PTHREAD_CREATE_DETACHED);
    return ::pthread_attr_setstack(out, thread->stack.bottom, thread->stack.size);
}
int get_priority(pthread_t, int* policy, sched_param* priority) {
    *policy = SCHED_OTHER;
    *priority = {};
    return 0;
}

// --- Keys. Their numbers are not used again, so no thread has an old value. ---

int create_key(pthread_key_t* key, void (*destructor)(void*)) {
    std::vector<ThreadedProcess::Key>& keys = this_process().keys;
    *key = static_cast<pthread_key_t>(keys.size());
    keys.push_back({destructor, true});
    return 0;
}
bool is_key(pthread_key_t key) {
    return key < this_process().keys.size() && this_process().keys[key].in_use;
}
int delete_key(pthread_key_t key) {
    if (!is_key(key)) return EINVAL;
    this_process().keys[key] = {};
    return 0;
}
void* get_value(pthread_key_t key) {
    const std::vector<void*>& values = scheduler().self().values;
    return key < values.size() ? values[key] : nullptr;
}
int set_value(pthread_key_t key, void* value) {
    if (!is_key(key)) return EINVAL;
    std::vector<void*>& values = scheduler().self().values;
    if (key >= values.size()) values.resize(key + std::size_t{1});
    values[key] = value;
    return 0;
}
int at_end_of_thread(void (*run)(void*), void* argument) {
    scheduler().self().endings.push_back({run, argument});
    return 0;
}

// --- Sleeps ---

void sleep_until(ThreadDeadline until) {
    end_if_cancelled();
    scheduler().wait({.until = until});
    end_if_cancelled();
}
int sleep_on_clock(clockid_t clock, int flags, const timespec* span) {
    if (span->tv_sec < 0 || span->tv_nsec < 0 || span->tv_nsec >= seconds(1).nanos) return EINVAL;
    const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
    sleep_until(is_absolute ? ThreadedProcess::time_of(clock, span) : this_process().after(span));
    return 0;
}
int sleep_for_span(const timespec* span) {
    return with_errno(sleep_on_clock(CLOCK_MONOTONIC, 0, span));
}
int sleep_for(Duration span) {
    sleep_until(scheduler().now() + span);
    return 0;
}
int yield_thread() {
    scheduler().yield();
    return 0;
}

void add_cancellation(CallTable& table) {
    table.insert({
        {"pthread_cancel", address_of(cancel_thread)},
        {"pthread_testcancel", address_of(end_if_cancelled)},
        {"pthread_setcancelstate", address_of(set_cancel_state)},
        {"pthread_setcanceltype", address_of(set_cancel_type)},
        {"__pthread_register_cancel",
         address_of(+[](void* place) { scheduler().self().cleanups.push_back(place); })},
        {"__pthread_unregister_cancel",
         address_of(+[] { scheduler().self().cleanups.pop_back(); })},
        {"__pthread_unwind_next", address_of(unwind_thread)},
    });
}

void add_c11_threads(CallTable& table) {
    table.insert({
        {"thrd_create", address_of(create_c11_thread)},
        {"thrd_join", address_of(join_c11_thread)},
        {"thrd_detach", address_of(+[](pthread_t id) { return c11_result(detach_thread(id)); })},
        {"thrd_exit", address_of(+[](int number) { exit_thread(as_result(number)); })},
        {"thrd_current", address_of(own_id)},
        {"thrd_sleep", address_of(sleep_for_span)},
        {"thrd_yield", address_of(yield_thread)},
        {"tss_create", address_of(create_key)},
        {"tss_delete", address_of(delete_key)},
        {"tss_get", address_of(get_value)},
        {"tss_set",
         address_of(+[](pthread_key_t key, void* it) { return c11_result(set_value(key, it)); })},
    });
}

}  // namespace

int c11_result(int error) {
    if (error == EBUSY) return thrd_busy;
    if (error == ETIMEDOUT) return thrd_timedout;
    return error == 0 ? thrd_success : thrd_error;
}

int with_errno(int error) {
    if (error == 0) return 0;
    errno = error;
    return -1;
}

void end_if_cancelled() {
    // NOLINTNEXTLINE(performance-no-int-to-ptr): the C library defines it so.
    if (scheduler().self().must_cancel()) exit_thread(PTHREAD_CANCELED);
}

void destroy_locals() {
    SimThread& thread = scheduler().self();
    // A destructor may use other variables and keys for the first time.
    for (int round = 0; round < PTHREAD_DESTRUCTOR_ITERATIONS; ++round) {
        while (!thread.endings.empty()) {
            const SimThread::Ending ending = thread.endings.back();
            thread.endings.pop_back();
            ending.run(ending.argument);
        }
        for (std::size_t key = 0; key < thread.values.size(); ++key) {
            const auto destructor = this_process().keys[key].destructor;
            if (destructor == nullptr || thread.values[key] == nullptr) continue;
            destructor(std::exchange(thread.values[key], nullptr));
        }
    }
}

void add_thread_calls(CallTable& table) {
    table.insert({
        {"pthread_create", address_of(create_thread)},
        {"pthread_join", address_of(join_thread)},
        {"pthread_tryjoin_np", address_of(try_join)},
        {"pthread_timedjoin_np", address_of(join_until)},
        {"pthread_clockjoin_np", address_of(join_on_clock)},
        {"pthread_detach", address_of(detach_thread)},
        {"pthread_exit", address_of(exit_thread)},
        {"pthread_self", address_of(own_id)},
        {"pthread_setname_np", address_of(set_name)},
        {"pthread_getname_np", address_of(get_name)},
        {"prctl", address_of(control_process)},
        {"pthread_getattr_np", address_of(get_attributes)},
        {"pthread_getschedparam", address_of(get_priority)},
        {"pthread_key_create", address_of(create_key)},
        {"__pthread_key_create", address_of(create_key)},
        {"pthread_key_delete", address_of(delete_key)},
        {"pthread_getspecific", address_of(get_value)},
        {"pthread_setspecific", address_of(set_value)},
        {"__cxa_thread_atexit_impl", address_of(at_end_of_thread)},
        {"clock_nanosleep", address_of(sleep_on_clock)},
        {"nanosleep", address_of(sleep_for_span)},
        {"usleep", address_of(+[](unsigned micros) { return sleep_for(microseconds(micros)); })},
        {"sleep", address_of(+[](unsigned whole) { return sleep_for(seconds(whole)); })},
        {"sched_yield", address_of(yield_thread)},
        {"pthread_yield", address_of(yield_thread)},
        {"pause", address_of(+[] { sleep_until(Instant::never()); })},
        {"pthread_kill", address_of(signal_thread)},
        {"pthread_sigqueue", address_of(signal_thread)},
        {"pthread_getcpuclockid",
         address_of(+[](pthread_t, clockid_t* it) { return *it = CLOCK_THREAD_CPUTIME_ID, 0; })},
    });
    add_c11_threads(table);
    add_cancellation(table);
    for (const char* name : {"pthread_setschedparam", "pthread_setschedprio",
                             "pthread_setaffinity_np", "sched_setaffinity"}) {
        table[name] = address_of(succeed);
    }
}

}  // namespace wavetank
