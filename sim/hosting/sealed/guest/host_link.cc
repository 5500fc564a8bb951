#include "sim/hosting/sealed/guest/host_link.h"

#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/time.h>

#include "sim/hosting/sealed/guest/threads.h"

namespace wavetank::sealed {
namespace {

HostLink own_link{kTurnIn, kTurnOut, kSocketForDescriptors};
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
    is_urgent |= kind == GuestNote::Kind::Call || kind == GuestNote::Kind::Interrupt ||
                 kind == GuestNote::Kind::WakeShared ||
                 (writes && channel().hints[subject].is_socket);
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
    system_call(SYS_write, own_link.turn_out, &byte, 1);
    if (system_call(SYS_read, own_link.turn_in, &byte, 1) != 1) leave();
}

SentFile receive_file() {
    SentFile file{-1, {}};
    alignas(cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {};
    iovec part{&file.random, sizeof file.random};
    msghdr message{};
    message.msg_iov = &part;
    message.msg_iovlen = 1;
    message.msg_control = control;
    message.msg_controllen = sizeof control;
    if (system_call(SYS_recvmsg, own_link.socket, &message) <= 0) leave();
    if (message.msg_controllen == 0)
        end_process(GuestState::Lost, 0, "needs more descriptors than this machine allows");
    copy_bytes(&file.descriptor, control + CMSG_LEN(0), sizeof file.descriptor);
    return file;
}

void map_channel(int memory) {
    if (system_call(SYS_mmap, kChannelAt, kChannelBytes, PROT_READ | PROT_WRITE,
                    MAP_SHARED | MAP_FIXED, memory, 0) < 0)
        leave();
    system_call(SYS_close, memory);
}

void HostLink::close() const {
    system_call(SYS_close, turn_in);
    system_call(SYS_close, turn_out);
    system_call(SYS_close, socket);
}

void replace_link(HostLink link) {
    own_link.close();
    own_link = link;
}

// If Wavetank has ended before this, the first turn never comes, and the guest leaves.
void start_watches() {
    system_call(SYS_prctl, PR_SET_PDEATHSIG, SIGKILL);
    const int64_t micros = channel().start.busy_limit_micros;
    const timeval period{micros / 1'000'000, micros % 1'000'000};
    const itimerval watch{period, period};
    const itimerval ticks{{0, kTickMicros}, {0, kTickMicros}};
    if (system_call(SYS_setitimer, ITIMER_VIRTUAL, &watch) < 0 ||
        system_call(SYS_setitimer, ITIMER_PROF, &ticks) < 0)
        end_process(GuestState::Lost, 0, "may not use setitimer on this machine");
}

void report_tick() {
    system_call(SYS_write, own_link.turn_out, &kByteOfTick, 1);
}

void end_process(GuestState state, int code, const char* deed) {
    channel().state = state;
    channel().code = code;
    copy_bytes(channel().deed, deed, size_of_text(deed));
    for (;;) wait_for_host(kNever);
}

}  // namespace wavetank::sealed
