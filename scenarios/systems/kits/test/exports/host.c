/* Calls each export of lib.rs as the header declares it. With an argument, it sends that message to
 * the second start of the server. */
#undef NDEBUG
#include <assert.h>
#include <stdio.h>
#include <wavetank/system.h>

static char logged[200];
static wt_bytes replied;

static void keep_line(wt_host* host, const char* line) {
    assert(host->id == 3);
    snprintf(logged, sizeof logged, "%s", line);
}
static void keep_reply(wt_host* host, uint64_t request, wt_bytes reply) {
    assert(host->id == 3 && request == 6);
    replied = reply;
}
static int same(const char* a, const char* b) {
    return strcmp(a, b) == 0;
}

static void try_events(void* server) {
    const char* orders[] = {"7 TransferLeadership(2)", "7 AddVoter(2)", "7 Remove(2)", "7 Snapshot",
                            "7 AddLearner(2)"};
    wt_operation operation = {WT_READ, {"\1", 1}, {"\2", 1}, {"\3", 1}};
    wavetank_request(server, 5, wt_of("\1\2", 2), 1);
    assert(same(logged, "request 5 [1, 2] true"));
    wavetank_receive(server, 2, wt_of(NULL, 0));
    assert(same(logged, "receive 2 []"));
    wavetank_wake(server);
    assert(same(logged, "wake"));
    wavetank_synced(server, 8);
    assert(same(logged, "synced 8 false"));
    wavetank_sync_failed(server, 9);
    assert(same(logged, "synced 9 true"));
    for (int order = WT_TRANSFER; order <= WT_ADD_LEARNER; ++order) {
        wavetank_order(server, 7, order, 2);
        assert(same(logged, orders[order - 1]));
    }
    wavetank_operation(server, 6, &operation);
    assert(same(logged, "Read { key: [1] }") && replied.data == NULL);
    operation.kind = WT_WRITE;
    wavetank_operation(server, 6, &operation);
    assert(same(logged, "Write { key: [1], value: [2] }") && replied.data != NULL);
    operation.kind = WT_CAS;
    wavetank_operation(server, 6, &operation);
    assert(same(logged, "CompareAndSet { key: [1], expected: [3], value: [2] }"));
}

static void try_reports(void* server) {
    char texts[2][20] = {{0}};
    wt_state state = {0};
    wt_entry entry;
    const wt_check* checks = NULL;
    wavetank_look(server, &state);
    assert(state.term == 1 && state.role == WT_LEADER && state.commit == 3 && state.applied == 4);
    assert(state.last == 5 && state.first == 6 && state.vote == 7 && state.voters == 8);
    assert(state.voters_index == 9 && wavetank_learners(server) == UINT64_C(1) << 40);
    wavetank_entry(server, 4, &entry);
    assert(entry.term == 2 && entry.data.size == 23);
    assert(memcmp(entry.data.data, "the members, as entry 4", 23) == 0);
    wavetank_describe(server, wt_of("a", 1), texts[0], 5);
    wavetank_deadlock(server, texts[1], 20);
    assert(same(texts[0], "1ä") && same(texts[1], "stuck"));
    assert(wavetank_disk_faults() == WT_DISK_DAMAGE && wavetank_traits() == WT_COMPLETES_ORDERS);
    assert(wavetank_unsupported_orders() == WT_NO_LEADER_REMOVAL);
    assert(wavetank_checks(&checks) == 2 && same(checks[0].what, "a"));
    assert(checks[0].missing_because == NULL && same(checks[1].missing_because, "c"));
    assert(checks[0].effect == WT_UNMET && checks[1].effect == WT_VOIDS_FAILURE);
}

int main(int count, char** arguments) {
    wt_host host = {.version = WAVETANK_SYSTEM_VERSION,
                    .id = 3,
                    .reply = keep_reply,
                    .log = keep_line,
                    .run_random = 7};
    if (count > 1 && same(arguments[1], "low version")) --host.version;
    wavetank_destroy(wavetank_create(&host));
    assert(same(logged, "start 3 7"));
    void* server = wavetank_create(&host);
    if (count > 1) wavetank_receive(server, 1, wt_of(arguments[1], strlen(arguments[1])));
    try_events(server);
    try_reports(server);
    wavetank_destroy(server);
    return 0;
}
