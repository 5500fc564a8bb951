// The memory that a sealed process shares with Wavetank. The guest (guest/) is the part of Wavetank
// inside that process, and the host is the part outside. Only one of the two runs at any time.
//
// A turn costs two switches between processes, so the guest collects notes until all its threads
// wait, and the host leaves hints with which the guest answers the most frequent calls alone.
#pragma once

#include <cstddef>
#include <cstdint>

namespace wavetank::sealed {

// The program has all addresses below kGuestAt. The guest chooses them, so they are the same in
// each run, although the kernel chooses its own at random.
inline constexpr uint64_t kProgramAt = 0x5555'5555'4000;
inline constexpr uint64_t kHeapAt = 0x5600'0000'0000;
inline constexpr uint64_t kMappingsEnd = 0x5d00'0000'0000;
inline constexpr uint64_t kInterpreterAt = 0x5e00'0000'0000;
inline constexpr uint64_t kStackEnd = 0x5f00'0000'0000;
inline constexpr uint64_t kStackBytes = 8 << 20;
inline constexpr uint64_t kGuestAt = 0x6800'0000'0000;  // also in CMakeLists.txt
inline constexpr uint64_t kVdsoAt = kGuestAt + (uint64_t{1} << 32);
inline constexpr uint64_t kChannelAt = kGuestAt + (uint64_t{2} << 32);
inline constexpr uint64_t kPageBytes = 4096;

constexpr uint64_t page_below(uint64_t address) {
    return address & ~(kPageBytes - 1);
}
constexpr uint64_t page_above(uint64_t address) {
    return page_below(address + kPageBytes - 1);
}

// The real descriptors with which the guest starts. A byte in a pipe passes the turn.
inline constexpr int kTurnIn = 0;
inline constexpr int kTurnOut = 1;
inline constexpr int kSocketForDescriptors = 2;
// This byte does not pass the turn. The guest sends it after each such span of CPU time, and the
// host then looks at its memory. A program can fill its memory without any system call.
inline constexpr char kByteOfTick = 1;
inline constexpr int64_t kTickMicros = 10'000;

inline constexpr int kThreadsMax = 1024;
inline constexpr long kSlotBytes = 64 << 20;
inline constexpr int64_t kNever = INT64_MAX;
// The guest's clock may be so far ahead of its node's.
inline constexpr int64_t kNanosAheadMax = 200'000;

// Calls that Linux does not have.
inline constexpr long kCallCpuid = -20;  // (leaf, subleaf); the four registers replace them

// One call that the host carries out. Its data is in the bytes of the slot. The guest fills it in
// before its note Call, and reuses it only after its note Cancel, or after the slot was in `done`.
struct Slot {
    long number;
    long arguments[6];
    uint32_t pointers;    // a bit for each argument that is an offset into the bytes
    bool is_interrupted;  // the guest has sent the note Interrupt; it does so at most once

    // From the host.
    long result;
    bool has_waited;
    bool may_be_cancelled;  // it waits, and has had no effect so far
    bool has_timeout;       // so SA_RESTART does not apply to it
};

// Argument 4 of sendmsg and recvmsg in a slot. Arguments 0 to 3 are those of send and recv.
struct MessageHead {
    uint32_t name_bytes;     // at most the size of `name`
    uint32_t control_bytes;  // at most the size of `control`
    int flags;
    alignas(8) char name[128];
    alignas(8) char control[2048];
};

struct GuestNote {
    enum class Kind : int32_t {
        Call,        // `subject` is a slot
        Cancel,      // the same; the call gets no answer
        Interrupt,   // the same; if Linux would, the host ends the call with its progress or EINTR
        Write,       // to the descriptor `subject`; `value` bytes follow, padded to 8
        Consume,     // the program has read `value` bytes of the hint for the descriptor `subject`
        Unmap,       // so many pages as `subject` of the simulated Linux's mapping at `value`
        Stop,        // the signal `subject` stops the process
        WakeShared,  // the program has woken a futex for which other processes may wait
    };
    Kind kind;
    int32_t subject;
    int64_t value;
    int64_t at;
};

// What the host knows about a descriptor. All zero: nothing.
struct Hint {
    int32_t room;       // a write of so many bytes succeeds
    int32_t unread;     // so many bytes can be read,
    int32_t unread_at;  // and are here in `read_ahead`
    bool is_socket;     // send and recv are allowed
    bool would_block;   // after them, a read returns EAGAIN
    bool is_idle_epoll;
};

// What a handler finds in its siginfo_t.
struct SentSignal {
    int number;
    int code;
    int sender = 0;     // of SI_TIMER: the timer
    int64_t value = 0;  // of SIGCHLD: the child's status or signal
    int overruns = 0;   // of SI_TIMER
};

// What the guest hands to the next program of its process.
struct KeptOverExec {
    uint64_t blocked_signals;
    uint64_t ignored_signals;
    uint64_t pending_signals;
    int64_t alarm_at;  // zero: never
    int64_t alarm_period;
};

// It travels with each real descriptor that the host sends: the offsets in that file of the
// instructions rdrand and rdseed of std::random_device. The guest replaces them by traps.
struct RandomInstructions {
    int count;
    uint64_t offsets[15];
};

// What execve would do.
struct Start {
    struct Segment {
        uint64_t address;
        uint64_t file_offset;
        uint64_t file_bytes;  // if it has any, the host sends the file's descriptor
        uint64_t memory_bytes;
        int protection;
    };
    Segment segments[32];
    int segment_count;
    uint64_t entry;
    uint64_t stack_pointer;  // the bytes of slot 0 are the stack from here on
    uint64_t seed;
    KeptOverExec kept;  // the guest renews it when it calls execve
    int64_t busy_limit_micros;
};

// A thread as /proc shows it. The host may change its name.
struct ShownThread {
    int id;  // zero: there is none at this place
    char name[16];
};

enum class GuestState : int32_t { Lives, Exited, Signalled, NotSimulated, BusyLoop, Lost };

struct Channel {
    // The guest's clock, which its vDSO reads.
    int64_t now;
    int64_t wall_ahead;
    int64_t clock_reads;  // since the last system call

    // The id that the machine has given to a process or thread last. The host sets it before each
    // turn, and reads it afterwards. See next_id.
    int last_id;

    // From the host.
    int64_t node_now;
    int32_t done_count;
    int16_t done[kThreadsMax];  // slots whose calls have ended
    int id;                     // of the process whose turn it is
    int parent_id;
    bool has_relatives;  // its tree has other living processes
    // The guest takes these, and resets them.
    int32_t signal_count;
    SentSignal signals[64];     // from other processes
    bool wakes_shared_futexes;  // after WakeShared of another process
    bool is_back_from_vfork;    // the child has ended or called execve, and its parent goes on

    // From the guest.
    int64_t until;  // it needs a turn at this time, or when a call ends
    GuestState state;
    int32_t code;  // of Exited and Signalled
    long note_bytes;
    char deed[256];       // of NotSimulated and Lost
    bool reaps_children;  // it ignores SIGCHLD, so its children leave no zombies
    int real_child;       // the real process of its last fork; the host resets it
    ShownThread threads[kThreadsMax];

    Hint hints[1024];
    Slot slots[kThreadsMax];
    Start start;
    char read_ahead[256 << 10];
    alignas(GuestNote) char notes[1 << 20];

    char* bytes_of(int slot) { return reinterpret_cast<char*>(this) + (slot + 1) * kSlotBytes; }
};
// Only the pages that are used take memory.
inline constexpr uint64_t kChannelBytes = uint64_t{kThreadsMax + 1} * kSlotBytes;
static_assert(sizeof(Channel) <= kSlotBytes);

// The multiples of this are the ids of the processes that Wavetank starts.
inline constexpr int kIdsOfFirstProcesses = 10'000;
constexpr int next_id(int& last_id) {
    return ++last_id % kIdsOfFirstProcesses == 0 ? ++last_id : last_id;
}

constexpr long padded_to_notes(long bytes) {
    return (bytes + 7) / 8 * 8;
}

}  // namespace wavetank::sealed
