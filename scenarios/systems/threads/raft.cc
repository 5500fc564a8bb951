// Raft with threads, as production code in C++ has them: one for elections, one for each follower,
// one for the disk and one for the state machine. Messages and requests come in threads of their
// own. One mutex guards the state, which is a global. A model has written this file, and has
// planted the races that race.cc can switch on.
#include <pthread.h>
#include <wavetank/system.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <mutex>
#include <random>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "race.h"

namespace {

#ifdef TIMERS_ON_WALL_CLOCK  // a bug
using Clock = std::chrono::system_clock;
#else
using Clock = std::chrono::steady_clock;
#endif
using Nanos = std::chrono::nanoseconds;
using Lock = std::unique_lock<std::mutex>;

constexpr uint64_t kBatchMax = 64;

struct Entry {
    uint64_t term = 0;
    std::string command;  // empty: the first entry of a leader
    uint64_t end = 0;     // of its record in the file "log"
};

// In the file and in messages, an entry is this and then its command.
struct Record {
    uint64_t term;
    uint64_t size;
    uint64_t sum;
};

enum Kind : uint64_t { RequestVote, Vote, AppendEntries, Appended };
struct Head {
    Kind kind;
    uint64_t term;
    uint64_t index = 0;  // the last entry, the one before the new ones, or the one to send next
    uint64_t log_term = 0;
    uint64_t commit = 0;
    uint64_t call = 0;  // the number of an AppendEntries with entries, which its answer repeats
    uint64_t ok = 0;
};

template <class Plain>
std::string bytes_of(const Plain& plain) {
    return {reinterpret_cast<const char*>(&plain), sizeof plain};
}

uint64_t checksum(uint64_t term, std::string_view command) {
    uint64_t sum = ~term;
    for (const char c : command) sum = sum * 1099511628211 + static_cast<unsigned char>(c);
    return sum;
}

std::string record_of(const Entry& entry) {
    const Record record{entry.term, entry.command.size(), checksum(entry.term, entry.command)};
    return bytes_of(record) + entry.command;
}

// Up to the first record that a crash has torn.
std::vector<Entry> entries_in(std::string_view bytes) {
    std::vector<Entry> entries;
    for (Record record{}; bytes.size() >= sizeof record;) {
        std::memcpy(&record, bytes.data(), sizeof record);
        const std::string_view command = bytes.substr(sizeof record, record.size);
        if (command.size() != record.size || checksum(record.term, command) != record.sum) break;
        entries.push_back({record.term, std::string(command)});
        bytes.remove_prefix(sizeof record + command.size());
    }
    return entries;
}

// What a race does where the correct code keeps its lock.
void open_gap(Lock& lock, Race race) {
    if (kRace != race) return;
    lock.unlock();
    lock.lock();
}

class Server {
 public:
    void start(wt_host* host);
    void receive(uint32_t from, std::string_view message);
    void propose(uint64_t request, std::string command);
    wt_state state();
    const Entry& entry(uint64_t index) const { return log_[index]; }

 private:
    struct Peer {
        bool has_voted = false;
        uint64_t next = 1;
        uint64_t match = 0;
        uint64_t open_call = 0;  // that it has not answered
        Clock::time_point heartbeat_at;
        Clock::time_point give_up_at;  // of the open call
    };

    template <class Work>
    void start_thread(const std::string& name, Work work);
    // Not inlined into std::thread, so that reports can name them.
    [[gnu::noinline]] void run_elections();
    [[gnu::noinline]] void run_replicator(uint32_t to);
    [[gnu::noinline]] void run_flusher();
    [[gnu::noinline]] void run_applier();

    Head answer_vote(Lock& lock, uint32_t from, const Head& head);
    Head answer_append(uint32_t from, const Head& head, const std::vector<Entry>& entries);
    void count_vote(uint32_t from);
    void count_entries(uint32_t from, const Head& head);
    void enter_term(uint64_t term, uint32_t vote, uint32_t role);
    void save_ballot();
    void append(Entry entry);
    void cut_log(uint64_t last);
    void advance_commit();
    void postpone_election();
    void send(uint32_t to, const std::string& bytes) const {
        wt_send(host_, to, bytes.data(), bytes.size());
    }
    // The server ends if its disk fails.
    void must(int result) const {
        if (result == WT_FAILED) wt_stop(host_);
    }
    size_t read(const char* file, uint64_t offset, void* to, size_t size) const {
        const size_t got = wt_read(host_, file, offset, to, size);
        if (got == static_cast<size_t>(WT_FAILED)) wt_stop(host_);
        return got;
    }
    uint64_t last() const { return log_.size() - 1; }

    wt_host* host_ = nullptr;
    std::mutex mutex_;
    std::condition_variable has_entries_;  // to send or to flush
    std::condition_variable has_commits_;
    struct Ballot {
        uint64_t term = 0;
        uint64_t vote = 0;
    } ballot_;
    std::vector<Entry> log_{Entry()};
    uint32_t role_ = WT_FOLLOWER;
    uint32_t leader_ = 0;
    uint64_t commit_ = 0;
    uint64_t calls_ = 0;
    std::vector<Peer> peers_;  // by id; this server's `match` is what its disk has
    Clock::time_point election_at_;
    std::mt19937_64 random_{std::random_device()()};

    std::mutex machine_mutex_;  // after mutex_, if a thread needs both
    uint64_t applied_ = 0;
};

Server the_server;

template <class Work>
void Server::start_thread(const std::string& name, Work work) {
    std::thread([name, work] {
        pthread_setname_np(pthread_self(), name.c_str());
        work();
    }).detach();
}

void Server::start(wt_host* host) {
    const Lock lock(mutex_);
    host_ = host;
    peers_.resize(host->servers + 1);
    read("ballot", 0, &ballot_, sizeof ballot_);
    std::string file;
    char piece[1 << 14];
    while (const size_t got = read("log", file.size(), piece, sizeof piece)) {
        file.append(piece, got);
    }
    for (Entry& entry : entries_in(file)) {
        entry.end = log_.back().end + sizeof(Record) + entry.command.size();
        log_.push_back(std::move(entry));
    }
    cut_log(last());
    postpone_election();
    start_thread("elections", [this] { run_elections(); });
    start_thread("flusher", [this] { run_flusher(); });
    start_thread("applier", [this] { run_applier(); });
    for (uint32_t to = 1; to <= host->servers; ++to) {
        if (to == host->id) continue;
        start_thread("replicator " + std::to_string(to), [this, to] { run_replicator(to); });
    }
}

// --- The server's own threads ---

void log_time_of_day(wt_host* host) {
    const Clock::time_point before = Clock::now();
    const std::string line = "campaigns at " + std::to_string(std::time(nullptr));
    const auto bytes_per_second =
        std::ssize(line) * std::nano::den / (Clock::now() - before).count();
    wt_log(host, (line + "; formats " + std::to_string(bytes_per_second) + " bytes/s").c_str());
}

void Server::run_elections() {
    for (Lock lock(mutex_);; lock.lock()) {
        if (role_ == WT_LEADER) postpone_election();
        if (const Clock::time_point due = election_at_; Clock::now() < due) {
            lock.unlock();
            std::this_thread::sleep_until(due);
            continue;
        }
        if (kRace == Race::StampsAndMeasures) log_time_of_day(host_);
        enter_term(ballot_.term + 1, host_->id, WT_CANDIDATE);
        postpone_election();
        const Head asks{RequestVote, ballot_.term, last(), log_.back().term};
        count_vote(host_->id);
        lock.unlock();
        for (uint32_t to = 1; to <= host_->servers; ++to) {
            if (to != host_->id) send(to, bytes_of(asks));
        }
    }
}

// One call with entries is open at a time. Heartbeats go on beside it.
void Server::run_replicator(uint32_t to) {
    Peer& peer = peers_[to];
    for (Lock lock(mutex_);;) {
        has_entries_.wait(lock, [this] { return role_ == WT_LEADER; });
        const Clock::time_point now = Clock::now();
        const bool is_free = peer.open_call == 0 || now >= peer.give_up_at;
        const bool has_news = is_free && peer.next <= last();
        if (!has_news && now < peer.heartbeat_at) {
            has_entries_.wait_until(lock, Clock::time_point(peer.heartbeat_at));
            continue;
        }
        const uint64_t before = has_news ? peer.next - 1 : peer.match;
        Head head{AppendEntries, ballot_.term, before, log_[before].term, commit_};
        std::string records;
        if (has_news) {
            head.call = peer.open_call = ++calls_;
            peer.give_up_at = now + Nanos(host_->election_timeout_min);
            const uint64_t end = std::min(last(), before + kBatchMax);
            for (uint64_t index = before + 1; index <= end; ++index)
                records += record_of(log_[index]);
        }
        peer.heartbeat_at = now + Nanos(host_->heartbeat_interval);
        lock.unlock();
        send(to, bytes_of(head) + records);
        lock.lock();
    }
}

// A leader sends its entries while it writes them (thesis 10.2.1).
void Server::run_flusher() {
    Peer& own = peers_[host_->id];
    for (Lock lock(mutex_);;) {
        has_entries_.wait(lock, [&] { return role_ == WT_LEADER && own.match < last(); });
        const uint64_t term = ballot_.term;
        const uint64_t written = last();
        lock.unlock();
        must(wt_sync(host_));
        lock.lock();
        if (ballot_.term != term) continue;
        own.match = written;
        advance_commit();
    }
}

void Server::run_applier() {
    for (uint64_t index = 1;; ++index) {
        Lock lock(mutex_);
        while (commit_ < index) {
            open_gap(lock, Race::LostWakeUp);
            has_commits_.wait(lock);
        }
        const std::string command = log_[index].command;
        lock.unlock();
        const Lock machine(machine_mutex_);
        if (kRace == Race::LockOrder) const Lock again(mutex_);
        applied_ = index;
        if (command.empty()) continue;
        const wt_bytes reply = wt_apply(host_, index, command.data(), command.size());
        wt_reply(host_, wt_request_of(command.data()), reply);
    }
}

// --- Messages and requests ---

void Server::receive(uint32_t from, std::string_view message) {
    Head head{};
    std::memcpy(&head, message.data(), sizeof head);
    const std::vector<Entry> entries = entries_in(message.substr(sizeof head));
    Lock lock(mutex_);
    if (head.term > ballot_.term) enter_term(head.term, 0, WT_FOLLOWER);
    if (head.kind == RequestVote || head.kind == AppendEntries) {
        const Head answer = head.kind == RequestVote ? answer_vote(lock, from, head)
                                                     : answer_append(from, head, entries);
        lock.unlock();
        send(from, bytes_of(answer));
    } else if (head.term == ballot_.term) {
        if (head.kind == Vote && head.ok != 0 && role_ == WT_CANDIDATE) count_vote(from);
        if (head.kind == Appended && role_ == WT_LEADER) count_entries(from, head);
    }
}

Head Server::answer_vote(Lock& lock, uint32_t from, const Head& head) {
    const bool is_current =
        std::pair(head.log_term, head.index) >= std::pair(log_.back().term, last());
    const bool is_free = ballot_.vote == 0 || ballot_.vote == from;
    if (head.term < ballot_.term || !is_current || !is_free) return {Vote, ballot_.term};
    open_gap(lock, Race::DoubleVote);
    ballot_.vote = from;
    save_ballot();
    postpone_election();
    return {.kind = Vote, .term = head.term, .ok = 1};
}

Head Server::answer_append(uint32_t from, const Head& head, const std::vector<Entry>& entries) {
    Head answer{.kind = Appended, .term = ballot_.term, .index = commit_ + 1, .call = head.call};
    if (head.term < ballot_.term) return answer;
    role_ = WT_FOLLOWER;
    leader_ = from;
    if (head.index > last()) {
        answer.index = last() + 1;
    } else if (log_[head.index].term == head.log_term) {
        uint64_t index = head.index;
        bool has_written = false;
        for (const Entry& entry : entries) {
            index += 1;
            if (index <= last() && log_[index].term == entry.term) continue;
            if (index <= last()) cut_log(index - 1);
            append(entry);
            has_written = true;
        }
        if (has_written) must(wt_sync(host_));
        answer.ok = 1;
        answer.index = index + 1;
        if (std::min(head.commit, index) > commit_) {
            commit_ = std::min(head.commit, index);
            has_commits_.notify_one();
        }
    }
    postpone_election();
    return answer;
}

void Server::count_vote(uint32_t from) {
    peers_[from].has_voted = true;
    if (std::ranges::count(peers_, true, &Peer::has_voted) * 2 <= host_->servers) return;
    role_ = WT_LEADER;
    leader_ = host_->id;
    for (Peer& peer : peers_) peer.next = last() + 1;
    append({ballot_.term, ""});
    has_entries_.notify_all();
}

void Server::count_entries(uint32_t from, const Head& head) {
    Peer& peer = peers_[from];
    if (head.ok != 0) peer.match = std::max(peer.match, head.index - 1);
    if (head.call != 0 && head.call == peer.open_call) {
        peer.open_call = 0;
        peer.next = std::min(head.index, last());
    }
    peer.next = std::max(peer.next, peer.match + 1);
    if (peer.open_call == 0 && peer.next <= last()) has_entries_.notify_all();
    advance_commit();
}

// Questions go through the log, too.
void Server::propose(uint64_t request, std::string command) {
    Lock lock(mutex_);
    if (role_ != WT_LEADER) return wt_refuse(host_, request, leader_);
    open_gap(lock, Race::DeposedLeader);
    append({ballot_.term, std::move(command)});
    has_entries_.notify_all();
}

wt_state Server::state() {
    const Lock lock(mutex_);
    const Lock machine(machine_mutex_);
    wt_state state{};
    state.term = ballot_.term;
    state.vote = static_cast<uint32_t>(ballot_.vote);
    state.role = role_;
    state.commit = commit_;
    state.applied = applied_;
    state.last = last();
    return state;
}

// --- The rest requires mutex_ ---

// The role changes after the sync. Only a thread without the lock could see the old one.
void Server::enter_term(uint64_t term, uint32_t vote, uint32_t role) {
    ballot_ = {term, vote};
    save_ballot();
    role_ = role;
    leader_ = 0;
    std::ranges::fill(peers_, Peer());
    const Lock machine(machine_mutex_);
    const std::string line =
        "term " + std::to_string(term) + ", applied " + std::to_string(applied_);
    wt_log(host_, line.c_str());
}

void Server::save_ballot() {
    must(wt_write(host_, "ballot", 0, &ballot_, sizeof ballot_));
    must(wt_sync(host_));
}

void Server::append(Entry entry) {
    const std::string record = record_of(entry);
    must(wt_write(host_, "log", log_.back().end, record.data(), record.size()));
    entry.end = log_.back().end + record.size();
    log_.push_back(std::move(entry));
}

// With a sync, so that a crash leaves no old records behind new ones.
void Server::cut_log(uint64_t last) {
    log_.resize(last + 1);
    must(wt_truncate(host_, "log", log_.back().end));
    must(wt_sync(host_));
}

void Server::advance_commit() {
    for (uint64_t index = last(); index > commit_ && log_[index].term == ballot_.term; --index) {
        const auto has_it = [index](const Peer& peer) { return peer.match >= index; };
        if (std::ranges::count_if(peers_, has_it) * 2 <= host_->servers) continue;
        commit_ = index;
        has_commits_.notify_one();
    }
}

void Server::postpone_election() {
    const auto spread =
        static_cast<uint64_t>(host_->election_timeout_max - host_->election_timeout_min);
    election_at_ =
        Clock::now() + Nanos(host_->election_timeout_min) + Nanos(random_() % (spread + 1));
}

std::string_view view_of(wt_bytes bytes) {
    return {static_cast<const char*>(bytes.data), bytes.size};
}

}  // namespace

void* wavetank_create(wt_host* host) {
    the_server.start(host);
    return &the_server;
}

int wavetank_disk_faults() {
    return WT_DISK_ERRORS;
}

void wavetank_describe(void*, wt_bytes message, char* text, size_t size) {
    constexpr const char* kNames[] = {"RequestVote", "Vote", "AppendEntries", "Appended"};
    Head head{};
    std::memcpy(&head, message.data, sizeof head);
    std::snprintf(text, size, "%s{term:%lu index:%lu log_term:%lu commit:%lu ok:%lu}",
                  kNames[head.kind], head.term, head.index, head.log_term, head.commit, head.ok);
}

void wavetank_receive(void*, uint32_t from, wt_bytes message) {
    the_server.receive(from, view_of(message));
}

void wavetank_request(void*, uint64_t request, wt_bytes command, int) {
    the_server.propose(request, std::string(view_of(command)));
}

void wavetank_look(void*, wt_state* state) {
    *state = the_server.state();
}

void wavetank_entry(void*, uint64_t index, wt_entry* shown) {
    const Entry& entry = the_server.entry(index);
    *shown = {entry.term, wt_of(entry.command.data(), entry.command.size())};
}
