#include <wavetank_system.h>

/* Go writes the state after each call. So Wavetank can read it without calling Go again. */
void wavetank_look(void* server, wt_state* state) {
    *state = *(const wt_state*)server;
}

uint64_t wavetank_learners(void* server) {
    return *(const uint64_t*)((const wt_state*)server + 1);
}

int wavetank_go_unsupported_orders(void);

/* Weak, because an adapter may export this function itself. */
__attribute__((weak)) int wavetank_unsupported_orders(void) {
    return wavetank_go_unsupported_orders();
}

const wt_hold_ups* wavetank_go_hold_ups;

void wavetank_hold_ups(const wt_hold_ups* now) {
    wavetank_go_hold_ups = now;
}

int wavetank_go_has_sockets;

/* The first byte is the kind of the message (tcp.go). */
int wavetank_is_from_raft(wt_bytes message) {
    const unsigned char without_reply = 1;
    return !wavetank_go_has_sockets || *(const unsigned char*)message.data != without_reply;
}
