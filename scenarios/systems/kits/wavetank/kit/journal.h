/* A file of records with checksums. It handles WT_DISK_ERRORS and WT_DISK_DAMAGE.
 *
 * Appended records wait in memory. A sync writes them as one frame, so a crash keeps all or none of
 * them. Each frame says how much of the file was durable when it was written. If a later frame says
 * that a bad frame was durable, the disk is damaged. Otherwise a crash has torn the end of the
 * file, and that end is dropped.
 *
 * A frame, in the fields of buffer.h: its offset in the file, the durable size, the size of its
 * records, their checksum, and the checksum of these four numbers. Then each record, as bytes.
 * The highest byte of the records' size is the version of the format, minus 1. A file with a frame
 * of a newer version is refused like a damaged one, and is not changed. */
#pragma once

#include "buffer.h"

/* What an error of the disk, or damage, does. In both cases the journal writes nothing more. */
enum {
    WT_STOP_ON_ERROR = 0, /* it calls wt_stop, so you need not look at any result */
    WT_GO_ON_AFTER_ERROR = 1
};

typedef struct wt_journal {
    int failed;     /* the disk has failed or is damaged */
    uint64_t token; /* for wt_sync_later. It is 0; give each journal of a server another one */
    /* The rest is internal. */
    wt_host* host;
    int on_error;
    wt_buffer file, new_file; /* names, each with its zero byte */
    wt_buffer found;          /* the records that were there at the start */
    wt_bytes unread;          /* of these */
    wt_buffer waiting;        /* the records for the next frame */
    int cleared;              /* that frame begins a new file */
    uint64_t durable;         /* size of the file */
    wt_buffer unsure;         /* the frames behind that */
    uint64_t begun, ended;    /* calls of wt_sync_later */
    int wants_sync;           /* when the present one has ended */
} wt_journal;

enum { WT_KIT_HEAD_BYTES = 40, WT_KIT_JOURNAL_VERSION = 1, WT_KIT_VERSION_SHIFT = 56 };
typedef struct wt_kit_head {
    uint64_t durable, size, sum, version;
} wt_kit_head;

/* FNV-1a, which notices every change of one byte. */
static inline uint64_t wt_kit_checksum(const void* data, size_t size) {
    uint64_t sum = UINT64_C(0xcbf29ce484222325);
    for (size_t i = 0; i < size; ++i) {
        sum = (sum ^ ((const unsigned char*)data)[i]) * UINT64_C(0x100000001b3);
    }
    return sum;
}

static inline void wt_kit_fail(wt_journal* journal) {
    journal->failed = 1;
    if (journal->on_error == WT_STOP_ON_ERROR) wt_stop(journal->host);
}

/* Returns 0 if no valid head is at this offset. */
static inline int wt_kit_read_head(wt_bytes file, size_t at, wt_kit_head* head) {
    if (file.size - at < WT_KIT_HEAD_BYTES) return 0;
    const char* begin = (const char*)file.data + at;
    wt_bytes fields = wt_of(begin, WT_KIT_HEAD_BYTES);
    if (wt_take(&fields) != at) return 0;
    head->durable = wt_take(&fields);
    head->size = wt_take(&fields);
    head->version = (head->size >> WT_KIT_VERSION_SHIFT) + 1;
    head->sum = wt_take(&fields);
    return wt_take(&fields) == wt_kit_checksum(begin, WT_KIT_HEAD_BYTES - 8);
}

/* Collects the records up to the first bad frame. Returns 0 if that frame is damaged, or newer. */
static inline int wt_kit_read_frames(wt_journal* journal, wt_bytes file) {
    wt_kit_head head;
    char line[200];
    while (wt_kit_read_head(file, journal->durable, &head)) {
        if (head.version > WT_KIT_JOURNAL_VERSION) {
            snprintf(line, sizeof line,
                     "the journal '%.100s' has version %d, this kit knows versions up to %d",
                     journal->file.data, (int)head.version, WT_KIT_JOURNAL_VERSION);
            wt_log(journal->host, line);
            return 0;
        }
        const size_t at = journal->durable + WT_KIT_HEAD_BYTES;
        const char* records = (const char*)file.data + at;
        if (head.size > file.size - at || head.sum != wt_kit_checksum(records, head.size)) break;
        wt_put_raw(&journal->found, records, head.size);
        journal->durable = at + head.size;
    }
    journal->unread = wt_buffer_bytes(&journal->found);
    for (size_t at = journal->durable; at < file.size; ++at) {
        if (!wt_kit_read_head(file, at, &head) || head.durable <= journal->durable) continue;
        snprintf(line, sizeof line, "the journal '%.100s' is damaged in the frame at byte %llu",
                 journal->file.data, (unsigned long long)journal->durable);
        wt_log(journal->host, line);
        return 0;
    }
    return 1;
}

/* Returns 0 after an error or damage. */
static inline int wt_kit_recover(wt_journal* journal) {
    wt_host* host = journal->host;
    const char* file = journal->file.data;
    const int64_t found = wt_file_size(host, file);
    if (found == WT_FAILED) return 0;
    const size_t size = found == WT_NO_FILE ? 0 : (size_t)found;
    void* bytes = wt_kit_resize(NULL, size);
    const int is_sound = wt_read(host, file, 0, bytes, size) == size &&
                         wt_kit_read_frames(journal, wt_of(bytes, size));
    free(bytes);
    return is_sound && wt_truncate(host, file, journal->durable) == 0 && wt_sync(host) == 0;
}

/* Reads the file, which need not exist, drops a torn end, and waits for a sync. The journal also
 * uses the file's name with ".new". */
WT_KIT wt_journal* wt_journal_open(wt_host* host, const char* file, int on_error) {
    wt_journal* journal = (wt_journal*)wt_kit_zeros(sizeof *journal);
    journal->host = host;
    journal->on_error = on_error;
    wt_put_raw(&journal->file, file, strlen(file) + 1);
    wt_put_raw(&journal->new_file, file, strlen(file));
    wt_put_raw(&journal->new_file, ".new", sizeof ".new");
    if (!wt_kit_recover(journal)) wt_kit_fail(journal);
    return journal;
}

/* Frees the memory. It writes nothing, so wavetank_destroy may call it. */
WT_KIT void wt_journal_close(wt_journal* journal) {
    wt_buffer_free(&journal->file);
    wt_buffer_free(&journal->new_file);
    wt_buffer_free(&journal->found);
    wt_buffer_free(&journal->waiting);
    wt_buffer_free(&journal->unsure);
    free(journal);
}

/* Takes the next record that was in the file at the start, or returns 0. The records are valid
 * until then. */
WT_KIT int wt_journal_read(wt_journal* journal, wt_bytes* record) {
    if (journal->unread.size == 0) {
        wt_buffer_free(&journal->found);
        return 0;
    }
    *record = wt_take_bytes(&journal->unread);
    return 1;
}

/* The record is durable after the next sync of this journal; wt_sync is not enough. */
WT_KIT void wt_journal_append(wt_journal* journal, wt_bytes record) {
    if (!journal->failed) wt_put_bytes(&journal->waiting, record);
}

/* Drops all records. The next sync replaces the file by the records that are appended until then,
 * and a crash leaves the old file or the new one. That sync blocks, also if it is a later one. */
WT_KIT void wt_journal_clear(wt_journal* journal) {
    journal->waiting.size = 0;
    journal->cleared = 1;
}

static inline void wt_kit_make_frame(wt_journal* journal) {
    wt_buffer* to = &journal->unsure;
    const size_t at = to->size;
    wt_put(to, journal->durable + at);
    wt_put(to, journal->durable);
    wt_put(to, journal->waiting.size);
    wt_put(to, wt_kit_checksum(journal->waiting.data, journal->waiting.size));
    wt_put(to, wt_kit_checksum(to->data + at, to->size - at));
    wt_put_raw(to, journal->waiting.data, journal->waiting.size);
    journal->waiting.size = 0;
}

/* A frame whose sync is in progress is written again. That sync may still fail, and the frames of
 * one sync must not depend on it. Returns 0 after an error. */
static inline int wt_kit_write_frames(wt_journal* journal) {
    wt_host* host = journal->host;
    const int is_new = journal->cleared;
    journal->cleared = 0;
    if (is_new) journal->durable = journal->unsure.size = 0;
    if (journal->waiting.size > 0) wt_kit_make_frame(journal);
    const wt_bytes frames = wt_buffer_bytes(&journal->unsure);
    const char* file = journal->file.data;
    if (!is_new) return frames.size == 0 || host->write(host, file, journal->durable, frames) == 0;
    const char* new_file = journal->new_file.data;
    return wt_remove(host, new_file) != WT_FAILED && host->write(host, new_file, 0, frames) == 0 &&
           wt_sync(host) == 0 && wt_rename(host, new_file, file) == 0;
}

static inline void wt_kit_end_sync(wt_journal* journal, int failed) {
    if (failed) wt_kit_fail(journal);
    journal->durable += journal->unsure.size;
    journal->unsure.size = 0;
}

/* Returns 0 when all records are durable, or WT_FAILED. */
WT_KIT int wt_journal_sync(wt_journal* journal) {
    if (journal->failed) return WT_FAILED;
    wt_kit_end_sync(journal, !wt_kit_write_frames(journal) || wt_sync(journal->host) != 0);
    return journal->failed ? WT_FAILED : 0;
}

/* Returns a ticket at once. The records that were appended so far are durable when
 * wt_journal_synced returns this ticket or a higher one, unless the journal has failed. One sync is
 * in progress at a time; all that are asked for meanwhile share the next one. */
WT_KIT uint64_t wt_journal_sync_later(wt_journal* journal) {
    journal->wants_sync = journal->begun > journal->ended;
    if (journal->wants_sync) return journal->begun + 1;
    if (!journal->failed && !wt_kit_write_frames(journal)) wt_kit_fail(journal);
    wt_sync_later(journal->host, journal->token);
    return ++journal->begun;
}

/* Call it in wavetank_synced with failed = 0, and in wavetank_sync_failed with 1, if the token is
 * the journal's. */
WT_KIT uint64_t wt_journal_synced(wt_journal* journal, int failed) {
    wt_kit_require(journal->begun > journal->ended, "wt_journal_synced: no sync is in progress");
    wt_kit_end_sync(journal, failed);
    ++journal->ended;
    if (journal->wants_sync) wt_journal_sync_later(journal);
    return journal->ended;
}
