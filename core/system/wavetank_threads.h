/* Threads for a Raft under Wavetank (<wavetank/system.h>); the manual is docs/threads.md.
 *
 * A library that exports the function below may start threads, lock, wait and sleep. So may the
 * libraries that it is linked with. Nothing else has to be linked. These rules then replace those
 * of <wavetank/system.h>:
 *
 *  - Each start of a server has its own globals and its own heap. Their constructors run before
 *    wavetank_create. A crash frees everything, without wavetank_destroy or any destructor.
 *  - Each call of wavetank_create, _receive, _request, _operation, _order, _wake, _synced and
 *    _sync_failed has a new thread. It may wait, and the next calls begin meanwhile, but none
 *    before wavetank_create has returned. wavetank_wake is optional.
 *  - Every thread may call the host. wt_sync stops only the calling thread, and wt_stop does not
 *    return. The bytes of wt_apply and wt_save are valid until that thread calls one again.
 *  - wavetank_look and wavetank_entry run while all threads stand still, and must not wait. They
 *    pass through the locks of C and C++, so they can call functions that lock.
 *  - The simulated Linux (docs/linux.md) has TCP, epoll, timers, files and folders. Server 2 is
 *    "server2" or 10.0.0.2. wavetank_receive is optional. wavetank_describe also gets the data of a
 *    connection, from the beginning of a write on; it may be cut off, or have several messages.
 *  - A disk error is an errno, and `abort` and `exit` after it count as wt_stop.
 */
#pragma once

#ifdef __cplusplus
extern "C" {
#endif

/* Returns 0, or a sum.
 *
 * WT_SYNCS_COVER_ALL_NAMES: the file system promises what ext4 does. Any sync also stores all
 * earlier creations, renames and removals, a crash keeps these in their order, and a rename that
 * replaces a file survives only with its data. Otherwise each needs a sync of its folder, as
 * fsync(2) says.
 *
 * The other two show whether a failure needs a race.
 *
 * WT_NO_SWITCHES: a thread is never interrupted so that another one runs at the same instant.
 * WT_NO_HOLD_UPS: a thread is never stopped for some time while it could run. */
enum {
    WT_NO_SWITCHES = 1,
    WT_NO_HOLD_UPS = 2,
    /* 4 is not free: built libraries set it. */
    WT_SYNCS_COVER_ALL_NAMES = 8
};
__attribute__((visibility("default"))) int wavetank_threads(void);

#ifdef __cplusplus
}
#endif
