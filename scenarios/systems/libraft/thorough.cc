// The thorough variant, built on top of adapter.cc. Each start of a server draws libraft's settings
// and the ways to use it, because none of them must be equal on all servers. Its raft_io completes
// requests late, in the orders that libraft's raft_uv allows.
#define LIBRAFT_THOROUGH
#include "adapter.cc"  // NOLINT(bugprone-suspicious-include): it must stay a complete example

namespace {

class Thorough final : public Adapter {
 public:
    explicit Thorough(wt_host* its_host) : Adapter(its_host) {
        const unsigned timeout = raft_.election_timeout;
        if (host->snapshot_entries != 0 && one_in(2)) threshold_ = up_to(threshold_);
        raft_set_snapshot_threshold(&raft_, threshold_);
        // For a raft_io, 0 trailing entries mean that the snapshot comes from the leader.
        raft_set_snapshot_trailing(&raft_, up_to(one_in(2) ? 8 : 2048));
        // Without pre-vote, the term of a removed server rises for ever, and it deposes each leader
        // that adds it again. So pre-vote is off only for some time.
        raft_set_pre_vote(&raft_, one_in(2));
        after(host->election_timeout_min * random(1, 40),
              [this] { raft_set_pre_vote(&raft_, true); });
        // A lost snapshot or a dead new member blocks for this long, so the promises limit both.
        raft_set_install_snapshot_timeout(&raft_, up_to(4) * timeout / up_to(4));
        raft_set_max_catch_up_round_duration(&raft_, (2 + up_to(4)) * timeout);
        raft_set_max_catch_up_rounds(&raft_, up_to(10));
        io_.version = 2;
        io_.async_work = work;
        fsm_.version = random(1, 3);
        if (fsm_.version >= 2) fsm_.snapshot_finalize = free_snapshot;
        if (fsm_.version == 3) fsm_.snapshot_async = finish_snapshot;
    }
    void request(uint64_t request, wt::Bytes command, bool is_question) override {
        if (is_question && reads_at_barriers_ && !one_in(8)) return read(request, command);
        batch_.push_back(copy_of(command));
        if (batch_.size() >= batch_size_) return propose();
        if (batch_.size() == 1) after(short_delay(), [this] { propose(); });
    }
    // NOLINTNEXTLINE(*-shadowing-base-method): the kit calls that of the exported class
    void order(uint64_t request, int what, uint32_t who) {
        if (what == WT_SNAPSHOT) return Adapter::order(request, what, who);
        const int error = what == WT_TRANSFER ? transfer(request, who) : change(request, what, who);
        if (error != 0) refuse(request, error);
    }
    uint64_t members(int role) const {
        uint64_t bits = 0;
        for (const auto& member : std::span(raft_.configuration.servers, raft_.configuration.n)) {
            if (member.role == role) bits |= bit(member.id);
        }
        return bits;
    }

 private:
    static uint64_t bit(raft_id id) { return uint64_t{1} << (id - 1); }
    bool one_in(int count) { return random(1, count) == 1; }
    // From 1 to `most`. Each number of binary digits is about equally likely.
    unsigned up_to(unsigned most) {
        const int shift = random(0, std::bit_width(most) - 1);
        return random(1, static_cast<int>(std::max(1U, most >> shift)));
    }
    // For what a commit or a transfer waits for. The host's disks and network add the long delays.
    int64_t short_delay() { return host->election_timeout_min / 1024 * up_to(32); }
    // For everything else.
    void later(Task task) {
        if (!is_slow_ || !one_in(4)) return defer(std::move(task));
        after(short_delay() * (one_in(16) ? 64 : 1), std::move(task));
    }
    void refuse(uint64_t request, int error) {
        if (error == RAFT_IOERR) return wt_stop(host);
        wt_refuse(host, request, leader());
    }

    // --- Commands and reads ---
    void propose() {
        const std::vector<raft_buffer> batch = std::exchange(batch_, {});
        if (batch.empty()) return;
        auto* applied = &applies_.emplace_back();
        const int error = raft_apply(&raft_, applied, batch.data(), batch.size(), nullptr);
        if (error == 0) return;
        for (const raft_buffer& command : batch) {
            refuse(wt_request_of(command.base), error);
            raft_free(command.base);
        }
    }
    struct Read {
        Thorough* adapter;
        std::string command;
        struct raft_barrier barrier = {};
    };
    void read(uint64_t request, wt::Bytes command) {
        Read& read = reads_.emplace_back(Read{this, std::string(command)});
        read.barrier.data = &read;
        const int error = raft_barrier(&raft_, &read.barrier, [](auto* barrier, int status) {
            const Read& done = *static_cast<Read*>(barrier->data);
            if (status == 0) done.adapter->apply(0, done.command);
        });
        if (error != 0) refuse(request, error);
    }

    // --- Orders ---
    // A learner is a stand-by. A spare gets no entries, so it is shown as no member.
    int transfer(uint64_t request, uint32_t who) {
        Order& order = orders_.emplace_back(Order{this, request, who});
        order.transfer.data = &order;
        // The order names its target, so libraft may choose only if there is no other one.
        const bool chooses = (members(RAFT_VOTER) & ~bit(host->id)) == bit(who) && one_in(2);
        return raft_transfer(&raft_, &order.transfer, chooses ? 0 : who, handed_on);
    }
    enum { kAdd = -1, kRemove = -2 };
    struct Change {
        Thorough* adapter;
        uint64_t request;
        uint32_t who;
        std::deque<int> steps = {};  // kAdd, kRemove, or a role to assign
        raft_change change = {};
    };
    int change(uint64_t request, int what, uint32_t who) {
        Change& change = changes_.emplace_back(Change{this, request, who});
        change.change.data = &change;
        const bool gets_log = ((members(RAFT_VOTER) | members(RAFT_STANDBY)) & bit(who)) != 0;
        if (what == WT_REMOVE) {
            if (takes_steps_ && gets_log && who != host->id) change.steps.push_back(RAFT_SPARE);
            change.steps.push_back(kRemove);
        } else {
            if (!gets_log && (members(RAFT_SPARE) & bit(who)) == 0) change.steps.push_back(kAdd);
            if (what == WT_ADD && takes_steps_ && !gets_log) change.steps.push_back(RAFT_STANDBY);
            change.steps.push_back(what == WT_ADD ? RAFT_VOTER : RAFT_STANDBY);
        }
        return step(change);
    }
    int step(Change& it) {
        const int next = it.steps.front();
        it.steps.pop_front();
        if (next == kRemove) return raft_remove(&raft_, &it.change, it.who, stepped);
        if (next != kAdd) return raft_assign(&raft_, &it.change, it.who, next, stepped);
        return raft_add(&raft_, &it.change, it.who, address_of(it.who).c_str(), stepped);
    }
    static void stepped(raft_change* done, int error) {
        Change& it = *static_cast<Change*>(done->data);
        if (error != 0) return;
        if (it.steps.empty()) return it.adapter->order_is_done(it.request);
        it.adapter->defer([&it] { it.adapter->step(it); });
    }

    // --- Disk and network. Writes complete in order, except that of a server's own snapshot. ---
    void sync_later(std::function<void(bool)> done) override {
        if (unsynced_.empty() && (!is_slow_ || !one_in(4))) return store_.sync_later(done);
        unsynced_.push_back(std::move(done));
        if (unsynced_.size() > 1) return;
        after(short_delay(), [this] {
            for (auto& each : std::exchange(unsynced_, {})) store_.sync_later(std::move(each));
        });
    }
    int put(unsigned trailing, raft_io_snapshot_put* it, const raft_snapshot* given,
            raft_io_snapshot_put_cb done) override {
        if (trailing == 0) return Adapter::put(trailing, it, given, done);
        later([=, this] {
            if (const int error = Adapter::put(trailing, it, given, done)) done(it, error);
        });
        return 0;
    }
    int get(raft_io_snapshot_get* it, raft_io_snapshot_get_cb done) override {
        later([=, this] { Adapter::get(it, done); });
        return 0;
    }
    int transmit(raft_io_send* it, const raft_message* given, raft_io_send_cb done) override {
        if (given->server_id == 0) {  // raft_uv would read the address, which is null
            fprintf(stderr, "libraft sends a message to server 0\n");
            abort();
        }
        // libraft looks at the result of a send only for these messages. A failed one may arrive.
        const bool replicates =
            given->type == RAFT_IO_APPEND_ENTRIES || given->type == RAFT_IO_INSTALL_SNAPSHOT;
        const bool fails = sends_fail_ && replicates && raft_.transfer == nullptr && one_in(64);
        if (fails && one_in(4)) return RAFT_NOCONNECTION;
        if (!fails || one_in(2)) Adapter::transmit(it, given, nullptr);
        if (done != nullptr) later([=] { done(it, fails ? RAFT_NOCONNECTION : 0); });
        return 0;
    }

    // --- Snapshots of the state machine, in each version of raft_fsm ---
    int save(raft_buffer** buffers, unsigned* count) override {
        if (is_slow_ && one_in(8)) return RAFT_BUSY;
        return Adapter::save(fsm_.version == 3 ? &saved_ : buffers, count);
    }
    static int work(raft_io* io, raft_io_async_work* it, raft_io_async_work_cb done) {
        static_cast<Thorough*>(of(io))->later([=] { done(it, it->work(it)); });
        return 0;
    }
    static int finish_snapshot(raft_fsm* fsm, raft_buffer** buffers, unsigned*) {
        auto* self = static_cast<Thorough*>(of(fsm));
        *buffers = self->saved_;
        return self->one_in(16) ? RAFT_BUSY : 0;
    }
    static int free_snapshot(raft_fsm*, raft_buffer** buffers, unsigned*) {
        raft_free((*buffers)->base);
        raft_free(*buffers);
        return 0;
    }

    const bool is_slow_ = one_in(2);
    const bool sends_fail_ = one_in(4);
    const bool reads_at_barriers_ = one_in(2);
    const bool takes_steps_ = one_in(2);  // voters begin as stand-bys, and members end as spares
    const size_t batch_size_ = up_to(16);
    std::vector<raft_buffer> batch_;
    std::vector<std::function<void(bool)>> unsynced_;
    std::deque<Read> reads_;
    std::deque<Change> changes_;
    raft_buffer* saved_ = nullptr;  // between the two halves of an asynchronous snapshot
};

}  // namespace

uint64_t wavetank_learners(void* server) {
    return wt::Events::as<Thorough>(server).members(RAFT_STANDBY);
}
int wavetank_traits() {
    return WT_REPLACES_USELESS_LEADERS | WT_COMPLETES_ORDERS;
}

WT_EXPORT_SERVER(Thorough)
WT_EXPORT_ORDER(Thorough)
WT_EXPORT_ENTRY(Thorough)
