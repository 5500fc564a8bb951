/* Changes a store at random, with both kinds of syncs. After a restart it must be in a state that
 * it had at a sync, and in none before the last one that was reported as durable. */
#include <wavetank/kit.h>

/* Outside the simulated servers, so that it survives their crashes. */
enum { SERVERS_MAX = 8, CHANGES_MAX = 1 << 14 };
static struct memory {
    uint64_t digests[CHANGES_MAX]; /* of the store, by its term, which counts the changes */
    uint64_t durable;              /* term */
} memories[SERVERS_MAX + 1];

typedef struct {
    wt_host* host;
    wt_timers* timers;
    wt_store* store;
    uint64_t terms[2]; /* that the two open tickets cover, by their lowest bit */
} server;

static uint64_t digest_of(const wt_store* store) {
    const wt_stored_snapshot* snapshot = &store->snapshot;
    uint64_t sum = wt_kit_checksum(snapshot->data.data, snapshot->data.size);
    sum += store->vote + store->first * 3 + store->last * 5 + snapshot->index * 7 + snapshot->term;
    sum += wt_store_commit(store) * 11;
    for (uint64_t index = store->first; index <= store->last; ++index) {
        const wt_stored_entry entry = wt_store_entry(store, index);
        sum =
            sum * 31 + entry.term + entry.kind + wt_kit_checksum(entry.data.data, entry.data.size);
    }
    return sum;
}

static void change(server* s) {
    wt_store* store = s->store;
    const uint64_t bits = wt_random(s->host);
    char bytes[3000];
    memset(bytes, (int)(bits >> 8 & 3), sizeof bytes); /* zeros look like lost sectors */
    const wt_bytes data = wt_of(bytes, (bits >> 16) % 3 == 0 ? 0 : (bits >> 20) % sizeof bytes);
    const uint64_t index = store->first + (bits >> 40) % 5;
    wt_store_vote(store, store->term + 1, (uint32_t)(bits >> 32));
    if (bits % 16 == 0) wt_store_truncate(store, index);
    if (bits % 16 == 1) wt_store_reset(store, index);
    if (bits % 16 == 2) wt_store_snapshot(store, index, store->term, data);
    if (bits % 16 == 3 || bits % 16 == 4) wt_store_compact(store, index);
    if (bits % 256 == 5) {
        wt_store_set_commit(store, index);
        wt_kit_require(wt_store_commit(store) == index, "the commit index is not kept");
    }
    if (bits % 16 > 4) wt_store_append(store, store->term, bits >> 60, data);
    wt_kit_require(store->term < CHANGES_MAX, "the scenario is too long for this test");
    memories[s->host->id].digests[store->term] = digest_of(store);
}

static void on_durable(server* s, uint64_t term) {
    struct memory* memory = &memories[s->host->id];
    if (!s->store->journal->failed && term > memory->durable) memory->durable = term;
}

void* wavetank_create(wt_host* host) {
    struct memory* memory = &memories[host->id];
    server* s = calloc(1, sizeof *s);
    s->host = host;
    s->timers = wt_timers_open(host);
    s->store =
        wt_store_open(host, "store", host->id == 1 ? WT_GO_ON_AFTER_ERROR : WT_STOP_ON_ERROR);
    wt_timer_set(s->timers, 0, 0);
    if (s->store->journal->failed) {
        wt_stop(host);
        return s;
    }
    const uint64_t term = s->store->term;
    wt_kit_require(term >= memory->durable, "a durable change is lost");
    wt_kit_require(term == 0 || memory->digests[term] == digest_of(s->store), "the store differs");
    wt_kit_require(wt_file_size(host, "store") < 300000, "the file keeps its garbage");
    return s;
}

/* A blocking sync returns before its time has passed. Only the next event shows that no crash has
 * come in between. */
void wavetank_wake(void* me) {
    server* s = me;
    for (uint64_t durable; wt_timer_due(s->timers, &durable);) {
        on_durable(s, durable);
        if (s->store->journal->failed && wt_random(s->host) % 8 == 0) wt_stop(s->host);
        change(s);
        const uint64_t how = wt_random(s->host) % 8;
        if (how == 0 && wt_journal_sync(s->store->journal) == 0) durable = s->store->term;
        if (how > 4) s->terms[wt_journal_sync_later(s->store->journal) % 2] = s->store->term;
        wt_timer_set(s->timers, durable, 2000000);
    }
}

void wavetank_synced(void* me, uint64_t token) {
    server* s = me;
    (void)token;
    on_durable(s, s->terms[wt_journal_synced(s->store->journal, 0) % 2]);
}

void wavetank_sync_failed(void* me, uint64_t token) {
    (void)token;
    wt_journal_synced(((server*)me)->store->journal, 1);
}

int wavetank_disk_faults(void) {
    return WT_DISK_ERRORS | WT_DISK_DAMAGE;
}

void wavetank_destroy(void* me) {
    server* s = me;
    wt_store_close(s->store);
    wt_timers_close(s->timers);
    free(s);
}

void wavetank_receive(void* me, uint32_t from, wt_bytes message) {
    (void)me, (void)from, (void)message;
}

void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) {
    (void)me, (void)request, (void)command, (void)is_question;
}

/* The scenario expects many syncs. */
void wavetank_look(void* me, wt_state* state) {
    state->term = memories[((server*)me)->host->id].durable;
}
