// The format of a recording: what one start of a server has given to its replica. A folder has one
// file for each start: 000001.rec, 000002.rec, and so on. Fixed integers are little-endian.
//
//   byte 0   8    "WvTkRec1"; the last character is the version
//        8   u8   RecordingEnd     } written again when
//        9   u64  final_bytes      } the recording ends
//       17   u64  id, follows, follows_bytes, boot; see RecordingHead
//       49   u8   1 if an open recording has its newest blocks in a tail (recording_tail.h)
//       50   ...  blocks: u16 size, u16 its complement, u32 CRC-32C of the content, the content
//
// The contents of all blocks are one stream of items. An item is a RecordingTag and its fields.
// The stream begins with a RecordedStart, which has no tag.
//
//   number    7 bits in each byte, the lowest first; the top bit says that more follow
//   signed    a number: 2n for n >= 0, otherwise -2n - 1
//   bytes     number size, the bytes
//   payload   number 2 * size, plus 1 if it is absent; if size > 0: u64 digest, the bytes unless
//             it is absent
//   clock     signed local, error, jumps
//   entries   number first index, count; for each: u8 kind, plus 128 if term and error are
//             those of the entry before; otherwise number term, signed error; then signed time
//             since the entry before, payload
//   members   voters, outgoing, learners; each: number count, a number for each id
//   base      number index, term, u64 chain, clock
//   snapshot  base, members, number bytes, u64 digest
//   start     number cluster, bytes build, application, signed clock_ahead, clock, u64 seed,
//             number server, count of options; for each: bytes name, number value; bytes limits of
//             sessions (session_limits.h), members, number term, vote, u8 joined, put_back,
//             unproven, base, u8 1 and snapshot (or u8 0), u8 1 and snapshot and number bytes for a
//             partial one (or u8 0), entries
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/base/build_info.h"
#include "core/base/result.h"
#include "core/server/replica.h"

namespace wavetank {

// Each call into the replica is followed by the answers that it has got during the call. A turn is
// Start, or inputs and a Release. Its last item is Digest.
enum class RecordingTag : uint8_t {
    Start = 1,
    Release = 2,
    Request = 3,  // number client, request, kind, session, sequence, unacknowledged, known_answer,
                  // payload
    Recv = 4,     // number from, bytes message (core/wire); an AppendEntries has its entries after
                  // that, and not in it
    Wake = 5,
    Read = 6,         // number ticket
    Written = 7,      // number upto
    WriteFailed = 8,  // number id
    Transfer = 9,     // number ticket, target
    Receiving = 10,   // number from

    Clock = 16,    // clock
    Later = 17,    // signed time since the last reading; error and jumps are the same
    Entries = 18,  // entries
    NoEntries = 19,
    Piece = 20,  // payload
    NoPiece = 21,
    Syncs = 22,  // number; also the answer to Environment::free_bytes and reusable_bytes

    Digest = 32,  // u64; see turn_digest.h
};
inline constexpr uint8_t kEntryAsBefore = 0x80;
// The name of an option that is repeated for each of Options::known_servers.
inline constexpr std::string_view kKnownServerOption = "known_server";

enum class RecordingEnd : uint8_t {
    Open,     // its server runs, or was killed
    Stopped,  // with its server
    Limit,    // the server went on without it
    Failed,   // the same, because it could not be written
};

struct RecordingHead {
    static constexpr std::size_t kBytes = 50;
    RecordingEnd end = RecordingEnd::Open;
    uint64_t final_bytes = 0;  // the size of the file, unless it is open
    uint64_t id = 0;           // random, not zero
    // The recording of the last start from the same data, and its size at this start. Zero if that
    // start was not recorded to its end.
    uint64_t follows = 0;
    uint64_t follows_bytes = 0;
    uint64_t boot = 0;  // a digest of the kernel's boot id; zero: unknown
    bool has_tail = false;
};
std::string encode(const RecordingHead& head);
// Requires kBytes bytes. `path` is for the error.
Result<RecordingHead> decode_recording_head(std::string_view bytes, const std::string& path);

inline constexpr std::size_t kRecordingBlockHeadBytes = 8;
inline constexpr std::size_t kRecordingBlockBytesMax = UINT16_MAX;

// The name of the n-th file of a folder, and back; zero for other names.
std::string name_of_recording(uint64_t number);
uint64_t number_of_recording(std::string_view name);

// What a replica does depends on the sources, not on the compiler or its options.
inline std::string build_in_recordings(const BuildInfo& build) {
    return build.version + " " + build.commit;
}

struct RecordedStart {
    uint64_t cluster = 0;
    std::string build;  // see build_in_recordings
    std::string application;
    Duration clock_ahead;  // of the server's clock, from the steady clock of its host
    ClockReading clock;    // when the replica was made
    Replica::Setup setup;
};

}  // namespace wavetank
