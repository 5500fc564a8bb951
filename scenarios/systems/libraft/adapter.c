/* libraft of Canonical (Debian: libraft-dev) under Wavetank: its interfaces raft_io and raft_fsm,
 * carried out with the host's functions. */
#include "adapter.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static server* of_io(const struct raft_io* io) {
    return io->impl;
}

/* ---- Callbacks ---- */

static job* copy_of(const job* j) {
    job* copy = malloc(sizeof *copy);
    *copy = *j;
    return copy;
}
void later(job j) {
    job* copy = copy_of(&j);
    *j.s->last_job = copy;
    j.s->last_job = &copy->next;
}
void after_sync(job j) {
    wt_sync_later(j.s->host, (uint64_t)(uintptr_t)copy_of(&j));
}

/* To be called at the end of every call of the host. */
static void finish(server* s) {
    while (s->first_job != NULL) {
        job* j = s->first_job;
        s->first_job = j->next;
        if (s->first_job == NULL) s->last_job = &s->first_job;
        j->run(j);
        free(j);
    }
    if (raft_state(&s->raft) == RAFT_UNAVAILABLE && s->disk_failed) {
        wt_stop(s->host);
    } else if (raft_state(&s->raft) == RAFT_UNAVAILABLE) {
        /* Mostly because a leader wants to replace a committed entry. */
        fprintf(stderr, "libraft refuses to go on (RAFT_UNAVAILABLE): %s\n", raft_errmsg(&s->raft));
        abort();
    }
}

void wavetank_synced(void* me, uint64_t token) {
    job* j = (job*)(uintptr_t)token;
    j->run(j);
    free(j);
    finish(me);
}

void wavetank_sync_failed(void* me, uint64_t token) {
    ((server*)me)->disk_failed = true;
    wavetank_synced(me, token);
}

int wavetank_disk_faults(void) {
    return WT_DISK_ERRORS;
}

/* ---- Network ---- */

/* An entry in a message; then follow its bytes. */
typedef struct {
    uint64_t term, type, size;
} head;

/* The fields of a message, because its structs contain addresses and gaps. Then follow the entries
 * or the snapshot. */
typedef struct {
    uint64_t type, term, a, b, c, count;
} wire;

static wire packed(const struct raft_message* m) {
    wire w = {.type = m->type};
    if (m->type == RAFT_IO_REQUEST_VOTE) {
        const struct raft_request_vote* v = &m->request_vote;
        w.term = v->term, w.a = v->candidate_id, w.b = v->last_log_index, w.c = v->last_log_term;
        w.count = v->disrupt_leader * 2U + v->pre_vote;
    } else if (m->type == RAFT_IO_REQUEST_VOTE_RESULT) {
        const struct raft_request_vote_result* v = &m->request_vote_result;
        w.term = v->term, w.a = v->vote_granted, w.b = (uint64_t)v->pre_vote;
    } else if (m->type == RAFT_IO_APPEND_ENTRIES) {
        const struct raft_append_entries* a = &m->append_entries;
        w.term = a->term, w.a = a->prev_log_index, w.b = a->prev_log_term, w.c = a->leader_commit;
        w.count = a->n_entries;
    } else if (m->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        const struct raft_append_entries_result* r = &m->append_entries_result;
        w.term = r->term, w.a = r->rejected, w.b = r->last_log_index;
    } else if (m->type == RAFT_IO_INSTALL_SNAPSHOT) {
        w.term = m->install_snapshot.term;
    } else if (m->type == RAFT_IO_TIMEOUT_NOW) {
        const struct raft_timeout_now* t = &m->timeout_now;
        w.term = t->term, w.a = t->last_log_index, w.b = t->last_log_term;
    }
    return w;
}

static struct raft_message unpacked(const wire* w) {
    struct raft_message m = {.type = (unsigned short)w->type};
    if (w->type == RAFT_IO_REQUEST_VOTE) {
        m.request_vote =
            (struct raft_request_vote){w->term, w->a, w->b, w->c, w->count & 2, w->count & 1};
    } else if (w->type == RAFT_IO_REQUEST_VOTE_RESULT) {
        m.request_vote_result =
            (struct raft_request_vote_result){w->term, w->a, (raft_tribool)w->b};
    } else if (w->type == RAFT_IO_APPEND_ENTRIES) {
        m.append_entries =
            (struct raft_append_entries){w->term, w->a, w->b, w->c, NULL, (unsigned)w->count};
    } else if (w->type == RAFT_IO_APPEND_ENTRIES_RESULT) {
        m.append_entries_result = (struct raft_append_entries_result){w->term, w->a, w->b};
    } else if (w->type == RAFT_IO_TIMEOUT_NOW) {
        m.timeout_now = (struct raft_timeout_now){w->term, w->a, w->b};
    }
    return m;
}

/* Both return bytes for free(). */
static wt_bytes pack_entries(const struct raft_append_entries* a) {
    size_t size = 0;
    for (unsigned i = 0; i < a->n_entries; ++i) size += sizeof(head) + a->entries[i].buf.len;
    char *all = malloc(size + 1), *end = all;
    for (unsigned i = 0; i < a->n_entries; ++i) {
        const struct raft_entry* e = &a->entries[i];
        const head h = {e->term, e->type, e->buf.len};
        memcpy(end, &h, sizeof h);
        memcpy(end + sizeof h, e->buf.base, h.size);
        end += sizeof h + h.size;
    }
    return wt_of(all, size);
}
static wt_bytes pack_install(const struct raft_install_snapshot* i) {
    struct raft_buffer data = i->data;
    const struct raft_snapshot snapshot = {i->last_index, i->last_term, i->conf,
                                           i->conf_index, &data,        1};
    return pack_snapshot(&snapshot);
}

static void sent(job* j) {
    if (j->callback.sent != NULL) j->callback.sent(j->request, 0);
}
static int io_send(struct raft_io* io, struct raft_io_send* request, const struct raft_message* m,
                   raft_io_send_cb done) {
    server* s = of_io(io);
    const wire w = packed(m);
    wt_bytes rest = wt_of(NULL, 0);
    if (m->type == RAFT_IO_APPEND_ENTRIES) rest = pack_entries(&m->append_entries);
    if (m->type == RAFT_IO_INSTALL_SNAPSHOT) rest = pack_install(&m->install_snapshot);
    char* all = malloc(sizeof w + rest.size);
    memcpy(all, &w, sizeof w);
    if (rest.size > 0) memcpy(all + sizeof w, rest.data, rest.size);
    /* Server 0 is libraft's leader if it knows none: see docs/bugs-found.md. */
    if (m->server_id != 0) wt_send(s->host, (uint32_t)m->server_id, all, sizeof w + rest.size);
    free((void*)rest.data);
    free(all);
    later((job){.run = sent, .s = s, .request = request, .callback.sent = done});
    return 0;
}

/* libraft frees the entries of a message as one batch. */
static struct raft_entry* entries_of(const char* from, const char* end, unsigned count) {
    struct raft_entry* entries = raft_malloc(count * sizeof *entries);
    char* batch = raft_malloc((size_t)(end - from));
    memcpy(batch, from, (size_t)(end - from));
    char* at = batch;
    for (unsigned i = 0; i < count; ++i) {
        head h;
        memcpy(&h, at, sizeof h);
        at += sizeof h;
        entries[i] = (struct raft_entry){h.term, (unsigned short)h.type, {at, h.size}, batch};
        at += h.size;
    }
    return entries;
}

/* ---- Time, chance and state machine ---- */

static int io_init(struct raft_io* io, raft_id id, const char* address) {
    (void)io, (void)id, (void)address;
    return 0;
}
static void io_close(struct raft_io* io, raft_io_close_cb done) {
    done(io);
}
static int io_start(struct raft_io* io, unsigned every, raft_io_tick_cb tick,
                    raft_io_recv_cb receive) {
    server* s = of_io(io);
    s->tick = tick;
    s->receive = receive;
    s->tick_every = every * INT64_C(1000000);
    wt_wake_at(s->host, wt_now(s->host) + s->tick_every);
    return 0;
}
static raft_time io_time(struct raft_io* io) {
    return (raft_time)(wt_now(of_io(io)->host) / 1000000);
}
static int io_random(struct raft_io* io, int min, int max) {
    return min + (int)(wt_random(of_io(io)->host) % (uint64_t)(max - min + 1));
}

static void set_snapshot_threshold(server* s) {
    const uint64_t entries = s->host->snapshot_entries;
    raft_set_snapshot_threshold(&s->raft, entries == 0 ? 1U << 30 : (unsigned)entries);
}

static int fsm_apply(struct raft_fsm* fsm, const struct raft_buffer* command, void** result) {
    server* s = fsm->data;
    *result = NULL;
    wt_reply(s->host, wt_request_of(command->base),
             wt_apply(s->host, s->raft.last_applied + 1, command->base, command->len));
    return 0;
}
static void applied(struct raft_apply* request, int status, void* result) {
    (void)status, (void)result; /* already answered, or the outcome is not known */
    free(request);
}

/* A saved state begins with the index that it belongs to. */
static int fsm_snapshot(struct raft_fsm* fsm, struct raft_buffer** buffers, unsigned* count) {
    server* s = fsm->data;
    const wt_bytes state = wt_save(s->host);
    const uint64_t index = s->raft.last_applied;
    struct raft_buffer* buffer = raft_malloc(sizeof *buffer);
    buffer->len = sizeof index + state.size;
    buffer->base = raft_malloc(buffer->len);
    memcpy(buffer->base, &index, sizeof index);
    memcpy((char*)buffer->base + sizeof index, state.data, state.size);
    *buffers = buffer;
    *count = 1;
    set_snapshot_threshold(s);
    return 0;
}
static int fsm_restore(struct raft_fsm* fsm, struct raft_buffer* saved) {
    uint64_t index;
    memcpy(&index, saved->base, sizeof index);
    wt_load(((server*)fsm->data)->host, index, (char*)saved->base + sizeof index,
            saved->len - sizeof index);
    raft_free(saved->base);
    return 0;
}

/* ---- What Wavetank calls ---- */

/* libraft writes some bytes that it has never set, for example at the end of a configuration. They
 * would differ between servers and runs. */
static void* zeroed(void* data, size_t size) {
    (void)data;
    return calloc(1, size);
}
static void* zeroed_array(void* data, size_t count, size_t size) {
    (void)data;
    return calloc(count, size);
}
static void* resized(void* data, void* old, size_t size) {
    (void)data;
    return realloc(old, size);
}
static void freed(void* data, void* old) {
    (void)data;
    free(old);
}
static struct raft_heap heap = {
    .malloc = zeroed, .free = freed, .calloc = zeroed_array, .realloc = resized};

void* wavetank_create(wt_host* host) {
    if (host->version < WAVETANK_SYSTEM_VERSION) return NULL;
    raft_heap_set(&heap);
    server* s = calloc(1, sizeof *s);
    s->host = host;
    s->last_job = &s->first_job;
    s->io = (struct raft_io){.version = 1, .impl = s, .init = io_init, .close = io_close};
    s->io.start = io_start, s->io.send = io_send, s->io.time = io_time, s->io.random = io_random;
    use_disk(s);
    s->fsm = (struct raft_fsm){.version = 1, .data = s, .apply = fsm_apply};
    s->fsm.snapshot = fsm_snapshot, s->fsm.restore = fsm_restore;
    snprintf(s->address, sizeof s->address, "%u", host->id);
    if (raft_init(&s->raft, &s->io, &s->fsm, host->id, s->address) != 0) return NULL;
    raft_set_election_timeout(&s->raft, (unsigned)(host->election_timeout_min / 1000000) + 1);
    raft_set_heartbeat_timeout(&s->raft, (unsigned)(host->heartbeat_interval / 1000000) + 1);
    set_snapshot_threshold(s);
    raft_set_snapshot_trailing(&s->raft, 10); /* few, so that slow followers need snapshots */
    raft_set_pre_vote(&s->raft, true);
    if (raft_start(&s->raft) != 0) {
        wt_log(host, s->raft.errmsg);
        if (s->disk_failed) wt_stop(host);
        return NULL;
    }
    finish(s);
    return s;
}

void wavetank_wake(void* me) {
    server* s = me;
    wt_wake_at(s->host, wt_now(s->host) + s->tick_every);
    s->tick(&s->io);
    finish(s);
}

void wavetank_receive(void* me, uint32_t from, wt_bytes bytes) {
    server* s = me;
    wire w;
    memcpy(&w, bytes.data, sizeof w);
    struct raft_message m = unpacked(&w);
    char address[12];
    snprintf(address, sizeof address, "%u", from);
    m.server_id = from;
    m.server_address = address;
    if (m.type == RAFT_IO_APPEND_ENTRIES && w.count > 0) {
        const char* data = bytes.data;
        m.append_entries.entries =
            entries_of(data + sizeof w, data + bytes.size, (unsigned)w.count);
    }
    if (m.type == RAFT_IO_INSTALL_SNAPSHOT) {
        const struct raft_snapshot got =
            unpack_snapshot((const char*)bytes.data + sizeof w, bytes.size - sizeof w);
        m.install_snapshot = (struct raft_install_snapshot){
            w.term, got.index, got.term, got.configuration, got.configuration_index, got.bufs[0]};
        raft_free(got.bufs);
    }
    s->receive(&s->io, &m);
    finish(s);
}

static void refuse(server* s, uint64_t request) {
    raft_id leader = 0;
    const char* address;
    raft_leader(&s->raft, &leader, &address);
    wt_refuse(s->host, request, (uint32_t)leader);
}

void wavetank_request(void* me, uint64_t request, wt_bytes command, int is_question) {
    server* s = me;
    (void)is_question; /* 0.15 has no reads without an entry */
    struct raft_buffer buffer = {raft_malloc(command.size), command.size};
    struct raft_apply* apply = calloc(1, sizeof *apply);
    memcpy(buffer.base, command.data, command.size);
    if (raft_apply(&s->raft, apply, &buffer, 1, applied) != 0) {
        refuse(s, request);
        raft_free(buffer.base);
        free(apply);
    }
    finish(s);
}

/* ---- Orders ---- */

typedef struct {
    struct raft_change change;
    struct raft_transfer transfer;
    server* s;
    uint64_t request;
    uint32_t who;
} order;

static void changed(struct raft_change* change, int status) {
    order* o = change->data;
    if (status == 0) wt_reply(o->s->host, o->request, wt_of(NULL, 0));
    free(o); /* without success, the outcome is not known */
}
static int promote(order* o) {
    return raft_assign(&o->s->raft, &o->change, o->who, RAFT_VOTER, changed);
}
static void added(struct raft_change* change, int status) {
    if (status != 0 || promote(change->data) != 0) free(change->data);
}
static void transferred(struct raft_transfer* transfer) {
    order* o = transfer->data;
    raft_id leader = 0;
    const char* address;
    raft_leader(&o->s->raft, &leader, &address);
    if (leader == o->who) wt_reply(o->s->host, o->request, wt_of(NULL, 0));
    free(o);
}

/* A new member of libraft has no vote until it is promoted. */
static int begin(order* o, int what) {
    struct raft* raft = &o->s->raft;
    if (what == WT_TRANSFER) return raft_transfer(raft, &o->transfer, o->who, transferred);
    if (what == WT_REMOVE) return raft_remove(raft, &o->change, o->who, changed);
    if (what != WT_ADD) return RAFT_INVALID;
    char address[12];
    snprintf(address, sizeof address, "%u", o->who);
    const int error = raft_add(raft, &o->change, o->who, address, added);
    return error == RAFT_DUPLICATEID ? promote(o) : error;
}

void wavetank_order(void* me, uint64_t request, int what, uint32_t who) {
    server* s = me;
    if (what == WT_SNAPSHOT) { /* libraft only takes one when an entry is applied */
        s->snapshot_request = request;
        raft_set_snapshot_threshold(&s->raft, 1);
        return;
    }
    order* o = calloc(1, sizeof *o);
    o->s = s, o->request = request, o->who = who;
    o->change.data = o->transfer.data = o;
    if (begin(o, what) != 0) {
        refuse(s, request);
        free(o);
    }
    finish(s);
}

/* ---- The state, for the checks ---- */

void wavetank_look(void* me, wt_state* state) {
    const struct raft* r = &((const server*)me)->raft;
    const struct raft_log* log = &r->log;
    const uint64_t length =
        log->back >= log->front ? log->back - log->front : log->size - log->front + log->back;
    state->term = r->current_term;
    state->vote = (uint32_t)r->voted_for;
    if (r->state == RAFT_LEADER) state->role = WT_LEADER;
    if (r->state == RAFT_CANDIDATE && !r->candidate_state.in_pre_vote) state->role = WT_CANDIDATE;
    state->commit = r->commit_index;
    state->applied = r->last_applied;
    state->first = log->offset + 1;
    state->last = log->offset + length;
    for (unsigned i = 0; i < r->configuration.n; ++i) {
        const struct raft_server* member = &r->configuration.servers[i];
        if (member->role == RAFT_VOTER) state->voters |= UINT64_C(1) << (member->id - 1);
    }
    state->voters_index = r->configuration_uncommitted_index != 0
                              ? r->configuration_uncommitted_index
                              : r->configuration_index;
}

/* The log is a ring: `front` is the place of its first entry. */
void wavetank_entry(void* me, uint64_t index, wt_entry* entry) {
    const struct raft_log* log = &((const server*)me)->raft.log;
    const struct raft_entry* e =
        &log->entries[(log->front + (index - log->offset - 1)) % log->size];
    entry->term = e->term;
    entry->data = wt_of(e->buf.base, e->buf.len);
}
