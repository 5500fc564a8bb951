/* Messages and records, field by field, so that they contain no addresses and no padding.
 * A number is 8 bytes, little endian. Bytes follow their size. */
#pragma once

#include "base.h"

typedef struct wt_buffer {
    char* data;
    size_t size; /* set it to 0 to use the buffer again */
    size_t room;
} wt_buffer;

/* An empty buffer. One that is filled with zeros is empty, too. */
WT_KIT wt_buffer wt_buffer_new(void) {
    const wt_buffer buffer = {NULL, 0, 0};
    return buffer;
}
WT_KIT void wt_buffer_free(wt_buffer* buffer) {
    free(buffer->data);
    *buffer = wt_buffer_new();
}
/* Valid until the buffer changes. */
WT_KIT wt_bytes wt_buffer_bytes(const wt_buffer* buffer) {
    return wt_of(buffer->data, buffer->size);
}

/* Appends bytes without their size. */
WT_KIT void wt_put_raw(wt_buffer* to, const void* data, size_t size) {
    if (size == 0) return;
    if (size > to->room - to->size) {
        to->room = to->size * 2 + size + 128;
        to->data = (char*)wt_kit_resize(to->data, to->room);
    }
    memcpy(to->data + to->size, data, size);
    to->size += size;
}
WT_KIT void wt_put(wt_buffer* to, uint64_t number) {
    unsigned char bytes[8];
    for (int i = 0; i < 8; ++i) bytes[i] = (unsigned char)(number >> (8 * i));
    wt_put_raw(to, bytes, sizeof bytes);
}
WT_KIT void wt_put_bytes(wt_buffer* to, wt_bytes bytes) {
    wt_put(to, bytes.size);
    wt_put_raw(to, bytes.data, bytes.size);
}

/* These take a field from the front. The result points into `from`. The host never changes a
 * message, so a missing field is a mistake of the adapter, and ends the run. */
WT_KIT wt_bytes wt_take_raw(wt_bytes* from, size_t size) {
    const wt_bytes taken = wt_of(from->data, size);
    wt_kit_require(size <= from->size, "more is taken from a message or record than was put in");
    if (size > 0) *from = wt_of((const char*)from->data + size, from->size - size);
    return taken;
}
WT_KIT uint64_t wt_take(wt_bytes* from) {
    return wt_request_of(wt_take_raw(from, 8).data);
}
WT_KIT wt_bytes wt_take_bytes(wt_bytes* from) {
    const uint64_t size = wt_take(from);
    return wt_take_raw(from, size);
}
