// libraft of Canonical (Debian: libraft-dev) under Wavetank: its raft_io and raft_fsm on the kit.
#include <bit>
#include <span>
#include <wavetank/kit.hpp>

#include "common.h"

namespace {

// libraft only compares addresses.
std::string address_of(raft_id id) {
    return {static_cast<char>('0' + id)};
}
void add_member(raft_configuration& members, raft_id id, int role) {
    raft_configuration_add(&members, id, address_of(id).c_str(), role);
}

// Each `code` writes or reads, as the coder does.
void code(wt::Coder& coder, raft_buffer& buffer) {
    wt::Bytes bytes = view(buffer);
    coder(bytes);
    if (coder.reads()) buffer = copy_of(bytes);
}
void code(wt::Coder& coder, raft_configuration& members, raft_index& index, raft_buffer& state) {
    unsigned count = members.n;
    coder(count, index);
    for (unsigned i = 0; i < count; ++i) {
        raft_server member = coder.reads() ? raft_server{} : members.servers[i];
        coder(member.id, member.role);
        if (coder.reads()) add_member(members, member.id, member.role);
    }
    code(coder, state);
}
void code(wt::Coder& coder, raft_append_entries& a) {
    coder(a.term, a.prev_log_index, a.prev_log_term, a.leader_commit, a.n_entries);
    if (coder.reads() && a.n_entries > 0) a.entries = allocate<raft_entry>(a.n_entries);
    for (raft_entry& entry : std::span(a.entries, a.n_entries)) {
        coder(entry.term, entry.type);
        code(coder, entry.buf);
        if (coder.reads()) entry.batch = entry.buf.base;
    }
}
void code(wt::Coder& coder, raft_message& m) {
    coder(m.type);
    if (m.type == RAFT_IO_APPEND_ENTRIES) {
        code(coder, m.append_entries);
    } else if (auto& a = m.append_entries_result; m.type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        coder(a.term, a.rejected, a.last_log_index);
    } else if (auto& v = m.request_vote; m.type == RAFT_IO_REQUEST_VOTE) {
        coder(v.term, v.candidate_id, v.last_log_index, v.last_log_term);
        coder(v.disrupt_leader, v.pre_vote);
    } else if (auto& r = m.request_vote_result; m.type == RAFT_IO_REQUEST_VOTE_RESULT) {
        coder(r.term, r.vote_granted, r.pre_vote);
    } else if (auto& s = m.install_snapshot; m.type == RAFT_IO_INSTALL_SNAPSHOT) {
        coder(s.term, s.last_index, s.last_term);
        code(coder, s.conf, s.conf_index, s.data);
    } else {
        coder(m.timeout_now.term, m.timeout_now.last_log_index, m.timeout_now.last_log_term);
    }
}

class Adapter : public wt::Server {
 public:
    explicit Adapter(wt_host* its_host) : Server(its_host) {
        raft_heap_set(&zeroed_heap);
        if (store_->term == 0 && host->id <= host->servers) write_first_members();
        raft_init(&raft_, &io_, &fsm_, host->id, address_of(host->id).c_str());
        raft_set_election_timeout(&raft_, host->election_timeout_min / kMillisecond + 1);
        raft_set_heartbeat_timeout(&raft_, host->heartbeat_interval / kMillisecond + 1);
        raft_set_snapshot_threshold(&raft_, threshold_);
        raft_set_snapshot_trailing(&raft_, 10);  // few, so that slow followers need snapshots
        raft_set_pre_vote(&raft_, true);
        raft_start(&raft_);
    }
    void after_event() override {
        if (raft_state(&raft_) != RAFT_UNAVAILABLE) return;
        if (store_.failed()) return wt_stop(host);
        // Mostly because a leader wants to replace a committed entry.
        fprintf(stderr, "libraft refuses to go on (RAFT_UNAVAILABLE): %s\n", raft_errmsg(&raft_));
        abort();
    }
    void receive(uint32_t from, wt::Bytes bytes) override {
        const std::string address = address_of(from);
        raft_message message = {0, from, address.c_str(), {.install_snapshot = {}}};
        wt::Coder reader(bytes);
        code(reader, message);
        receive_(&io_, &message);
    }
    void request(uint64_t request, wt::Bytes command, bool) override {
        const raft_buffer copy = copy_of(command);
        if (raft_apply(&raft_, &applies_.emplace_back(), &copy, 1, nullptr) == 0) return;
        raft_free(copy.base);
        wt_refuse(host, request, leader());
    }
    void order(uint64_t request, int what, uint32_t who) {
        Order& order = orders_.emplace_back(Order{this, request, who});
        order.change.data = order.transfer.data = &order;
        if (begin(order, what) != 0) wt_refuse(host, request, leader());
    }
    void look(wt_state& state) override { show_state(raft_, state); }
    wt_entry entry(uint64_t index) const { return entry_of(raft_, index); }

 protected:
    // --- Orders. Without success, their outcome is not known, so they get no answer. ---
    struct Order {
        Adapter* adapter;
        uint64_t request;
        uint32_t who;
        raft_change change = {};
        struct raft_transfer transfer = {};
    };
    int begin(Order& order, int what) {
        if (what == WT_TRANSFER)
            return raft_transfer(&raft_, &order.transfer, order.who, handed_on);
        if (what == WT_REMOVE) return raft_remove(&raft_, &order.change, order.who, changed);
        if (what == WT_SNAPSHOT) {  // libraft only takes one when an entry is applied
            snapshot_order_ = order.request;
            raft_set_snapshot_threshold(&raft_, 1);
            return 0;
        }
        const std::string address = address_of(order.who);
        const int error = raft_add(&raft_, &order.change, order.who, address.c_str(), added);
        return error == RAFT_DUPLICATEID ? promote(order) : error;
    }
    static int promote(Order& order) {
        return raft_assign(&order.adapter->raft_, &order.change, order.who, RAFT_VOTER, changed);
    }
    static void added(raft_change* change, int error) {
        if (error == 0) promote(*static_cast<Order*>(change->data));
    }
    static void changed(raft_change* change, int error) {
        const Order& order = *static_cast<Order*>(change->data);
        if (error == 0) order.adapter->order_is_done(order.request);
    }
    static void handed_on(struct raft_transfer* transfer) {
        const Order& order = *static_cast<Order*>(transfer->data);
        if (order.adapter->leader() == order.who) order.adapter->order_is_done(order.request);
    }
    uint32_t leader() {
        raft_id id = 0;
        const char* address = nullptr;
        raft_leader(&raft_, &id, &address);
        return id;
    }

    // --- Disk. After an error nothing more is written; libraft's raft_uv would go on. ---
    int status() const { return store_.failed() ? RAFT_IOERR : 0; }
    virtual void sync_later(std::function<void(bool)> done) { store_.sync_later(std::move(done)); }
    void write_first_members() {
        raft_configuration members{};
        raft_buffer entry{};
        for (raft_id id = 1; id <= host->servers; ++id) add_member(members, id, RAFT_VOTER);
        raft_configuration_encode(&members, &entry);
        store_.append(1, RAFT_CHANGE, view(entry));
        set_term(1);
    }
    int load(raft_term* term, raft_id* vote, raft_snapshot** snapshot, raft_index* first,
             raft_entry** entries, size_t* count) {
        *term = store_->term;
        *vote = store_->vote;
        *snapshot = read_snapshot();
        *first = store_->first;
        *count = store_->last + 1 - *first;
        *entries = *count > 0 ? allocate<raft_entry>(*count) : nullptr;
        for (size_t i = 0; i < *count; ++i) {
            const auto [its_term, kind, data] = store_.entry(*first + i);
            (*entries)[i] = {its_term, uint16_t(kind), copy_of(wt::view(data)), nullptr};
        }
        return status();
    }
    int set_term(raft_term term) { return save_vote(term, 0); }
    int set_vote(raft_id vote) { return save_vote(store_->term, vote); }
    int save_vote(raft_term term, raft_id vote) {
        store_.vote(term, vote);
        return store_.sync() ? 0 : RAFT_IOERR;
    }
    int append(raft_io_append* it, const raft_entry* entries, unsigned n, raft_io_append_cb done) {
        if (store_.failed()) return RAFT_IOERR;
        for (const auto& each : std::span(entries, n))
            store_.append(each.term, each.type, view(each.buf));
        sync_later([=, this](bool) { done(it, status()); });
        return 0;
    }
    int truncate(raft_index index) {
        store_.truncate(index);
        return status();
    }
    virtual int put(unsigned trailing, raft_io_snapshot_put* it, const raft_snapshot* given,
                    raft_io_snapshot_put_cb done) {
        if (store_.failed()) return RAFT_IOERR;
        raft_snapshot snapshot = *given;
        wt::Coder writer;
        code(writer, snapshot.configuration, snapshot.configuration_index, *snapshot.bufs);
        store_.snapshot(snapshot.index, snapshot.term, writer.written());
        if (trailing == 0) store_.reset(snapshot.index + 1);  // it comes from the leader
        if (snapshot.index > trailing) store_.compact(snapshot.index - trailing + 1);
        sync_later([=, this](bool durable) {
            if (durable && snapshot_order_ != 0) order_is_done(std::exchange(snapshot_order_, 0));
            done(it, status());
        });
        return 0;
    }
    virtual int get(raft_io_snapshot_get* it, raft_io_snapshot_get_cb done) {
        defer([=, this] {
            done(it, read_snapshot(), store_->snapshot.index > 0 ? 0 : RAFT_NOTFOUND);
        });
        return 0;
    }
    raft_snapshot* read_snapshot() {
        const auto [index, term, data] = store_->snapshot;
        if (index == 0) return nullptr;
        auto* snapshot = allocate<raft_snapshot>(1);
        *snapshot = {index, term, {}, 0, allocate<raft_buffer>(1), 1};
        wt::Coder reader(wt::view(data));
        code(reader, snapshot->configuration, snapshot->configuration_index, *snapshot->bufs);
        return snapshot;
    }

    // --- Time, network and state machine ---
    int start(unsigned millis, raft_io_tick_cb tick, raft_io_recv_cb receive) {
        receive_ = receive;
        after(millis * kMillisecond, [=, this] {
            start(millis, tick, receive);
            tick(&io_);
        });
        return 0;
    }
    raft_time time() { return wt_now(host) / kMillisecond; }
    int random(int min, int max) {
        return min + static_cast<int>(wt_random(host) % (max - min + 1));
    }
    virtual int transmit(raft_io_send* it, const raft_message* given, raft_io_send_cb done) {
        raft_message message = *given;
        wt::Coder writer;
        code(writer, message);
        // Server 0 is libraft's leader if it knows none: see README.md.
        if (message.server_id != 0) send(message.server_id, writer.written());
        if (done != nullptr) defer([=] { done(it, 0); });
        return 0;
    }
    int execute(const raft_buffer* command, void** result) {
        apply(raft_.last_applied + 1, view(*command));
        *result = nullptr;
        return 0;
    }
    virtual int save(raft_buffer** buffers, unsigned* count) {
        *count = 1;
        *buffers = allocate<raft_buffer>(1);
        **buffers = copy_of(wt::pack(raft_.last_applied, wt::view(wt_save(host))));
        raft_set_snapshot_threshold(&raft_, threshold_);
        return 0;
    }
    int restore(raft_buffer* saved) {
        uint64_t index = 0;
        wt::Bytes state;
        wt::unpack(view(*saved), index, state);
        wt_load(host, index, state.data(), state.size());
        raft_free(saved->base);
        return 0;
    }

    static Adapter* of(raft_io* io) { return static_cast<Adapter*>(io->impl); }
    static Adapter* of(raft_fsm* fsm) { return static_cast<Adapter*>(fsm->data); }
    template <auto kMethod, class Owner, class... Arguments>
    static auto method(Owner* owner, Arguments... arguments)
        -> std::invoke_result_t<decltype(kMethod), Adapter*, Arguments...> {
        return (of(owner)->*kMethod)(arguments...);
    }
    raft_io io_ = {.version = 1,
                   .impl = this,
                   .init = [](raft_io*, raft_id, const char*) { return 0; },
                   .load = method<&Adapter::load>,
                   .start = method<&Adapter::start>,
                   .set_term = method<&Adapter::set_term>,
                   .set_vote = method<&Adapter::set_vote>,
                   .send = method<&Adapter::transmit>,
                   .append = method<&Adapter::append>,
                   .truncate = method<&Adapter::truncate>,
                   .snapshot_put = method<&Adapter::put>,
                   .snapshot_get = method<&Adapter::get>,
                   .time = method<&Adapter::time>,
                   .random = method<&Adapter::random>};
    raft_fsm fsm_ = {.version = 1,
                     .data = this,
                     .apply = method<&Adapter::execute>,
                     .snapshot = method<&Adapter::save>,
                     .restore = method<&Adapter::restore>};
    struct raft raft_ = {};
    raft_io_recv_cb receive_ = nullptr;
    wt::Store store_{*this, "journal", WT_GO_ON_AFTER_ERROR};
    unsigned threshold_ = host->snapshot_entries == 0 ? 1U << 30 : host->snapshot_entries;
    std::deque<struct raft_apply> applies_;
    std::deque<Order> orders_;
    uint64_t snapshot_order_ = 0;
};

}  // namespace

// The numbers at the beginning of each message, in the order of `code`.
void wavetank_describe(void*, wt_bytes message, char* text, size_t size) {
    static const char* const kForms[] = {
        "AppendEntries{term:% prev_log_index:% prev_log_term:% leader_commit:% entries:%}",
        "AppendEntriesResult{term:% rejected:% last_log_index:%}",
        "RequestVote{term:% candidate:% last_index:% last_term:% disrupt_leader:% pre_vote:%}",
        "RequestVoteResult{term:% vote_granted:%}",
        "InstallSnapshot{term:% last_index:% last_term:%}",
        "TimeoutNow{term:% last_index:% last_term:%}"};
    std::string words;
    for (const char c : wt::Bytes(kForms[wt_take(&message) - RAFT_IO_APPEND_ENTRIES])) {
        words += c == '%' ? std::to_string(wt_take(&message)) : std::string{c};
    }
    words.copy(text, size - 1);
}

#ifndef LIBRAFT_THOROUGH  // thorough.cc has its own exports
WT_EXPORT_SERVER(Adapter)
WT_EXPORT_ORDER(Adapter)
#ifndef LIBRAFT_HIDES_ITS_LOG
WT_EXPORT_ENTRY(Adapter)
#endif
#endif
