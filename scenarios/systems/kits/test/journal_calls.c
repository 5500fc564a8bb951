/* The calls that a journal makes to its disk, in their order. A missing one shows under random
 * faults only if two of them meet, which is too rare for journal.c. */
#include <wavetank/kit.h>

/* The disk has one file, under any name. */
static char content[1000];
static uint64_t content_size;
static char calls[1000];

static int note(const char* call, const char* file) {
    const size_t used = strlen(calls);
    snprintf(calls + used, sizeof calls - used, "%s%s;", call, file);
    return 0;
}

static void expect(const char* wanted) {
    if (strcmp(calls, wanted) != 0) fprintf(stderr, "calls:  %s\nwanted: %s\n", calls, wanted);
    wt_kit_require(strcmp(calls, wanted) == 0, "the journal has made other calls");
    calls[0] = 0;
}

static int on_write(wt_host* host, const char* file, uint64_t offset, wt_bytes data) {
    (void)host;
    memcpy(content + offset, data.data, data.size);
    content_size = offset + data.size;
    return note("write ", file);
}

static int on_truncate(wt_host* host, const char* file, uint64_t size) {
    (void)host;
    const int shortens = size < content_size;
    content_size = size;
    return shortens ? note("shorten ", file) : 0;
}

static size_t on_read(wt_host* host, const char* file, uint64_t offset, void* to, size_t size) {
    (void)host, (void)file;
    memcpy(to, content + offset, size);
    return size;
}

static int64_t on_file_size(wt_host* host, const char* file) {
    (void)host, (void)file;
    return (int64_t)content_size;
}

static int on_sync(wt_host* host) {
    (void)host;
    return note("sync", "");
}

static void on_sync_later(wt_host* host, uint64_t token) {
    (void)host, (void)token;
    note("later", "");
}

static int on_rename(wt_host* host, const char* from, const char* to) {
    (void)host, (void)to;
    return note("rename ", from);
}

static int on_remove(wt_host* host, const char* file) {
    (void)host;
    return note("remove ", file);
}

static void on_log(wt_host* host, const char* line) {
    (void)host;
    note("log ", line);
}

/* The first frame gets version 2, with a valid checksum of its head. */
static void make_newer(void) {
    wt_bytes fields = wt_of(content, WT_KIT_HEAD_BYTES);
    wt_buffer head = {0};
    wt_put(&head, wt_take(&fields));
    wt_put(&head, wt_take(&fields));
    wt_put(&head, wt_take(&fields) | UINT64_C(1) << WT_KIT_VERSION_SHIFT);
    wt_put(&head, wt_take(&fields));
    wt_put(&head, wt_kit_checksum(head.data, head.size));
    memcpy(content, head.data, head.size);
    wt_buffer_free(&head);
}

int main(void) {
    wt_host host = {.version = WAVETANK_SYSTEM_VERSION,
                    .write = on_write,
                    .truncate = on_truncate,
                    .read = on_read,
                    .sync = on_sync,
                    .sync_later = on_sync_later,
                    .log = on_log,
                    .rename = on_rename,
                    .remove = on_remove,
                    .file_size = on_file_size};
    wt_journal* journal = wt_journal_open(&host, "j", WT_GO_ON_AFTER_ERROR);
    expect("sync;"); /* what it has read may not be durable yet */

    /* A sync that is asked for during another one follows it. */
    wt_journal_append(journal, wt_of("a", 1));
    wt_kit_require(wt_journal_sync_later(journal) == 1, "the first ticket");
    wt_journal_append(journal, wt_of("b", 1));
    wt_kit_require(wt_journal_sync_later(journal) == 2, "the second ticket");
    expect("write j;later;");
    wt_kit_require(wt_journal_synced(journal, 0) == 1, "the first sync");
    expect("write j;later;");
    wt_kit_require(wt_journal_synced(journal, 0) == 2, "the second sync");
    expect("");
    wt_journal_close(journal);

    /* A torn end goes for good, before anything is written behind it. */
    --content_size;
    journal = wt_journal_open(&host, "j", WT_GO_ON_AFTER_ERROR);
    expect("shorten j;sync;");

    /* A crash may have left a longer new file. */
    wt_journal_clear(journal);
    wt_journal_append(journal, wt_of("c", 1));
    wt_kit_require(wt_journal_sync(journal) == 0, "the sync of the new file");
    expect("remove j.new;write j.new;sync;rename j.new;sync;");
    wt_journal_close(journal);

    /* A newer file is no torn end. */
    make_newer();
    journal = wt_journal_open(&host, "j", WT_GO_ON_AFTER_ERROR);
    wt_kit_require(journal->failed, "a newer journal is refused");
    expect("log the journal 'j' has version 2, this kit knows versions up to 1;");
    wt_journal_close(journal);
    return 0;
}
