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
int receive_descriptor();

[[noreturn]] void end_process(GuestState state, int code, const char* deed = "");
// `deed` is a sentence without its subject.
[[noreturn]] inline void not_simulated(const char* deed) {
    end_process(GuestState::NotSimulated, 0, deed);
}

}  // namespace wavetank::sealed
