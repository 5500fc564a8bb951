/* The kit for C: what most adapters need on top of <wavetank/system.h>. The manual's docs/kits.md
 * shows how to use it. It consists of headers only, for C99 and C++.
 *
 * Each part works without the others, except that calls need timers. No part calls your code: you
 * pass it the host's events, and then ask it what has happened. Threads that share a part need a
 * mutex. The functions named wt_kit_* are internal. */
#pragma once

#include "kit/buffer.h"
#include "kit/calls.h"
#include "kit/journal.h"
#include "kit/store.h"
#include "kit/timers.h"
