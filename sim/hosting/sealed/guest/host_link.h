// The guest's side of the channel: notes, turns, and the end of the process.
#pragma once

#include "sim/hosting/sealed/guest/basics.h"

namespace wavetank::sealed {

// Returns where the bytes of a Write belong.
char* add_note(GuestNote::Kind kind, int subject, int64_t value);
bool has_room_for_note(long bytes);
// True if a note waits whose effect could wake a thread.
bool has_urgent_note();

// Lets the host read all notes. Returns when a call has ended, or at `until`.
void pass_turn(int64_t until);
// The next real descriptor that the host has sent.
struct SentFile {
    int descriptor;
    RandomInstructions random;
};
SentFile receive_file();

// Maps the channel, in place of any other one, and closes its descriptor.
void map_channel(int memory);
// The real descriptors that lead to the host.
struct HostLink {
    int turn_in;
    int turn_out;
    int socket;

    void close() const;
};
// After a fork: closes the link of the parent, and uses this one.
void replace_link(HostLink link);
// Ties the real process to Wavetank, and starts its timers of CPU time. A fork inherits neither.
void start_watches();
void report_tick();

// In a child of vfork, the parent goes on afterwards.
[[noreturn]] void end_process(GuestState state, int code, const char* deed = "");
// `deed` is a sentence without its subject.
[[noreturn]] inline void not_simulated(const char* deed) {
    end_process(GuestState::NotSimulated, 0, deed);
}
// The guest's CHECK.
inline void guest_check(bool holds) {
    if (!holds) end_process(GuestState::Lost, 0, "meets a bug in Wavetank's part of its process");
}

}  // namespace wavetank::sealed
