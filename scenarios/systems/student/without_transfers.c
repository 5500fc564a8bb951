/* The same Raft with orders. It says that it supports no transfers, and ends its process if it gets
 * one. It refuses all others. */
#include "raft.c" /* NOLINT(bugprone-suspicious-include) */

int wavetank_unsupported_orders(void) {
    return WT_NO_TRANSFERS;
}

void wavetank_order(void* me, uint64_t request, int order, uint32_t who) {
    (void)who;
    if (order == WT_TRANSFER) abort();
    wt_refuse(((server*)me)->host, request, 0);
}
