/* A whole store without Raft: only server 1 answers, from its memory. It shows no state. */
#include "core/system/wavetank_system.h"

void* wavetank_create(wt_host* host) {
    wt_wake_at(host, wt_now(host) + host->heartbeat_interval);
    return host;
}
void wavetank_wake(void* server) {
    wavetank_create(server);
}
void wavetank_receive(void* server, uint32_t from, wt_bytes message) {
    (void)server, (void)from, (void)message;
}
void wavetank_look(void* server, wt_state* state) {
    (void)server, (void)state;
}

enum { kKeysMax = 256, kBytesMax = 256 };
typedef struct Text {
    char bytes[kBytesMax];
    size_t size;
} Text;
typedef struct Store {
    Text keys[kKeysMax];
    Text values[kKeysMax];
    size_t count;
} Store;
static Store store;

void wavetank_destroy(void* server) {
    if (((wt_host*)server)->id == 1) store.count = 0;
}

static int equals(const Text* text, wt_bytes other) {
    return text->size == other.size && memcmp(text->bytes, other.data, other.size) == 0;
}
static void assign(Text* text, wt_bytes other) {
    for (text->size = 0; text->size < other.size; ++text->size)
        text->bytes[text->size] = ((const char*)other.data)[text->size];
}

void wavetank_operation(void* server, uint64_t request, const wt_operation* operation) {
    wt_host* host = server;
    size_t at = 0;
    while (at < store.count && !equals(&store.keys[at], operation->key)) ++at;
    const int exists = at < store.count;
    if (host->id != 1 || at == kKeysMax || operation->value.size > kBytesMax) {
        wt_refuse(host, request, 1);
    } else if (operation->kind == WT_READ && exists) {
        wt_reply(host, request, wt_of(store.values[at].bytes, store.values[at].size));
    } else if (operation->kind == WT_WRITE ||
               (exists && equals(&store.values[at], operation->expected))) {
        if (!exists) assign(&store.keys[store.count++], operation->key);
        assign(&store.values[at], operation->value);
        wt_reply(host, request, wt_of("", 0));
    } else {
        wt_reply(host, request, wt_of(NULL, 0));
    }
}
