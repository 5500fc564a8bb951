// Connects raft.hpp to Wavetank (docs/kits.md in the manual).
#include <wavetank/system.h>
#include <wavetank/threads.h>

#include <thread>

#include "raft.hpp"

namespace {

raft::Config config_of(wt_host* host) {
    std::vector<raft::Tcp::endpoint> addresses;
    for (uint32_t id = 1; id <= host->servers; ++id) {
        addresses.emplace_back(boost::asio::ip::address_v4::loopback(), 7000 + id);
    }
    return {.id = host->id,
            .addresses = addresses,
            .folder = "raft",
            .heartbeat = std::chrono::nanoseconds(host->heartbeat_interval),
            .election_min = std::chrono::nanoseconds(host->election_timeout_min),
            .election_max = std::chrono::nanoseconds(host->election_timeout_max),
            .on_disk_error = [host] { wt_stop(host); },
            .apply =
                [host](uint64_t index, const std::string& command) {
                    const wt_bytes reply = wt_apply(host, index, command.data(), command.size());
                    wt_reply(host, wt_request_of(command.data()), reply);
                }};
}

// Each start of a server has its own globals.
wt_host* its_host;
boost::asio::io_context io;
std::optional<raft::Raft> server;

}  // namespace

int wavetank_threads() {
    return 0;
}

int wavetank_disk_faults() {
    return WT_DISK_ERRORS;
}

void* wavetank_create(wt_host* host) {
    server.emplace(io, config_of(its_host = host));
    std::thread([] { io.run(); }).detach();
    return &server;
}

// `apply` answers the client.
void wavetank_request(void*, uint64_t request, wt_bytes command, int /*is_read*/) {
    server->propose({static_cast<const char*>(command.data), command.size},
                    [request](uint64_t leader) { wt_refuse(its_host, request, leader); });
}

void wavetank_look(void*, wt_state* state) {
    const raft::Status it = server->status();
    state->term = it.term;
    state->vote = it.vote;
    state->role = static_cast<uint32_t>(it.role);  // WT_FOLLOWER, WT_CANDIDATE or WT_LEADER
    state->commit = state->applied = it.commit;
    state->last = it.last;
}

// These two are optional. With the entries, Wavetank compares the logs.
void wavetank_entry(void*, uint64_t index, wt_entry* entry) {
    static raft::Entry shown;  // its data must outlive this call
    shown = server->entry(index);
    *entry = {shown.term, wt_of(shown.command.data(), shown.command.size())};
}

// It gets the data of a connection from a write on, which may be cut off.
void wavetank_describe(void*, wt_bytes written, char* text, size_t size) {
    std::string_view bytes(static_cast<const char*>(written.data), written.size);
    if (const std::optional<raft::Message> it = raft::take_message(bytes)) {
        std::snprintf(text, size, "%s{term:%lu index:%lu entries:%zu}", raft::kKinds[it->kind],
                      it->term, it->index, it->entries.size());
    }
}
