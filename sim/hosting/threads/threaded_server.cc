// The host's own `sync` is never called, so time stands still during each call.
#include "sim/hosting/threads/threaded_server.h"

#include <execinfo.h>
#include <fmt/format.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>

#include "core/system/wavetank_threads.h"
#include "sim/hosting/loader/adapter_call.h"
#include "sim/hosting/loader/system_call_trap.h"
#include "sim/hosting/threads/thread_words.h"

namespace wavetank {
namespace {

// Of each kind. Further ones wait in a queue, as they would for a pool of threads.
constexpr uint32_t kCallsAtOnceMax = 256;

uintptr_t (*plain_replacement)(std::string_view) = nullptr;

// syscall(2), with which libraries reach what has no function in the C library. On x86-64 its
// arguments are passed as those of any other function.
long system_call(long number, long a, long b, long c, long d, long e, long f) {
    const auto call = [&]<class Result>(Result, uintptr_t function) -> long {
        // NOLINTNEXTLINE(performance-no-int-to-ptr): the tables have numbers.
        return reinterpret_cast<Result (*)(long, long, long, long)>(function)(a, b, c, d);
    };
    if (number == SYS_futex) return call(int(), address_of(simulated_futex));
    if (number == SYS_gettid) return simulated_thread_id();
    if (number == SYS_sched_yield) return scheduler().yield(), 0;
    // NOLINTNEXTLINE(performance-no-int-to-ptr): as above.
    return reinterpret_cast<decltype(&system_call)>(plain_replacement("syscall"))(number, a, b, c,
                                                                                  d, e, f);
}

void* look_up_with_threads(void* handle, const char* name) {
    return look_up_for(__builtin_return_address(0), handle, name,
                       threaded_replacement(name, plain_replacement));
}

// The runner sends SIGQUIT to a worker that is stuck in one event, and kills it afterwards. So it
// does no harm that this is not safe in a handler.
void tell_who_hangs(int signal) {
    SystemCallTrap::end();
    if (ThreadedProcess::running != nullptr) {
        ThreadScheduler& threads = scheduler();
        const SimThread& thread = threads.self();
        const bool in_thread = threads.in_thread();
        print_fatal_error(
            threads,
            fmt::format("{} does not stop{}; it loops or blocks without a simulated call",
                        in_thread ? name_of(thread) : "wavetank_look or wavetank_entry",
                        in_function(threads)),
            in_thread ? std::vector{thread.number} : std::vector<int>());
    }
    std::signal(signal, SIG_DFL);
    std::raise(signal);
}

}  // namespace

uintptr_t threaded_replacement(std::string_view name, uintptr_t (*plain)(std::string_view)) {
    static const CallTable kTable = [] {
        CallTable table{{"syscall", address_of(system_call)},
                        {"dlsym", address_of(look_up_with_threads)}};
        add_atomic_calls(table);
        add_lock_calls(table);
        add_process_calls(table);
        add_thread_calls(table);
        std::signal(SIGQUIT, tell_who_hangs);
        // This initializes our unwinder, which a library with a static one of its own does not.
        void* caller = nullptr;
        ::backtrace(&caller, 1);
        return table;
    }();
    plain_replacement = plain;
    const auto found = kTable.find(name);
    return found != kTable.end() ? found->second : plain(name);
}

// While this exists, code of the server may run.
class ThreadedServer::Running {
 public:
    explicit Running(ThreadedServer* server) : before_(running_), trap_(true) { set(server); }
    ~Running() { set(before_); }
    Running(const Running&) = delete;
    Running& operator=(const Running&) = delete;

 private:
    static void set(ThreadedServer* server) {
        for (ThreadedServer* each : {running_, server}) {
            if (each != nullptr) each->process_.c_library.swap_globals();
        }
        running_ = server;
        ThreadedProcess::running = server == nullptr ? nullptr : &server->process_;
    }
    ThreadedServer* const before_;
    const SystemCallTrap trap_;
};

ThreadedServer& ThreadedServer::self() {
    if (running_ == nullptr) {
        std::fputs("fatal error: the library calls its wt_host while no server runs\n", stderr);
        std::abort();
    }
    return *running_;
}

ThreadedServer::ThreadedServer(const Library& library, wt_host* host, Tell tell)
    : library_(library),
      host_(host),
      plain_(*host),
      has_trace_(tell != nullptr),
      process_(library.copy, options_of_threads(std::move(tell))) {
    library.port.wake_threads = [this](const void* object) { process_.threads.wake(object); };
    library_.copy.reset();
    change_host();
    SimThread& thread = process_.threads.spawn([this] { create(); });
    thread.call = "wavetank_create";
    thread.detached = true;
    run();
}

ThreadedServer::~ThreadedServer() {
    library_.port.wake_threads = nullptr;
    *host_ = plain_;
}

ThreadScheduler::Options ThreadedServer::options_of_threads(Tell tell) {
    const bool holds_up = (library_.restrictions & WT_NO_HOLD_UPS) == 0;
    return {.server = host_->id,
            .seed = wt_random(host_),
            .switches = (library_.restrictions & WT_NO_SWITCHES) == 0,
            .hold_up_max = Duration{holds_up ? host_->heartbeat_interval : 0},
            .tell = std::move(tell),
            // Under load, no event may end with all locks free.
            .on_quiet =
                [this] {
                    if (is_behind_) refresh();
                },
            .before_its_end = destroy_locals};
}

void ThreadedServer::change_host() {
    host_->now = [](wt_host* host) {
        scheduler().switch_point("before it reads the clock");
        return self().plain_.now(host);
    };
    host_->wake_at = [](wt_host*, int64_t when) {
        if (self().library_.wake == nullptr) {
            end_process(scheduler(), "wt_wake_at is called, but wavetank_wake is not exported");
        }
        self().own_alarm_ = Instant{when};
    };
    host_->send = [](wt_host* host, uint32_t to, wt_bytes message) {
        scheduler().switch_point("before it sends");
        self().plain_.send(host, to, message);
    };
    host_->sync = [](wt_host*) {
        int result = 0;
        self().begin_sync({&result, 0});
        scheduler().wait({ThreadWait::Disk, &result});
        return result;
    };
    host_->sync_later = [](wt_host*, uint64_t token) {
        if (self().library_.synced == nullptr) {
            end_process(scheduler(),
                        "wt_sync_later is called, but wavetank_synced is not exported");
        }
        self().begin_sync({nullptr, token});
    };
    host_->apply = [](wt_host* host, uint64_t index, wt_bytes command) {
        return self().kept(self().plain_.apply(host, index, command));
    };
    host_->save = [](wt_host* host) { return self().kept(self().plain_.save(host)); };
    host_->log = [](wt_host* host, const char* line) {
        if (!self().has_trace_ || !scheduler().in_thread()) return self().plain_.log(host, line);
        self().plain_.log(host, fmt::format("{}: {}", name_of(scheduler().self()), line).c_str());
    };
    host_->stop = [](wt_host* host) {
        self().plain_.stop(host);
        scheduler().end_all();
    };
}

// The host has one buffer, which the call of another thread would overwrite.
wt_bytes ThreadedServer::kept(wt_bytes bytes) {
    std::string& own = process_.threads.self().returned;
    own.assign(static_cast<const char*>(bytes.data), bytes.size);
    return {own.data(), own.size()};
}

void ThreadedServer::create() {
    library_.copy.construct();
    server_ = library_.create(host_);
    if (server_ == nullptr) end_process(process_.threads, "wavetank_create returned NULL");
    shown_.role = WT_NOT_KNOWN_YET;
    refresh();
    for (Calls& calls : calls_) start_calls(calls);
}

void ThreadedServer::give(Input kind, const char* call, std::function<void(void*)> work) {
    queue(kind, {call, std::move(work)});
    run();
}

void ThreadedServer::queue(Input kind, Call call) {
    Calls& calls = calls_[static_cast<std::size_t>(kind)];
    calls.waiting.push_back(std::move(call));
    if (has_started()) start_calls(calls);
}

void ThreadedServer::start_calls(Calls& calls) {
    for (; !calls.waiting.empty() && calls.running < kCallsAtOnceMax; calls.waiting.pop_front()) {
        ++calls.running;
        Call& call = calls.waiting.front();
        SimThread& thread = process_.threads.spawn([this, &calls, work = std::move(call.work)] {
            work(server_);
            --calls.running;
            start_calls(calls);
        });
        thread.call = call.name;
        thread.blocked_signals = process_.signals.blocked;
        thread.detached = true;
    }
}

void ThreadedServer::wake() {
    host_alarm_ = Instant::never();
    if (own_alarm_.nanos <= plain_.now(host_)) {
        own_alarm_ = Instant::never();
        queue(Input::Other, {"wavetank_wake", library_.wake});
    }
    run();
}

void ThreadedServer::begin_sync(const Syncer& syncer) {
    syncs_.emplace(++last_sync_, syncer);
    plain_.sync_later(host_, last_sync_);
}

void ThreadedServer::on_synced(uint64_t token, bool failed) {
    const Syncer syncer = syncs_.extract(token).mapped();
    if (syncer.result != nullptr) {
        *syncer.result = failed ? WT_FAILED : 0;
        process_.threads.wake(syncer.result);
        return run();
    }
    const auto tell = failed ? library_.sync_failed : library_.synced;
    give(Input::Other, failed ? "wavetank_sync_failed" : "wavetank_synced",
         [tell, syncer](void* server) { tell(server, syncer.token); });
}

void ThreadedServer::run() {
    const Running running(this);
    const Instant now{plain_.now(host_)};
    process_.threads.run(now, library_.port.wall_ahead());
    const Instant alarm = std::min(own_alarm_, process_.threads.next_timer());
    if (std::exchange(host_alarm_, alarm) != alarm) plain_.wake_at(host_, alarm.nanos);
}

// A thread that is held up outside of locks leaves the log whole.
void ThreadedServer::refresh() {
    ThreadScheduler& threads = process_.threads;
    const AdapterCall asked("wavetank_look");
    wt_state now{};
    is_locked_ = threads.is_inside_lock() || !threads.look([&] { library_.look(server_, &now); });
    is_behind_ = is_locked_ || threads.is_changing();
    if (!is_behind_) shown_ = now;
    if (is_locked_) return;
    shown_.first = now.first;
    shown_.last = now.last;
}

void ThreadedServer::look(wt_state* state) {
    const Running running(this);
    refresh();
    *state = shown_;
}

void ThreadedServer::look_with(const std::function<void(void*)>& work) {
    const Running running(this);
    process_.threads.look([&] { work(server_); });
}

std::string ThreadedServer::describe() {
    const Running running(this);
    return list_of_threads(process_.threads);
}

std::string ThreadedServer::stuck_threads() {
    const Running running(this);
    return list_of_stuck_threads(process_.threads);
}

}  // namespace wavetank
