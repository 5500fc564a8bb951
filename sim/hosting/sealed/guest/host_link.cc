#include "sim/hosting/sealed/guest/host_link.h"

#include <sys/socket.h>

namespace wavetank::sealed {
namespace {

bool is_urgent = false;

[[noreturn]] void leave() {
    for (;;) system_call(SYS_exit_group, 0);
}

}  // namespace

char* add_note(GuestNote::Kind kind, int subject, int64_t value) {
    char* const at = channel().notes + channel().note_bytes;
    *reinterpret_cast<GuestNote*>(at) = {kind, subject, value, channel().now};
    const bool writes = kind == GuestNote::Kind::Write;
    channel().note_bytes += as_word(sizeof(GuestNote)) + (writes ? padded_to_notes(value) : 0);
    is_urgent |= kind == GuestNote::Kind::Call || (writes && channel().hints[subject].is_socket);
    return at + sizeof(GuestNote);
}

// The other half is for notes without bytes. Each call takes time, so a turn has few of them.
bool has_room_for_note(long bytes) {
    return bytes <= as_word(sizeof channel().notes / 2) - channel().note_bytes;
}

bool has_urgent_note() {
    return is_urgent;
}

void pass_turn(int64_t until) {
    char byte = 0;
    channel().until = until;
    is_urgent = false;
    system_call(SYS_write, kTurnOut, &byte, 1);
    if (system_call(SYS_read, kTurnIn, &byte, 1) != 1) leave();
}

int receive_descriptor() {
    char byte = 0;
    alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
    iovec part{&byte, 1};
    msghdr message{};
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    message.msg_control = control;
    message.msg_controllen = sizeof control;
    if (system_call(SYS_recvmsg, kSocketForDescriptors, &message) != 1) leave();
    int descriptor = -1;
    copy_bytes(&descriptor, control + CMSG_LEN(0), sizeof descriptor);
    return descriptor;
}

void end_process(GuestState state, int code, const char* deed) {
    channel().state = state;
    channel().code = code;
    copy_bytes(channel().deed, deed, size_of_text(deed));
    for (;;) pass_turn(kNever);
}

}  // namespace wavetank::sealed
