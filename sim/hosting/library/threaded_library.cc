// A call returns before its thread has ended, so the thread gets its own copy of all bytes.
#include "sim/hosting/library/threaded_library.h"

#include <fmt/format.h>

#include <cstdlib>

#include "core/system/wavetank_threads.h"
#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/loader/kept_copies.h"
#include "sim/hosting/loader/system_call_trap.h"
#include "sim/world/world.h"

namespace wavetank {
namespace {

using ThreadInput = ThreadedServer::Input;

uintptr_t replacement_with_threads(std::string_view name) {
    return threaded_replacement(name, libc_replacement);
}

uintptr_t replacement_with_linux(std::string_view name) {
    return linux_replacement(name, replacement_with_threads, /*has_threads=*/true);
}

Result<KeptCopy*> free_threaded_copy(const std::string& file) {
    return free_copy_of(file, replacement_with_linux, LibraryCopy::Threads::Simulated);
}

// What the host has as its `server`.
struct ThreadedStart {
    KeptCopy& kept;
    template <class Function>
    Function* exported(const char* name) const {
        return reinterpret_cast<Function*>(kept.copy->exported(name));
    }
    decltype(&wavetank_receive) receive = exported<decltype(wavetank_receive)>("wavetank_receive");
    decltype(&wavetank_request) request = exported<decltype(wavetank_request)>("wavetank_request");
    decltype(&wavetank_operation) operation =
        exported<decltype(wavetank_operation)>("wavetank_operation");
    decltype(&wavetank_order) order = exported<decltype(wavetank_order)>("wavetank_order");
    decltype(&wavetank_entry) entry = exported<decltype(wavetank_entry)>("wavetank_entry");
    std::unique_ptr<ThreadedServer> server = nullptr;
};

ThreadedStart& start_of(void* server) {
    return *static_cast<ThreadedStart*>(server);
}

std::string copy_of(wt_bytes bytes) {
    return bytes.size == 0 ? "" : std::string(static_cast<const char*>(bytes.data), bytes.size);
}
wt_bytes as_bytes(const std::string& text) {
    return {text.data(), text.size()};
}

ThreadedServer::Tell teller_of(World& world, ServerId server) {
    if (!world.tracing()) return nullptr;
    return [&world, server](const std::string& thread, const std::string& words, bool stops) {
        World::TraceLine line{TraceKind::Wake, server, {}};
        if (stops) line.fault = FaultKind::Stall;
        line.gist = thread;
        const SystemCallTrap trap(false);
        world.trace(std::move(line), thread + " " + words);
    };
}

void* start_with_threads(const std::string& file, World& world, LinuxPort& port, wt_host* host) {
    const Result<KeptCopy*> kept = free_threaded_copy(file);
    if (!kept.ok()) {
        // An earlier copy was loaded, so this is a limit of the machine.
        fmt::print(stderr, "cannot load '{}' again: {}\n", file, kept.error().message);
        end_without_memory();
    }
    kept.value()->in_use = true;
    auto* start = new ThreadedStart{*kept.value()};
    const ThreadedServer::Library library{
        .copy = *start->kept.copy,
        .restrictions = start->exported<decltype(wavetank_threads)>("wavetank_threads")(),
        .create = start->exported<decltype(wavetank_create)>("wavetank_create"),
        .look = start->exported<decltype(wavetank_look)>("wavetank_look"),
        .wake = start->exported<decltype(wavetank_wake)>("wavetank_wake"),
        .synced = start->exported<decltype(wavetank_synced)>("wavetank_synced"),
        .sync_failed = start->exported<decltype(wavetank_sync_failed)>("wavetank_sync_failed"),
        .port = port};
    start->server =
        std::make_unique<ThreadedServer>(library, host, teller_of(world, ServerId(host->id)));
    return start;
}

void pass_message(void* server, uint32_t from, wt_bytes message) {
    const ThreadedStart& start = start_of(server);
    start.server->give(ThreadInput::FromPeer, "wavetank_receive",
                       [&start, from, bytes = copy_of(message)](void* own) {
                           start.receive(own, from, as_bytes(bytes));
                       });
}

void pass_request(void* server, uint64_t request, wt_bytes command, int is_question) {
    const ThreadedStart& start = start_of(server);
    start.server->give(ThreadInput::Request, "wavetank_request",
                       [&start, request, is_question, bytes = copy_of(command)](void* own) {
                           start.request(own, request, as_bytes(bytes), is_question);
                       });
}

void pass_operation(void* server, uint64_t request, const wt_operation* it) {
    const ThreadedStart& start = start_of(server);
    start.server->give(
        ThreadInput::Request, "wavetank_operation",
        [&start, request, kind = it->kind, key = copy_of(it->key), value = copy_of(it->value),
         expected = copy_of(it->expected)](void* own) {
            const wt_operation operation{kind, as_bytes(key), as_bytes(value), as_bytes(expected)};
            start.operation(own, request, &operation);
        });
}

void pass_order(void* server, uint64_t request, int order, uint32_t who) {
    const ThreadedStart& start = start_of(server);
    start.server->give(ThreadInput::Order, "wavetank_order",
                       [=, &start](void* own) { start.order(own, request, order, who); });
}

void pass_entry(void* server, uint64_t index, wt_entry* entry) {
    const ThreadedStart& start = start_of(server);
    start.server->look_with([&](void* own) { start.entry(own, index, entry); });
}

uint64_t pass_learners(void* server) {
    const ThreadedStart& start = start_of(server);
    const auto learners = start.exported<decltype(wavetank_learners)>("wavetank_learners");
    uint64_t set = 0;
    start.server->look_with([&](void* own) { set = learners(own); });
    return set;
}

void pass_describe(void* server, wt_bytes message, char* text, std::size_t size) {
    const ThreadedStart& start = start_of(server);
    const auto describe = start.exported<decltype(wavetank_describe)>("wavetank_describe");
    start.server->look_with([&](void* own) { describe(own, message, text, size); });
}

void pass_deadlock(void* server, char* text, std::size_t size) {
    const ThreadedStart& start = start_of(server);
    const auto deadlock = start.exported<decltype(wavetank_deadlock)>("wavetank_deadlock");
    start.server->look_with([&](void* own) { deadlock(own, text, size); });
}

}  // namespace

bool asks_for_threads(const std::string& file) {
    if (const LibraryCopy* copy = kept_copy_of(file))
        return copy->threads() == LibraryCopy::Threads::Simulated;
    return ElfFile(file).exported("wavetank_threads") != nullptr;
}

Result<const LibraryCopy*> any_copy_of(const std::string& file) {
    const Result<KeptCopy*> kept = free_threaded_copy(file);
    if (!kept.ok()) return kept.error();
    return kept.value()->copy.get();
}

void pass_to_threads(const SystemLibrary& library, const std::string& file, World& world,
                     LinuxPort& port, SystemLibrary* start) {
    start->create = [file, &world, &port](wt_host* host) {
        return start_with_threads(file, world, port, host);
    };
    start->destroy = [](void* server) {
        start_of(server).kept.in_use = false;
        delete &start_of(server);
    };
    start->wake = [](void* server) { threaded_server_of(server).wake(); };
    start->look = [](void* server, wt_state* state) { threaded_server_of(server).look(state); };
    start->synced = [](void* it, uint64_t token) {
        threaded_server_of(it).on_synced(token, false);
    };
    start->sync_failed = [](void* it, uint64_t token) {
        threaded_server_of(it).on_synced(token, true);
    };
    if (library.receive != nullptr) start->receive = pass_message;
    if (library.request != nullptr) start->request = pass_request;
    if (library.operation != nullptr) start->operation = pass_operation;
    if (library.order != nullptr) start->order = pass_order;
    if (library.entry != nullptr) start->entry = pass_entry;
    if (library.learners != nullptr) start->learners = pass_learners;
    if (library.describe != nullptr) start->describe = pass_describe;
    if (library.deadlock != nullptr) start->deadlock = pass_deadlock;
    start->unsupported_orders = library.unsupported_orders;
    start->disk_faults = library.disk_faults;
    start->traits = library.traits;
}

ThreadedServer& threaded_server_of(void* server) {
    return *start_of(server).server;
}

}  // namespace wavetank
