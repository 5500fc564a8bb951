// libraft with its own backend, raft_uv: TCP through libuv, and segment files through kernel AIO.
#include <wavetank/threads.h>

#include <csignal>
#include <deque>
#include <functional>
#include <mutex>
#include <string>
#include <thread>

#include "common.h"
extern "C" {
#include <raft/uv.h>
}

namespace {

wt_host* host;
uv_loop_t loop;
raft_uv_transport transport;
raft_io io;
struct raft server;

// Only the loop's thread may call libraft.
uv_async_t has_jobs;
std::mutex jobs_mutex;
std::deque<std::function<void()>> jobs;

void post(std::function<void()> job) {
    const std::lock_guard lock(jobs_mutex);
    jobs.push_back(std::move(job));
    uv_async_send(&has_jobs);
}
void run_jobs(uv_async_t*) {
    std::unique_lock lock(jobs_mutex);
    const auto all = std::exchange(jobs, {});
    lock.unlock();
    for (const auto& job : all) job();
}

void check(int error, const char* words) {
    if (error == 0) return;
    fprintf(stderr, "fatal error: libraft: %s: %s\n", raft_strerror(error), words);
    abort();
}
std::string address_of(raft_id id) {
    return "10.0.0." + std::to_string(id) + ":9000";
}

// raft_uv needs entries whose size is a multiple of 8. The last byte counts the added ones.
raft_buffer padded(wt::Bytes command) {
    const std::size_t added = 8 - command.size() % 8;
    return copy_of(std::string(command).append(added, static_cast<char>(added)));
}
int execute(raft_fsm*, const raft_buffer* entry, void** result) {
    const wt::Bytes bytes = view(*entry);
    wt_reply(host, wt_request_of(bytes.data()),
             wt_apply(host, server.last_applied + 1, bytes.data(), bytes.size() - bytes.back()));
    *result = nullptr;
    return 0;
}
int save(raft_fsm*, raft_buffer** buffers, unsigned* count) {
    *count = 1;
    *buffers = allocate<raft_buffer>(1);
    **buffers = copy_of(wt::pack(server.last_applied, wt::view(wt_save(host))));
    return 0;
}
int restore(raft_fsm*, raft_buffer* saved) {
    uint64_t index = 0;
    wt::Bytes state;
    wt::unpack(view(*saved), index, state);
    wt_load(host, index, state.data(), state.size());
    raft_free(saved->base);
    return 0;
}
raft_fsm machine = {.version = 1, .apply = execute, .snapshot = save, .restore = restore};

void start() {
    const auto millis = [](int64_t nanos) {
        return static_cast<unsigned>(nanos / kMillisecond + 1);
    };
    check(raft_uv_tcp_init(&transport, &loop), transport.errmsg);
    check(raft_uv_init(&io, &loop, "/data", &transport), io.errmsg);
    check(raft_init(&server, &io, &machine, host->id, address_of(host->id).c_str()), server.errmsg);
    raft_uv_set_segment_size(
        &io, 4096 << wt_random(host) % 6);  // small, so that it often needs a new one
    raft_uv_set_connect_retry_delay(&io, millis(host->heartbeat_interval));
    raft_set_election_timeout(&server, millis(host->election_timeout_min));
    raft_set_heartbeat_timeout(&server, millis(host->heartbeat_interval));
    raft_set_install_snapshot_timeout(&server, millis(4 * host->election_timeout_max));
    raft_set_snapshot_threshold(&server,
                                host->snapshot_entries == 0 ? 1U << 30 : host->snapshot_entries);
    raft_set_snapshot_trailing(&server, 10);
    raft_set_pre_vote(&server, true);
    raft_configuration members{};
    for (raft_id id = 1; id <= host->servers; ++id)
        raft_configuration_add(&members, id, address_of(id).c_str(), RAFT_VOTER);
    const int error = raft_bootstrap(&server, &members);
    check(error == RAFT_CANTBOOTSTRAP ? 0 : error, server.errmsg);
    check(raft_start(&server), server.errmsg);
}

}  // namespace

int wavetank_threads() {
    return 0;
}

void* wavetank_create(wt_host* its_host) {
    host = its_host;
    std::signal(SIGPIPE, SIG_IGN);  // as each program with libuv must
    raft_heap_set(&zeroed_heap);
    uv_loop_init(&loop);
    uv_async_init(&loop, &has_jobs, run_jobs);
    start();
    std::thread([] { uv_run(&loop, UV_RUN_DEFAULT); }).detach();
    return &server;
}

void wavetank_request(void*, uint64_t request, wt_bytes command, int) {
    post([request, copy = padded(wt::view(command))] {
        auto* call = allocate<struct raft_apply>(1);
        if (raft_apply(&server, call, &copy, 1,
                       [](struct raft_apply* done, int, void*) { raft_free(done); }) == 0)
            return;
        raft_free(call);
        raft_free(copy.base);
        raft_id leader = 0;
        const char* address = nullptr;
        raft_leader(&server, &leader, &address);
        wt_refuse(host, request, leader);
    });
}

void wavetank_look(void*, wt_state* state) {
    show_state(server, *state);
}

void wavetank_entry(void*, uint64_t index, wt_entry* entry) {
    *entry = entry_of(server, index);
}
