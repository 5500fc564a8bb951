/* What the parts of the kit share: their linkage, and memory. */
#pragma once

#include <stdio.h>
#include <stdlib.h>

/* A project of `wavetank new system` has included its own copy. */
#ifndef WAVETANK_SYSTEM_VERSION
#include <wavetank/system.h>
#endif

/* Define it as empty to get an object file for another language, as the kit for Rust does. */
#ifndef WT_KIT
#define WT_KIT static inline
#endif

/* Ends the run. The text becomes the headline of the failure. */
static inline void wt_kit_require(int holds, const char* otherwise) {
    if (holds) return;
    fprintf(stderr, "the kit of Wavetank: %s\n", otherwise);
    abort();
}

/* Call it first in wavetank_create. Ends the run as UNKNOWN if the host is too old. */
WT_KIT void wt_require_version(const wt_host* host) {
    if (host->version >= WAVETANK_SYSTEM_VERSION) return;
    fputs("wavetank cannot go on: this library needs a newer wavetank\n", stderr);
    exit(1);
}

static inline void* wt_kit_resize(void* old, size_t size) {
    void* memory = realloc(old, size > 0 ? size : 1);
    wt_kit_require(memory != NULL, "out of memory");
    return memory;
}

static inline void* wt_kit_zeros(size_t size) {
    return memset(wt_kit_resize(NULL, size), 0, size);
}
