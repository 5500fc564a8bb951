// The kit for C++17: the kit for C (kit.h) with owners and callbacks. Its headers describe what
// each part promises. Derive a class from wt::Server, and write WT_EXPORT_SERVER(ThatClass).
#pragma once

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "kit.h"

namespace wt {

using Lock = std::lock_guard<std::mutex>;
using Bytes = std::string_view;
inline Bytes view(wt_bytes bytes) {
    return {static_cast<const char*>(bytes.data), bytes.size};
}
inline wt_bytes raw(Bytes bytes) {
    return wt_of(bytes.data(), bytes.size());
}

// Writes or reads the fields of a message, so that one function can describe both directions:
// coder(m.term, m.index, m.text). A field is an integer, an enumeration, a std::string, or Bytes.
// Bytes that were read point into the message.
class Coder {
 public:
    Coder() = default;  // writes
    explicit Coder(Bytes message) : reads_(true), from_(raw(message)) {}
    ~Coder() { wt_buffer_free(&to_); }
    Coder(const Coder&) = delete;
    Coder& operator=(const Coder&) = delete;

    bool reads() const { return reads_; }
    Bytes written() const { return view(wt_buffer_bytes(&to_)); }
    template <class... Fields>
    void operator()(Fields&&... fields) {
        ((reads_ ? read(fields) : write(fields)), ...);
    }

 private:
    template <class Field>
    static constexpr bool kIsNumber = std::is_integral_v<Field> || std::is_enum_v<Field>;

    template <class Field>
    void write(const Field& field) {
        if constexpr (kIsNumber<Field>) {
            wt_put(&to_, static_cast<uint64_t>(field));
        } else {
            wt_put_bytes(&to_, raw(field));
        }
    }
    template <class Field>
    void read(Field& field) {
        if constexpr (std::is_const_v<Field>) {
            wt_kit_require(0, "a field that is read must not be const");
        } else if constexpr (kIsNumber<Field>) {
            field = static_cast<Field>(wt_take(&from_));
        } else {
            field = view(wt_take_bytes(&from_));
        }
    }

    bool reads_ = false;
    wt_bytes from_{};
    wt_buffer to_{};
};

template <class... Fields>
std::string pack(const Fields&... fields) {
    Coder coder;
    coder(fields...);
    return std::string(coder.written());
}
template <class... Fields>
void unpack(Bytes message, Fields&... fields) {
    Coder coder(message);
    coder(fields...);
}

// One start of a server. All callbacks run in events of this server, and never after its crash.
//
// Any thread may use a Server, Journal or Store. No lock of the kit is held during a callback.
// `serve`, replies and deferred tasks run one at a time, so one must not wait for another.
class Server {
 public:
    // Hide this by your own if you use files that are not a Journal or a Store.
    static constexpr int kDiskFaults = WT_DISK_ERRORS | WT_DISK_DAMAGE;

    explicit Server(wt_host* its_host) : host(its_host) {}
    virtual ~Server() = default;
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;

    // --- What you implement; see the functions wavetank_* in system.h ---
    virtual void request(uint64_t request, Bytes command, bool is_question) = 0;
    virtual void look(wt_state& state) = 0;
    // A message of `send`.
    virtual void receive(uint32_t /*from*/, Bytes /*message*/) {}
    // A request of `call`. Pass its number to `answer`, now or later.
    virtual void serve(uint32_t /*from*/, uint64_t /*call*/, Bytes /*request*/) {}
    // For your own wt_sync_later. Tokens from 2^63 on belong to journals.
    virtual void synced(uint64_t /*token*/, bool /*succeeded*/) {}
    // At the end of each event, also after the constructor.
    virtual void after_event() {}

    // --- What you get ---
    wt_host* const host;

    using Task = std::function<void()>;
    // Runs the task after `delay` nanoseconds. Returns a number for `cancel`, which is never 0.
    uint64_t after(int64_t delay, Task task) {
        const Lock lock(mutex_);
        tasks_.emplace(++timer_, std::move(task));
        wt_timer_set(timers_.get(), timer_, delay);
        return timer_;
    }
    void cancel(uint64_t timer) {
        const Lock lock(mutex_);
        if (tasks_.erase(timer) > 0) wt_timer_cancel(timers_.get(), timer);
    }
    // Runs the task at the end of the present event, when the library's call has returned. Threads
    // of the library belong to no event, so they use after(0, task).
    void defer(Task task) {
        const Lock lock(mutex_);
        deferred_.push_back(std::move(task));
    }

    void send(uint32_t to, Bytes message) { host->send(host, to, raw(message)); }
    // `done` gets the reply, or nothing if the call has failed.
    using Reply = std::function<void(std::optional<Bytes>)>;
    void call(uint32_t to, Bytes request, int64_t timeout, Reply done) {
        const Lock lock(mutex_);
        replies_.emplace(wt_call(calls_.get(), to, raw(request), timeout), std::move(done));
    }
    // From now on, `serve` gets one request in `one_in` a second time, late.
    void repeat_late(uint32_t one_in) {
        const Lock lock(mutex_);
        wt_calls_repeat_late(calls_.get(), one_in);
    }
    void answer(uint64_t call, Bytes reply) {
        const Lock lock(mutex_);
        wt_answer(calls_.get(), call, raw(reply));
    }

    // Applies a committed command, and answers its client if it has asked this server.
    void apply(uint64_t index, Bytes command) {
        const wt_bytes reply = host->apply(host, index, raw(command));
        wt_reply(host, wt_request_of(command.data()), reply);
    }
    void order_is_done(uint64_t request) { wt_reply(host, request, wt_of(nullptr, 0)); }

 private:
    friend class Syncs;
    friend struct Events;
    static constexpr uint64_t kFirstToken = uint64_t{1} << 63;

    // These return an empty task if there is nothing to do.
    Task next_timer() {
        const Lock lock(mutex_);
        uint64_t timer = 0;
        if (wt_timer_due(timers_.get(), &timer) == 0) return nullptr;
        return std::move(tasks_.extract(timer).mapped());
    }
    Task next_task(bool is_first) {
        const Lock lock(mutex_);
        if (is_first && runs_tasks_) return nullptr;  // another thread does it
        wt_call_event event{};
        const bool of_calls = wt_calls_next(calls_.get(), &event) != 0;
        runs_tasks_ = of_calls || !deferred_.empty();
        if (!runs_tasks_) return nullptr;
        if (of_calls) return task_for(event);
        Task task = std::move(deferred_.front());
        deferred_.pop_front();
        return task;
    }
    Task task_for(const wt_call_event& event) {
        if (event.kind == WT_CALL_REQUEST) {
            return [this, event] { serve(event.peer, event.call, view(event.data)); };
        }
        return [event, done = std::move(replies_.extract(event.call).mapped())] {
            done(event.kind == WT_CALL_REPLY ? std::optional(view(event.data)) : std::nullopt);
        };
    }

    std::mutex mutex_;
    std::unique_ptr<wt_timers, void (*)(wt_timers*)> timers_{wt_timers_open(host), wt_timers_close};
    std::unique_ptr<wt_calls, void (*)(wt_calls*)> calls_{wt_calls_open(timers_.get()),
                                                          wt_calls_close};
    uint64_t timer_ = 0;
    std::map<uint64_t, Task> tasks_;
    std::map<uint64_t, Reply> replies_;
    std::deque<Task> deferred_;
    bool runs_tasks_ = false;
    std::vector<class Syncs*> journals_;  // by token; null: closed
};

// What Journal and Store have in common. Neither may outlive its server.
class Syncs {
 public:
    Syncs(const Syncs&) = delete;
    Syncs& operator=(const Syncs&) = delete;

    bool failed() const { return journal_->failed != 0; }
    // Returns false if the disk has failed.
    bool sync() { return locked(wt_journal_sync, journal_) == 0; }
    // Returns at once. `done` is told whether all changes so far have become durable.
    void sync_later(std::function<void(bool)> done) {
        const Lock lock(mutex_);
        waiting_.emplace_back(wt_journal_sync_later(journal_), std::move(done));
    }

 protected:
    Syncs(Server& server, wt_journal* journal) : journal_(journal), server_(server) {
        const Lock lock(server.mutex_);
        journal->token = Server::kFirstToken + server.journals_.size();
        server.journals_.push_back(this);
    }
    ~Syncs() {
        const Lock lock(server_.mutex_);
        std::replace(server_.journals_.begin(), server_.journals_.end(), this,
                     static_cast<Syncs*>(nullptr));
    }
    template <class Function, class... Arguments>
    std::invoke_result_t<Function, Arguments...> locked(Function function,
                                                        Arguments... arguments) const {
        const Lock lock(mutex_);
        return function(arguments...);
    }
    wt_journal* const journal_;

 private:
    friend struct Events;
    void on_synced(bool succeeded) {
        const Lock lock(mutex_);
        const uint64_t ticket = wt_journal_synced(journal_, succeeded ? 0 : 1);
        const bool durable = !failed();
        for (; !waiting_.empty() && waiting_.front().first <= ticket; waiting_.pop_front()) {
            server_.defer([done = std::move(waiting_.front().second), durable] { done(durable); });
        }
    }

    Server& server_;
    mutable std::mutex mutex_;
    std::deque<std::pair<uint64_t, std::function<void(bool)>>> waiting_;  // with their tickets
};

// See journal.h.
class Journal : public Syncs {
 public:
    Journal(Server& server, const char* file, int on_error = WT_STOP_ON_ERROR)
        : Syncs(server, wt_journal_open(server.host, file, on_error)) {}
    ~Journal() { wt_journal_close(journal_); }

    std::optional<Bytes> read() {
        wt_bytes record{};
        if (locked(wt_journal_read, journal_, &record) == 0) return std::nullopt;
        return view(record);
    }
    void append(Bytes record) { locked(wt_journal_append, journal_, raw(record)); }
    void clear() { locked(wt_journal_clear, journal_); }
};

// See store.h. Its fields are store->term, store->vote, store->first, store->last and
// store->snapshot. No lock guards them, or the data of an entry.
class Store : public Syncs {
 public:
    Store(Server& server, const char* file, int on_error = WT_STOP_ON_ERROR)
        : Store(server, wt_store_open(server.host, file, on_error)) {}
    ~Store() { wt_store_close(store_); }

    const wt_store* operator->() const { return store_; }
    wt_stored_entry entry(uint64_t index) const { return locked(wt_store_entry, store_, index); }
    uint64_t term_at(uint64_t index) const { return locked(wt_store_term_at, store_, index); }
    uint64_t commit() const { return locked(wt_store_commit, store_); }

    void set_commit(uint64_t index) { locked(wt_store_set_commit, store_, index); }
    void vote(uint64_t term, uint32_t vote) { locked(wt_store_vote, store_, term, vote); }
    void append(uint64_t term, uint64_t kind, Bytes data) {
        locked(wt_store_append, store_, term, kind, raw(data));
    }
    void truncate(uint64_t index) { locked(wt_store_truncate, store_, index); }
    void snapshot(uint64_t index, uint64_t term, Bytes data) {
        locked(wt_store_snapshot, store_, index, term, raw(data));
    }
    void compact(uint64_t index) { locked(wt_store_compact, store_, index); }
    void reset(uint64_t index) { locked(wt_store_reset, store_, index); }

 private:
    Store(Server& server, wt_store* store) : Syncs(server, store->journal), store_(store) {}
    wt_store* const store_;
};

// Passes the host's events to a server. It is public for those who write the exports themselves.
struct Events {
    static Server& of(void* server) { return *static_cast<Server*>(server); }
    template <class Derived>
    static Derived& as(void* server) {
        return static_cast<Derived&>(of(server));
    }

    static void receive(Server& server, uint32_t from, wt_bytes message) {
        std::unique_lock<std::mutex> lock(server.mutex_);
        const bool of_calls = wt_calls_receive(server.calls_.get(), from, message) != 0;
        lock.unlock();
        if (!of_calls) server.receive(from, view(message));
        end(server);
    }
    static void wake(Server& server) {
        while (const Server::Task task = server.next_timer()) task();
        end(server);
    }
    static void synced(Server& server, uint64_t token, bool succeeded) {
        if (token < Server::kFirstToken) {
            server.synced(token, succeeded);
        } else if (Syncs* journal = journal_of(server, token)) {
            journal->on_synced(succeeded);
        }
        end(server);
    }
    // Every event ends with this.
    static void end(Server& server) {
        for (auto task = server.next_task(true); task; task = server.next_task(false)) task();
        server.after_event();
    }

 private:
    static Syncs* journal_of(Server& server, uint64_t token) {
        const Lock lock(server.mutex_);
        return server.journals_.at(token - Server::kFirstToken);
    }
};

}  // namespace wt

// Exports the functions of system.h for a class whose constructor takes the wt_host*.
// NOLINTBEGIN(bugprone-macro-parentheses): it defines functions.
#define WT_EXPORT_SERVER(Class)                                                            \
    void* wavetank_create(wt_host* host) {                                                 \
        wt_require_version(host);                                                          \
        wt::Server* server = new Class(host);                                              \
        wt::Events::end(*server);                                                          \
        return server;                                                                     \
    }                                                                                      \
    void wavetank_destroy(void* me) {                                                      \
        delete &wt::Events::of(me);                                                        \
    }                                                                                      \
    void wavetank_receive(void* me, uint32_t from, wt_bytes message) {                     \
        wt::Events::receive(wt::Events::of(me), from, message);                            \
    }                                                                                      \
    void wavetank_wake(void* me) {                                                         \
        wt::Events::wake(wt::Events::of(me));                                              \
    }                                                                                      \
    void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) { \
        wt::Events::of(me).request(request, wt::view(command), is_question != 0);          \
        wt::Events::end(wt::Events::of(me));                                               \
    }                                                                                      \
    void wavetank_look(void* me, wt_state* state) {                                        \
        wt::Events::of(me).look(*state);                                                   \
    }                                                                                      \
    void wavetank_synced(void* me, uint64_t token) {                                       \
        wt::Events::synced(wt::Events::of(me), token, true);                               \
    }                                                                                      \
    void wavetank_sync_failed(void* me, uint64_t token) {                                  \
        wt::Events::synced(wt::Events::of(me), token, false);                              \
    }                                                                                      \
    int wavetank_disk_faults() {                                                           \
        return Class::kDiskFaults;                                                         \
    }
// NOLINTEND(bugprone-macro-parentheses)

// Also wavetank_entry, for the method `wt_entry entry(uint64_t index)`.
#define WT_EXPORT_ENTRY(Class)                                       \
    void wavetank_entry(void* me, uint64_t index, wt_entry* entry) { \
        *entry = wt::Events::as<Class>(me).entry(index);             \
    }

// Also wavetank_order, for the method `void order(uint64_t request, int order, uint32_t who)`.
#define WT_EXPORT_ORDER(Class)                                                 \
    void wavetank_order(void* me, uint64_t request, int order, uint32_t who) { \
        wt::Events::as<Class>(me).order(request, order, who);                  \
        wt::Events::end(wt::Events::of(me));                                   \
    }
