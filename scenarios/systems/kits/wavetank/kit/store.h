/* The durable state of a Raft server: term, vote, log, snapshot and, if wanted, the commit index.
 * It is all in memory, and each change is a record of a journal (journal.h).
 *
 * A change is visible at once, and durable after the next sync of `journal`. A crash keeps all
 * changes between two syncs, or none. The store checks no rule of Raft: it keeps what it is given.
 *
 * A record, in the fields of buffer.h: its kind, two numbers, and bytes. The version of the
 * journal's format covers these records. */
#pragma once

#include "journal.h"

typedef struct wt_stored_entry {
    uint64_t term;
    uint64_t kind; /* yours, for example to tell commands from changes of the members */
    wt_bytes data;
} wt_stored_entry;

typedef struct wt_stored_snapshot {
    uint64_t index; /* of its last entry; 0: there is no snapshot */
    uint64_t term;  /* of that entry */
    wt_bytes data;  /* what wt_save has returned, and your members */
} wt_stored_snapshot;

typedef struct wt_store {
    /* Read these, but change them only with the functions below. */
    uint64_t term;
    uint32_t vote;
    uint64_t first, last; /* indexes of the log. If it is empty, `last` is first - 1 */
    wt_stored_snapshot snapshot;
    wt_journal* journal; /* for syncs, and to see whether the disk has failed */
    /* The rest is internal. */
    wt_stored_entry* entries;
    size_t room;
    wt_buffer record;
    uint64_t journal_bytes; /* of all records */
    uint64_t commit;
} wt_store;

enum {
    WT_KIT_VOTE = 1, /* term, vote */
    WT_KIT_APPEND,   /* term, kind, data */
    WT_KIT_TRUNCATE, /* index */
    WT_KIT_COMPACT,  /* index */
    WT_KIT_RESET,    /* index */
    WT_KIT_SNAPSHOT, /* index, term, data */
    WT_KIT_COMMIT    /* index */
};
enum { WT_KIT_RECORD_BYTES = 32, WT_KIT_GARBAGE_BYTES = 1 << 16 };

static inline wt_bytes wt_kit_copy(wt_bytes bytes) {
    void* copy = wt_kit_resize(NULL, bytes.size);
    if (bytes.size > 0) memcpy(copy, bytes.data, bytes.size);
    return wt_of(copy, bytes.size);
}

static inline size_t wt_kit_length(const wt_store* store) {
    return store->last + 1 - store->first;
}

static inline void wt_kit_drop_from(wt_store* store, uint64_t index) {
    for (; store->last >= index && store->last >= store->first; --store->last) {
        free((void*)store->entries[store->last - store->first].data.data);
    }
}

static inline void wt_kit_drop_before(wt_store* store, uint64_t index) {
    size_t dropped = 0;
    for (; store->first < index && store->first <= store->last; ++store->first) {
        free((void*)store->entries[dropped++].data.data);
    }
    if (dropped == 0) return;
    memmove(store->entries, store->entries + dropped,
            wt_kit_length(store) * sizeof *store->entries);
}

static inline void wt_kit_replay(wt_store* store, wt_bytes record) {
    store->journal_bytes += record.size;
    const uint64_t kind = wt_take(&record);
    const uint64_t a = wt_take(&record);
    const uint64_t b = wt_take(&record);
    const wt_bytes data = wt_take_bytes(&record);
    if (kind == WT_KIT_VOTE) {
        store->term = a;
        store->vote = (uint32_t)b;
    } else if (kind == WT_KIT_APPEND) {
        const wt_stored_entry entry = {a, b, wt_kit_copy(data)};
        if (wt_kit_length(store) == store->room) {
            store->room = store->room * 2 + 64;
            store->entries =
                (wt_stored_entry*)wt_kit_resize(store->entries, store->room * sizeof entry);
        }
        store->entries[++store->last - store->first] = entry;
    } else if (kind == WT_KIT_TRUNCATE) {
        wt_kit_drop_from(store, a);
    } else if (kind == WT_KIT_COMPACT) {
        wt_kit_drop_before(store, a);
    } else if (kind == WT_KIT_RESET) {
        wt_kit_drop_from(store, 0);
        store->first = a;
        store->last = a - 1;
    } else if (kind == WT_KIT_COMMIT) {
        store->commit = a;
    } else {
        wt_kit_require(kind == WT_KIT_SNAPSHOT, "the journal of a store has a foreign record");
        const wt_stored_snapshot snapshot = {a, b, wt_kit_copy(data)};
        free((void*)store->snapshot.data.data);
        store->snapshot = snapshot;
    }
}

static inline wt_bytes wt_kit_record(wt_store* store, uint64_t kind, uint64_t a, uint64_t b,
                                     wt_bytes data) {
    store->record.size = 0;
    wt_put(&store->record, kind);
    wt_put(&store->record, a);
    wt_put(&store->record, b);
    wt_put_bytes(&store->record, data);
    wt_journal_append(store->journal, wt_buffer_bytes(&store->record));
    return wt_buffer_bytes(&store->record);
}

static inline void wt_kit_change(wt_store* store, uint64_t kind, uint64_t a, uint64_t b,
                                 wt_bytes data) {
    wt_kit_replay(store, wt_kit_record(store, kind, a, b, data));
}

/* Writes the journal anew if most of it is out of date, so that a restart stays fast. */
static inline void wt_kit_drop_garbage(wt_store* store) {
    const wt_stored_snapshot* snapshot = &store->snapshot;
    const size_t length = wt_kit_length(store);
    uint64_t needed = (length + 3) * WT_KIT_RECORD_BYTES + snapshot->data.size;
    for (size_t i = 0; i < length; ++i) needed += store->entries[i].data.size;
    if (store->journal_bytes < 2 * needed + WT_KIT_GARBAGE_BYTES) return;
    store->journal_bytes = needed;
    wt_journal_clear(store->journal);
    wt_kit_record(store, WT_KIT_VOTE, store->term, store->vote, wt_of(NULL, 0));
    wt_kit_record(store, WT_KIT_SNAPSHOT, snapshot->index, snapshot->term, snapshot->data);
    wt_kit_record(store, WT_KIT_RESET, store->first, 0, wt_of(NULL, 0));
    if (store->commit > 0) wt_kit_record(store, WT_KIT_COMMIT, store->commit, 0, wt_of(NULL, 0));
    for (size_t i = 0; i < length; ++i) {
        const wt_stored_entry* entry = &store->entries[i];
        wt_kit_record(store, WT_KIT_APPEND, entry->term, entry->kind, entry->data);
    }
}

/* Reads the state from this file; see wt_journal_open. A new log is empty, and begins at 1. */
WT_KIT wt_store* wt_store_open(wt_host* host, const char* file, int on_error) {
    wt_store* store = (wt_store*)wt_kit_zeros(sizeof *store);
    wt_bytes record;
    store->first = 1;
    store->journal = wt_journal_open(host, file, on_error);
    while (wt_journal_read(store->journal, &record)) wt_kit_replay(store, record);
    return store;
}

/* Frees the memory. It writes nothing, so wavetank_destroy may call it. */
WT_KIT void wt_store_close(wt_store* store) {
    wt_kit_drop_from(store, 0);
    wt_journal_close(store->journal);
    wt_buffer_free(&store->record);
    free((void*)store->snapshot.data.data);
    free(store->entries);
    free(store);
}

/* Requires that the log has this entry. Its data is valid until the entry is dropped. */
WT_KIT wt_stored_entry wt_store_entry(const wt_store* store, uint64_t index) {
    wt_kit_require(index >= store->first && index <= store->last,
                   "an entry is read that is not in the log");
    return store->entries[index - store->first];
}

/* The term of an entry of the log, or of the snapshot's last one. For all others it is 0. */
WT_KIT uint64_t wt_store_term_at(const wt_store* store, uint64_t index) {
    if (index >= store->first && index <= store->last) return wt_store_entry(store, index).term;
    return index == store->snapshot.index ? store->snapshot.term : 0;
}

WT_KIT void wt_store_vote(wt_store* store, uint64_t term, uint32_t vote) {
    wt_kit_change(store, WT_KIT_VOTE, term, vote, wt_of(NULL, 0));
}

/* For a Raft that must know its commit index after a restart. It is 0 until it is set. */
WT_KIT uint64_t wt_store_commit(const wt_store* store) {
    return store->commit;
}
WT_KIT void wt_store_set_commit(wt_store* store, uint64_t index) {
    if (index != store->commit) wt_kit_change(store, WT_KIT_COMMIT, index, 0, wt_of(NULL, 0));
}

/* Appends entry last + 1. */
WT_KIT void wt_store_append(wt_store* store, uint64_t term, uint64_t kind, wt_bytes data) {
    wt_kit_change(store, WT_KIT_APPEND, term, kind, data);
}

/* Drops the entries from this index on, if there are any. */
WT_KIT void wt_store_truncate(wt_store* store, uint64_t index) {
    if (index <= store->last) wt_kit_change(store, WT_KIT_TRUNCATE, index, 0, wt_of(NULL, 0));
}

/* Replaces the snapshot. The log stays: compact it after a snapshot of your own, and reset it after
 * one from the leader. */
WT_KIT void wt_store_snapshot(wt_store* store, uint64_t index, uint64_t term, wt_bytes data) {
    wt_kit_change(store, WT_KIT_SNAPSHOT, index, term, data);
}

/* Drops the entries before this index, if there are any. */
WT_KIT void wt_store_compact(wt_store* store, uint64_t index) {
    wt_kit_change(store, WT_KIT_COMPACT, index, 0, wt_of(NULL, 0));
    wt_kit_drop_garbage(store);
}

/* Drops all entries. The next one gets this index. */
WT_KIT void wt_store_reset(wt_store* store, uint64_t index) {
    wt_kit_require(index > 0, "a log cannot begin at index 0");
    wt_kit_change(store, WT_KIT_RESET, index, 0, wt_of(NULL, 0));
    wt_kit_drop_garbage(store);
}
